package io.nexus.cluster.raft.workaround;

import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Decides how long a leader waits for another entry to carry the commit index, before it sends a heartbeat for that purpose. Ratis 3.3.0
 * sends the index only with the next entry or the next regular heartbeat, so a follower would apply a lone entry half a second late.
 * An extra heartbeat wakes almost as many threads as an entry does, so the delay is long where it is likely to be saved. Thread-safe.
 *
 * <p>This class can be removed when {@code CommitNewsIntegrationTest} passes without it.
 */
public final class CommitIndexDelay {
    static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Shorter than the 50 ms for which a read barrier waits for the local replica. */
    static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    static final long LONG_WITH_READERS_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    static final long READER_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DoubleSupplier cpuPressure;
    private volatile long lastBarrierNanos = System.nanoTime() - READER_MEMORY_NANOS;

    /** @param cpuPressure returns the CPU pressure, from 0 to 1 */
    public CommitIndexDelay(DoubleSupplier cpuPressure) {
        this.cpuPressure = cpuPressure;
    }

    /** Records that this node has served a read barrier. The reader's replica cannot answer until it has the commit index. */
    public void readBarrierServed(long nowNanos) {
        lastBarrierNanos = nowNanos;
    }

    /**
     * Returns the delay, which counts from the last entry that the follower was sent. It grows with the CPU pressure, because entries are
     * then further apart, and a heartbeat takes time from commands.
     *
     * @param entryGapNanos the recent average time between two requests with entries
     */
    long nanos(long entryGapNanos, long nowNanos) {
        boolean hasReaders = nowNanos - lastBarrierNanos < READER_MEMORY_NANOS;
        if (entryGapNanos < LONG_NANOS / 2 && !hasReaders) {
            return LONG_NANOS;
        }
        long longest = hasReaders ? LONG_WITH_READERS_NANOS : LONG_NANOS;
        return SHORT_NANOS + Math.round((longest - SHORT_NANOS) * cpuPressure.getAsDouble());
    }
}
