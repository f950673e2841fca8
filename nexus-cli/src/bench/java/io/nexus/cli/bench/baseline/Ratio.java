package io.nexus.cli.bench.baseline;

import java.util.List;

/**
 * The performance ratios that {@code bench check} tracks. The constants' names are the keys in the baseline file.
 *
 * <p>The two {@code secure_*} ratios are the median of five rounds on warm connections, each in the order secured, plaintext, plaintext,
 * secured. {@code streamed_miss_of_lookup} divides misses by hits with 1,024 in flight, so it shows whether a busy node still shares its
 * read barriers. {@code visible_p50_of_allocate} has a tolerance of 200 %, because the delay that it measures includes a fixed timer of 5
 * ms, which a faster machine does not shorten. The other ratios divide rates that are measured up to minutes apart, so their tolerances
 * are wide.
 *
 * <p>The baseline file omits the five {@code *_of_echo} ratios, which depend more on the machine than on Nexus. {@code nexus bench check}
 * measures those only for a new baseline file, or for one that has them.
 */
public enum Ratio {
    allocate_of_echo(Better.HIGHER, 0.4, "allocation throughput / gRPC echo throughput"),
    lookup_of_echo(Better.HIGHER, 0.4, "subscriber lookup throughput / gRPC echo throughput"),
    address_of_lookup(Better.HIGHER, 0.4, "address lookup throughput / subscriber lookup throughput"),
    miss_of_lookup(Better.HIGHER, 0.4, "throughput of lookup misses / throughput of hits"),
    streamed_miss_of_lookup(Better.HIGHER, 0.3, "throughput of streamed misses / throughput of streamed hits"),
    mixed_of_echo(Better.HIGHER, 0.4, "throughput with 95 % lookups and 5 % allocations / gRPC echo throughput"),
    storm_of_allocate(Better.HIGHER, 0.4, "throughput of repeated allocations / throughput of new ones"),
    allocate_cpu_of_echo(Better.LOWER, 0.7, "CPU time of all nodes per allocation / echo server CPU time per call"),
    lookup_cpu_of_echo(Better.LOWER, 0.7, "CPU time of all nodes per lookup / echo server CPU time per call"),
    full_p50(Better.LOWER, 0.7, "p50 allocation latency at 99.9 % utilization / at 10 %"),
    full_p99(Better.LOWER, 2.0, "p99 allocation latency at 99.9 % utilization / at 10 %"),
    visible_p50_of_allocate(
            Better.LOWER, 0.7, "p50 time until a write is visible on the slowest node / p50 allocation latency"),
    secure_allocate_of_plain(Better.HIGHER, 0.2, "allocation throughput with TLS and an API key / in plaintext"),
    secure_lookup_of_plain(Better.HIGHER, 0.2, "subscriber lookup throughput with TLS and an API key / in plaintext");

    /** The direction in which a ratio improves. */
    public enum Better {
        HIGHER,
        LOWER
    }

    private final Better better;
    private final double tolerance;
    private final String meaning;

    Ratio(Better better, double tolerance, String meaning) {
        this.better = better;
        this.tolerance = tolerance;
        this.meaning = meaning;
    }

    public Better better() {
        return better;
    }

    /** Returns the default fraction by which a measurement may be worse than the baseline. The file can override it. */
    public double tolerance() {
        return tolerance;
    }

    public String meaning() {
        return meaning;
    }

    /** Returns whether {@code measured} is worse than {@code base} by more than the fraction {@code allowed}. */
    public boolean worse(double measured, double base, double allowed) {
        return better == Better.HIGHER ? measured < base * (1 - allowed) : measured > base * (1 + allowed);
    }

    /** Returns whether the divisor comes from the gRPC echo server. Such a ratio is comparable only on one machine. */
    public boolean isRelativeToEcho() {
        return name().endsWith("_of_echo");
    }

    public static List<Ratio> all() {
        return List.of(values());
    }
}
