package io.nexus.cli.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * This machine's CPU time since boot, summed over all cores, in kernel ticks. Reports include it because a saturated or
 * throttled machine raises latencies regardless of what the cluster does.
 *
 * @param busy the time spent working
 * @param stolen the time for which the hypervisor did not run this virtual machine
 * @param all the total, including idle time
 */
public record MachineCpuTime(long busy, long stolen, long all) {
    private static final Path COUNTERS = Path.of("/proc/stat");
    private static final MachineCpuTime UNKNOWN = new MachineCpuTime(0, 0, 0);
    // The "cpu" line's columns, see proc(5): user nice system idle iowait irq softirq steal. Guest time is part of
    // user.
    private static final int IDLE = 3;
    private static final int IOWAIT = 4;
    private static final int STEAL = 7;

    /**
     * The CPU utilization between two readings, or zeros if the operating system does not report it.
     *
     * @param busyPercent the busy share of all cores, 0 to 100
     * @param stolenPercent the stolen share of all cores, 0 to 100, which is not part of the busy share
     */
    public record Utilization(double busyPercent, double stolenPercent) {}

    /** Reads the current counters. They are all zero on a system without Linux's {@code /proc/stat}. */
    public static MachineCpuTime read() {
        try {
            return parse(Files.readAllLines(COUNTERS));
        } catch (IOException notLinux) {
            return UNKNOWN;
        }
    }

    static MachineCpuTime parse(List<String> lines) {
        long[] ticks = lines.stream()
                .filter(line -> line.startsWith("cpu "))
                .findFirst()
                .map(line -> Arrays.stream(line.substring(4).strip().split(" +"))
                        .limit(STEAL + 1)
                        .mapToLong(Long::parseLong)
                        .toArray())
                .orElse(new long[0]);
        if (ticks.length <= STEAL) {
            return UNKNOWN;
        }
        long all = Arrays.stream(ticks).sum();
        return new MachineCpuTime(all - ticks[IDLE] - ticks[IOWAIT] - ticks[STEAL], ticks[STEAL], all);
    }

    /** Returns the utilization between an earlier reading and this one. */
    public Utilization since(MachineCpuTime earlier) {
        long elapsed = all - earlier.all;
        return elapsed <= 0
                ? new Utilization(0, 0)
                : new Utilization(100.0 * (busy - earlier.busy) / elapsed, 100.0 * (stolen - earlier.stolen) / elapsed);
    }
}
