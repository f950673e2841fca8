package io.nexus.cli.command.bench;

import java.time.Duration;
import java.util.Locale;

/** The workloads that {@code nexus bench} offers, with their defaults. */
public enum Workloads {
    /** Allocations for unique subscribers in new pools. */
    ALLOCATE(0),
    /** Renewals of random leases. */
    RENEW(10_000),
    /** Alternating releases and allocations. */
    CHURN(10_000),
    /** Lookup hits and misses, by subscriber and by address. */
    LOOKUP(10_000),
    /** 95 % lookups, 5 % allocations. */
    MIXED(10_000),
    /** All subscribers of a BNG reconnect at once. */
    STORM(20_000),
    /** Allocations at 10, 50, 90, 99, 99.9 and 100 % utilization. */
    NEARLY_FULL(65_000),
    /** Allocations while many leases expire within one minute. */
    EXPIRY(20_000),
    /** RADIUS logins under a name with ten lines, and with many. */
    SHARED_NAME(50_000),
    /** History lookups, with ten entries per address. */
    WHOHAD(10_000),
    /** Time until an acknowledged write is visible on every node. */
    SYNC(0),
    /** Time until a restarted node has caught up. */
    CATCHUP(20_000),
    /** Rates, memory and restart time as the leases grow tenfold. */
    SCALE(100_000),
    /** CPU time for renewing leases, and for keeping them by synchronization. */
    KEEP_LEASES(100_000),
    /** Peak rates, and latencies at fixed rates, for each of the speed targets. */
    TARGETS(10_000),
    /** Logins while all BNGs send their session tables after an outage. */
    OUTAGE(100_000);

    private final int subscribers;

    Workloads(int subscribers) {
        this.subscribers = subscribers;
    }

    /** Returns the default number of subscribers to prepare in each pool, or 0 if the workload needs none. */
    public int subscribers() {
        return subscribers;
    }

    /**
     * Returns the default limit on a phase's length. A storm normally ends earlier, when all subscribers have
     * reconnected.
     */
    public Duration duration() {
        return this == STORM ? Duration.ofMinutes(15) : Duration.ofSeconds(10);
    }

    /** Returns the name that the command line uses. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
