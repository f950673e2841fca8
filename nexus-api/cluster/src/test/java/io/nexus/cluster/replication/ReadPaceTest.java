package io.nexus.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadPaceTest {
    private static final int CHUNK = 64 << 10;

    @Test
    void readsNoFasterThanItMay() {
        long started = System.nanoTime();
        ReadRateLimiter pace = new ReadRateLimiter(10 * CHUNK);
        pace.accept(CHUNK);
        assertThat(System.nanoTime() - started).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
    }

    @Test
    void inBackground_restsThreeTimesAsLongAsItReads() {
        ReadRateLimiter pace = ReadRateLimiter.inBackground(1L << 40);
        long started = System.nanoTime();
        long reading = TimeUnit.MILLISECONDS.toNanos(20);
        while (System.nanoTime() - started < reading) {
            Thread.onSpinWait();
        }
        pace.accept(CHUNK);
        assertThat(System.nanoTime() - started).isGreaterThanOrEqualTo(4 * reading);
    }

    @Test
    void interrupt_endsTheReading() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> new ReadRateLimiter(1L << 40).accept(CHUNK))
                .isInstanceOf(ReadRateLimiter.ScanInterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
