package io.nexus.server.service.search;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Keeps the refresh of the search index from taking CPU time that requests need. Under CPU pressure, the refresh pauses during
 * writes, which would outdate its filters, and otherwise proceeds slowly. A recent search lifts both limits. Thread-safe.
 */
final class RefreshThrottle {
    /** More than zero, so that the index also completes on a machine that is always busy. */
    static final int FILTERS_PER_BUSY_ROUND = 8;

    private static final double BUSY_PRESSURE = 0.5;
    private static final long RECENT_WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECENT_SEARCH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final DoubleSupplier cpuPressure;
    private final LongSupplier nanos;
    private volatile long lastWriteNanos;
    private volatile long lastSearchNanos;

    RefreshThrottle(DoubleSupplier cpuPressure, LongSupplier nanos) {
        this.cpuPressure = cpuPressure;
        this.nanos = nanos;
        this.lastWriteNanos = nanos.getAsLong() - RECENT_WRITE_NANOS;
        this.lastSearchNanos = nanos.getAsLong() - RECENT_SEARCH_NANOS;
    }

    void onWrite() {
        lastWriteNanos = nanos.getAsLong();
    }

    void onSearch() {
        lastSearchNanos = nanos.getAsLong();
    }

    /** Returns the stop condition of one round. The refreshing thread evaluates it once before each filter. */
    BooleanSupplier newRound() {
        return new BooleanSupplier() {
            private int filters;

            @Override
            public boolean getAsBoolean() {
                return Thread.currentThread().isInterrupted() || filters++ >= filtersPerRound();
            }
        };
    }

    boolean isCpuBusy() {
        return cpuPressure.getAsDouble() > BUSY_PRESSURE;
    }

    private int filtersPerRound() {
        long now = nanos.getAsLong();
        if (!isCpuBusy() || now - lastSearchNanos < RECENT_SEARCH_NANOS) {
            return Integer.MAX_VALUE;
        }
        return now - lastWriteNanos < RECENT_WRITE_NANOS ? 0 : FILTERS_PER_BUSY_ROUND;
    }
}
