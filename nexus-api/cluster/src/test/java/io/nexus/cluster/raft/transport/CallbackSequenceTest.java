package io.nexus.cluster.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class CallbackSequenceTest {
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private final CallbackSequence callbacks =
            new CallbackSequence(executor::add, failure -> ran.add(failure.getMessage()));

    @Test
    void quickCallback_runsAtOnce_butNeverOvertakesOneThatMayBlock() {
        callbacks.run(false, () -> ran.add("first"));
        callbacks.run(true, () -> ran.add("blocking"));
        callbacks.run(false, () -> ran.add("behind it"));
        assertThat(ran).containsExactly("first");

        executor.remove().run();
        callbacks.run(false, () -> ran.add("quick again"));

        assertThat(ran).containsExactly("first", "blocking", "behind it", "quick again");
        assertThat(executor).isEmpty();
    }

    @Test
    void failureOnTheExecutor_isReported_andLaterCallbacksRun() {
        callbacks.run(true, () -> {
            throw new IllegalStateException("broken");
        });
        executor.remove().run();
        callbacks.run(false, () -> ran.add("cancelled"));

        assertThat(ran).containsExactly("broken", "cancelled");
    }
}
