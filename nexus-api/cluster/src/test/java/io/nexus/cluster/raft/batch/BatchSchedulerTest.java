package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchSchedulerTest {
    @ParameterizedTest
    @CsvSource({"20, a", "1000, abc"})
    void underCpuPressure_segmentsTakeTurnsUnlessTheyHaveWaitedLong(long roundMillis, String expected) {
        AtomicLong nanos = new AtomicLong();
        BatchScheduler scheduler =
                new BatchScheduler((task, delay) -> task.run(), nanos::get, Duration.ofMillis(30), () -> 1, 1);
        StringBuilder admitted = new StringBuilder();
        long round = scheduler.tryAdmit(() -> {});
        for (String segment : List.of("a", "b", "c")) {
            assertThat(scheduler.tryAdmit(() -> admitted.append(segment))).isZero();
        }
        nanos.set(TimeUnit.MILLISECONDS.toNanos(roundMillis));
        assertThat(scheduler.tryAdmit(() -> admitted.append("late"))).isZero();

        scheduler.batchCompleted(round, 1);

        assertThat(admitted).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "20, true"})
    void underCpuPressure_onlyManyCallersCauseLingering(int callers, boolean lingers) {
        AtomicLong nanos = new AtomicLong();
        List<Runnable> timers = new ArrayList<>();
        BatchScheduler scheduler =
                new BatchScheduler((task, delay) -> timers.add(task), nanos::get, Duration.ofMillis(30), () -> 1, 1);
        for (int i = 0; i < 20; i++) {
            timers.forEach(Runnable::run);
            timers.clear();
            long round = scheduler.tryAdmit(() -> {});
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));
            scheduler.batchCompleted(round, callers);
        }

        assertThat(timers).hasSize(lingers ? 1 : 0);
    }
}
