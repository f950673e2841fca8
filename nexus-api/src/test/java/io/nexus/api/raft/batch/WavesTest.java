package io.nexus.api.raft.batch;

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

        waves.answered(first, 1);
        assertThat(woken).as("whoever was answered may come back").isEmpty();
        timer.get(0).run();

        assertThat(woken).containsExactly("b");
        long second = waves.admits(b);
        assertThat(second).isPositive();
        assertThat(waves.admits(c)).isZero();
        waves.taken();
        waves.answered(second, 1);
        assertThat(woken).as("nobody called meanwhile").containsExactly("b", "c");
    }

    @Test
    void callersAreBack_nextWaveLeavesWithoutTheTimer() {
        long first = send(a);
        assertThat(send(b)).isZero();
        waves.answered(first, 1);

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

        waves.answered(first, 1);

        assertThat(woken).containsExactly("b", "c");
        assertThat(waves.admits(b)).isEqualTo(waves.admits(c)).isPositive();
        assertThat(timer).isEmpty();
    }

    @Test
    void singleCaller_neverWaits() {
        for (int i = 0; i < 5; i++) {
            waves.arrived();
            long wave = waves.admits(a);
            assertThat(wave).isPositive();
            waves.taken();
            waves.answered(wave, 1);
        }
    }

    @Test
    void nothingWasSentAfterAll_nextWaveLeavesAtOnce() {
        long first = send(a);
        assertThat(send(b)).isZero();
        waves.answered(first, 0);

        assertThat(woken).containsExactly("b");
        waves.forgo(b);
        assertThat(waves.admits(c)).isPositive();
    }

    @Test
    void batchWithoutAnswer_isLeftBehind() {
        long stuck = send(a);
        assertThat(send(b)).isZero();

        waves.look(System.nanoTime());
        assertThat(woken).isEmpty();
        waves.look(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        assertThat(woken).containsExactly("b");

        long second = waves.admits(b);
        assertThat(second).isPositive();
        waves.answered(stuck, 1);
        assertThat(waves.admits(c)).as("the second wave is still under way").isZero();
    }

    /** A command arrives, and is taken if it may leave. */
    private long send(Runnable segment) {
        waves.arrived();
        long wave = waves.admits(segment);
        if (wave > 0) {
            waves.taken();
        }
        return wave;
    }
}
