package io.nexus.api.raft.batch;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * How short the machine is of processor time, whoever uses it: 0 while cores are free, 1 when nearly all of it is used.
 * Looked at by one thread, read by any.
 */
final class CpuPressureMonitor {
    private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Share of the processor time from which on work is worth saving. */
    private static final double FREE = 0.6;

    /** CPU load at or above which the pressure is 1. */
    private static final double FULL = 0.85;
    /** Each sample contributes one part in this many to the moving average of the load. */
    private static final int SMOOTHING_DIVISOR = 4;

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private long lookedNanos = System.nanoTime();
    private double load = 1;
    private volatile double shortage = 1;

    double shortage() {
        return shortage;
    }

    /** To be called more often than every quarter of a second. */
    void look(long nowNanos) {
        if (nowNanos - lookedNanos < EVERY_NANOS) {
            return;
        }
        lookedNanos = nowNanos;
        double seen = system.getCpuLoad();
        if (seen >= 0) { // else it cannot be known here
            load = (load * (SMOOTHING_DIVISOR - 1) + seen) / SMOOTHING_DIVISOR;
            shortage = Math.min(1, Math.max(0, (load - FREE) / (FULL - FREE)));
        }
    }
}
