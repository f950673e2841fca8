package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WavesTest {
    private final List<Runnable> timer = new ArrayList<>();
    private double shortage = 1;
    private final BatchScheduler waves = new BatchScheduler(
            (task, nanos) -> timer.add(task), System::nanoTime, Duration.ofSeconds(1), () -> shortage, 1);
    private final List<String> woken = new ArrayList<>();
    private final Runnable a = () -> woken.add("a");
    private final Runnable b = () -> woken.add("b");
    private final Runnable c = () -> woken.add("c");

    @Test
    void quietNode_letsTheFirstGo_theOthersTakeTurnsAfterIt() {
        long first = send(a);
        assertThat(first).isPositive();
        assertThat(send(b)).isZero();
        assertThat(send(c)).isZero();

        waves.batchCompleted(first, 1);
        assertThat(woken).as("whoever was answered may come back").isEmpty();
        timer.get(0).run();

        assertThat(woken).containsExactly("b");
        long second = waves.tryAdmit(b);
        assertThat(second).isPositive();
        assertThat(waves.tryAdmit(c)).isZero();
        waves.commandDequeued();
        waves.batchCompleted(second, 1);
        assertThat(woken).as("nobody called meanwhile").containsExactly("b", "c");
    }

    @Test
    void callersAreBack_nextWaveLeavesWithoutTheTimer() {
        long first = send(a);
        assertThat(send(b)).isZero();
        waves.batchCompleted(first, 1);

        assertThat(send(a)).isZero();

        assertThat(woken).as("one was waiting, one was answered").contains("b");
        timer.forEach(Runnable::run);
        assertThat(woken).as("the timer is too late").hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void coresAreFree_nobodyIsWaitedFor_andAllLeaveTogether() {
        shortage = 0;
        long first = send(a);
        assertThat(send(b)).isZero();
        assertThat(send(c)).isZero();

        waves.batchCompleted(first, 1);

        assertThat(woken).containsExactly("b", "c");
        assertThat(waves.tryAdmit(b)).isEqualTo(waves.tryAdmit(c)).isPositive();
        assertThat(timer).isEmpty();
    }

    @Test
    void singleCaller_neverWaits() {
        for (int i = 0; i < 5; i++) {
            waves.commandQueued();
            long wave = waves.tryAdmit(a);
            assertThat(wave).isPositive();
            waves.commandDequeued();
            waves.batchCompleted(wave, 1);
        }
    }

    @Test
    void nothingWasSentAfterAll_nextWaveLeavesAtOnce() {
        long first = send(a);
        assertThat(send(b)).isZero();
        waves.batchCompleted(first, 0);

        assertThat(woken).containsExactly("b");
        waves.releaseAdmission(b);
        assertThat(waves.tryAdmit(c)).isPositive();
    }

    @Test
    void batchWithoutAnswer_isLeftBehind() {
        long stuck = send(a);
        assertThat(send(b)).isZero();

        waves.abandonSlowRound(System.nanoTime());
        assertThat(woken).isEmpty();
        waves.abandonSlowRound(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        assertThat(woken).containsExactly("b");

        long second = waves.tryAdmit(b);
        assertThat(second).isPositive();
        waves.batchCompleted(stuck, 1);
        assertThat(waves.tryAdmit(c)).as("the second wave is still under way").isZero();
    }

    /** A command arrives, and is taken if it may leave. */
    private long send(Runnable segment) {
        waves.commandQueued();
        long wave = waves.tryAdmit(segment);
        if (wave > 0) {
            waves.commandDequeued();
        }
        return wave;
    }
}
