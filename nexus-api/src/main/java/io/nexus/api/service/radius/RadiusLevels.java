package io.nexus.api.service.radius;

import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.level0.BaseLevelLogic;
import io.nexus.api.service.radius.report.RadiusCounters;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.radius.session.SessionLogic;
import io.nexus.api.service.read.ReplicaFreshness;
import java.time.InstantSource;

/** Selects the RADIUS logic of the cluster's feature level. Thread-safe, never blocks. */
public final class RadiusLevels {
    private final LineLeaseService leases;
    private final SessionLogic baseLevel;
    private final SessionLogic lines;
    private final UncommittedReports uncommitted;
    private final ReplicaFreshness replicas;
    private final LoginObserver observer;
    private final DroppedReports dropped;

    public RadiusLevels(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            BngReleaseService bngReleases,
            RadiusSessions records,
            InstantSource clock,
            RadiusCounters counters,
            DroppedReports dropped) {
        this.dropped = dropped;
        this.leases = allocations.lineLeases();
        this.replicas = pools.replicaFreshness();
        this.observer = new LoginObserver(counters.allocators(), counters.missingAttributes());
        this.uncommitted = new UncommittedReports(leases, pools);
        this.baseLevel = new BaseLevelLogic(allocations, lookups, pools, bngReleases, records, clock);
        this.lines = new SessionReports(leases, lookups, pools, records, clock, counters, dropped);
    }

    /** Throws UPGRADE_REQUIRED for a limited caller at level 0, which uses session records that all tenants share. */
    SessionLogic current(CallContext context) {
        leases.requireAvailable(context);
        return leases.isAvailable() ? lines : baseLevel;
    }

    UncommittedReports uncommitted() {
        return uncommitted;
    }

    DroppedReports dropped() {
        return dropped;
    }

    ReplicaFreshness replicas() {
        return replicas;
    }

    LoginObserver observer() {
        return observer;
    }
}
