package io.nexus.statemachine.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand.Once;
import io.nexus.statemachine.command.DedupCommand.Pin;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** At a high request rate an engine forgets ids before ten minutes have passed, and rejects retries that are older. */
final class DedupWindowTest {
    private static final long START = 1_790_000_000_000L;
    private static final int PER_SECOND = 4_096;
    private static final Command PIN = new Once(new Pin(List.of()), 0);

    private final MapRows rows = new MapRows();
    private Engine engine;
    private long seq;

    @Test
    void segment_remembers262144Ids() {
        start(() -> new SegmentEngine(1));
        checkWindow(262_144, () -> new SegmentEngine(1));
    }

    @Test
    void catalogue_remembers65536Ids() {
        start(CatalogueEngine::new);
        List<NodeEntry> nodes = List.of(new NodeEntry("n", "n", "h:2", "h:3", "h:0", "h:1"));
        ClusterPlan plan = new ClusterPlan(1, "c", nodes, 1, 42, 1, 150, Collections.nCopies(2, List.of("n")));
        apply(START, List.of(new Envelope(-1, new Command.FoundCluster(plan))));
        checkWindow(65_536, CatalogueEngine::new);
    }

    private void checkWindow(int capacity, Supplier<Engine> newEngine) {
        assertThat(engine.dedupWindowMillis(START)).isEqualTo(600_000);
        int seconds = capacity / PER_SECOND + 4;
        for (int second = 0; second < seconds; second++) {
            apply(
                    START + second * 1_000L,
                    LongStream.range(0, PER_SECOND)
                            .map(i -> i + seq * PER_SECOND)
                            .mapToObj(id -> new Envelope(id, PIN))
                            .toList());
        }
        long now = START + seconds * 1_000L;
        long firstId = (seq - seconds) * PER_SECOND;
        long window = engine.dedupWindowMillis(now);
        assertThat(window).isEqualTo(capacity / PER_SECOND * 1_000L);
        start(newEngine);
        assertThat(engine.dedupWindowMillis(now)).as("after a reload").isEqualTo(window);

        for (int second = 0; second < seconds; second++) {
            long age = (seconds - second) * 1_000L;
            Outcome outcome = retry(now, firstId + (long) second * PER_SECOND, age);
            if (age <= window) {
                assertThat(outcome).isInstanceOf(Outcome.Replayed.class);
            } else {
                assertThat(((Outcome.Rejected) outcome).reason()).isEqualTo(Reason.RETRY_EXPIRED);
            }
        }
        assertThat(retry(now, -2, window - 1))
                .as("a first attempt inside the window that never arrived")
                .isInstanceOf(Outcome.Pinned.class);
        assertThat(engine.dedupWindowMillis(now + 600_000)).isEqualTo(600_000);
    }

    private void start(Supplier<Engine> newEngine) {
        engine = newEngine.get();
        engine.load(rows, null);
    }

    private Outcome retry(long nowMillis, long commandId, long ageMillis) {
        return apply(nowMillis, List.of(new Envelope(commandId, new Retry(PIN, ageMillis, 0))))
                .get(0);
    }

    private List<Outcome> apply(long nowMillis, List<Envelope> commands) {
        Applied applied = engine.apply(new Batch(nowMillis, commands), 1, ++seq);
        rows.commit(applied.updates());
        return applied.outcomes();
    }
}
