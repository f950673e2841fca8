package io.nexus.cli.bench.workload;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;

/** The workloads that {@code nexus bench} offers, with their defaults. */
public enum Workloads {
    ALLOCATE(AllocateWorkload::new, 0, "allocations for unique subscribers in new pools"),
    RENEW(RenewWorkload::new, 10_000, "renewals of random leases"),
    CHURN(ChurnWorkload::new, 10_000, "alternating releases and allocations"),
    LOOKUP(LookupWorkload::new, 10_000, "lookup hits and misses, by subscriber and by address"),
    MIXED(MixedWorkload::new, 10_000, "95 % lookups, 5 % allocations"),
    STORM(StormWorkload::new, 20_000, "all subscribers of a BNG reconnect at once"),
    NEARLY_FULL(NearlyFullWorkload::new, 65_000, "allocations at 10, 50, 90, 99, 99.9 and 100 % utilization"),
    EXPIRY(ExpiryWorkload::new, 20_000, "allocations while many leases expire within one minute"),
    SHARED_NAME(SharedNameWorkload::new, 50_000, "RADIUS logins under a name with ten lines, and with many"),
    WHOHAD(WhoHadWorkload::new, 10_000, "history lookups, with ten entries per address"),
    SYNC(SyncWorkload::new, 0, "time until an acknowledged write is visible on every node"),
    CATCHUP(CatchUpWorkload::new, 20_000, "time until a restarted node has caught up"),
    SCALE(ScaleWorkload::new, 100_000, "rates, memory and restart time as the leases grow tenfold");

    private final Supplier<Workload> factory;
    private final int subscribers;
    private final String description;

    Workloads(Supplier<Workload> factory, int subscribers, String description) {
        this.factory = factory;
        this.subscribers = subscribers;
        this.description = description;
    }

    public Workload create() {
        return factory.get();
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

    public String description() {
        return description;
    }

    /** Returns the name that the command line uses. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
