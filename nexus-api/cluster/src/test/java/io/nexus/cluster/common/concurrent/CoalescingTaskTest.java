package io.nexus.cluster.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class CoalescingTaskTest {
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final CoalescingTask task = new CoalescingTask(executor::add, this::run, () -> {});
    private int runs;
    private boolean wakesItself;

    private void run() {
        runs++;
        if (wakesItself) {
            wakesItself = false;
            task.runHereOrWake();
        }
    }

    @Test
    void idleTask_runsOnTheCaller_andAWakeUpMeanwhileGoesToTheExecutor() {
        wakesItself = true;
        task.runHereOrWake();
        assertThat(runs).isEqualTo(1);

        executor.remove().run();
        assertThat(runs).isEqualTo(2);
        assertThat(executor).isEmpty();
    }

    @Test
    void taskThatWaitsOnTheExecutor_doesNotAlsoRunOnTheCaller() {
        task.wake();
        task.runHereOrWake();
        assertThat(runs).isZero();

        executor.remove().run();
        assertThat(runs).isEqualTo(1);
    }
}
