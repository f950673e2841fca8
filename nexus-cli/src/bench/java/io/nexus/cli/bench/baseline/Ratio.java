package io.nexus.cli.bench.baseline;

import java.util.List;

/** The performance ratios that {@code bench check} tracks. The constants' names are the keys in the baseline file. */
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
