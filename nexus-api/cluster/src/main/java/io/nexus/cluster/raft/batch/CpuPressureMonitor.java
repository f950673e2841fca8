package io.nexus.cluster.raft.batch;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Measures CPU pressure from the smoothed CPU load of the whole machine, including other processes. The pressure rises
 * linearly from 0, while CPU is spare, to 1, when almost all of it is in use. It starts at 1. One thread samples, and
 * any thread may read.
 */
final class CpuPressureMonitor {
    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** CPU load at or below which the pressure is 0. */
    private static final double LOW_CPU_LOAD = 0.6;

    /** CPU load at or above which the pressure is 1. */
    private static final double HIGH_CPU_LOAD = 0.85;
    /**
     * The same two limits for {@link #saturation}. With independent callers, lingering for larger batches lowers the load until it
     * settles between these limits, and the latency is lowest if only a little CPU time is left idle.
     */
    private static final double UNSATURATED_CPU_LOAD = 0.8;

    private static final double SATURATED_CPU_LOAD = 0.95;

    /** Each sample contributes one part in this many to the moving average of the load. */
    private static final int SMOOTHING_DIVISOR = 4;

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private long lastSampleNanos = System.nanoTime();
    private volatile double averageLoad = 1;

    double pressure() {
        return loadBetween(LOW_CPU_LOAD, HIGH_CPU_LOAD);
    }

    /** Like the pressure, but rises later. Background work gives way under pressure, whereas callers wait only near saturation. */
    double saturation() {
        return loadBetween(UNSATURATED_CPU_LOAD, SATURATED_CPU_LOAD);
    }

    private double loadBetween(double low, double high) {
        return Math.min(1, Math.max(0, (averageLoad - low) / (high - low)));
    }

    /** Samples the CPU load if the sample interval has passed. Must be called more often than that. */
    void sample(long nowNanos) {
        if (nowNanos - lastSampleNanos < SAMPLE_INTERVAL_NANOS) {
            return;
        }
        lastSampleNanos = nowNanos;
        double currentLoad = system.getCpuLoad();
        if (currentLoad >= 0) { // negative if the platform does not report the load
            averageLoad = (averageLoad * (SMOOTHING_DIVISOR - 1) + currentLoad) / SMOOTHING_DIVISOR;
        }
    }
}
