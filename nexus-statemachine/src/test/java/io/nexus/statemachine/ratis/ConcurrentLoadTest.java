package io.nexus.statemachine.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.Rows;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs the work of Ratis' updater thread while another thread preloads the engine. */
class ConcurrentLoadTest {
    private static final Batch BATCH = new Batch(5, List.of(new Envelope(1, new Command.Tick())));

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Semaphore loadStarted = new Semaphore(0);
    private final Semaphore loads = new Semaphore(0);
    private final SegmentStore store = new InMemoryNodeStore((key, value) -> OptionalLong.empty()).segment(4);
    private final LogApplier applier =
            new LogApplier(store, Position.start(4, 1, 99), 1, new BlockingEngine(), step -> {});

    private final class BlockingEngine implements Engine {
        @Override
        public void load(Rows rows, @Nullable Position position) {
            loadStarted.release();
            loads.acquireUninterruptibly();
            calls.add("load");
        }

        @Override
        public Applied apply(Batch batch, int incarnation, long seq) {
            calls.add("apply");
            return new Applied(5, List.of(Outcome.Accepted.UNCHANGED), List.of());
        }
    }

    @Test
    void entry_waitsForThePreload_andDoesNotRepeatIt() throws InterruptedException {
        duringPreload(() -> applier.apply(1, 0, BATCH));

        assertThat(calls).containsExactly("load", "apply");
    }

    @Test
    void rowsReplacedDuringThePreload_areLoadedAgain() throws InterruptedException {
        duringPreload(applier::invalidate);
        applier.apply(1, 0, BATCH);

        assertThat(calls).containsExactly("load", "load", "apply");
    }

    private void duringPreload(Runnable work) throws InterruptedException {
        Thread preloader = new Thread(applier::ensureLoaded);
        preloader.start();
        loadStarted.acquire();
        Thread updater = runUntilBlocked(work);
        loads.release(2);
        preloader.join();
        updater.join();
    }

    private static Thread runUntilBlocked(Runnable work) {
        Thread thread = new Thread(work);
        thread.start();
        while (thread.getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
        }
        return thread;
    }
}
