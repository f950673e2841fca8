package io.nexus.api.service.radius;

import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.level0.BaseLevelLogic;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.radius.session.SessionLogic;
import java.time.InstantSource;

/** Selects the RADIUS logic of the cluster's feature level. Thread-safe, never blocks. */
public final class RadiusLevels implements Scoped<RadiusLevels> {
    private final LineLeaseService leases;
    private final SessionLogic baseLevel;
    private final SessionLogic lines;
    private final Scoped<RadiusLevels> views;

    public RadiusLevels(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            BngReleaseService bngReleases,
            RadiusSessions records,
            InstantSource clock) {
        this.leases = allocations.lineLeases();
        this.baseLevel = new BaseLevelLogic(allocations, lookups, pools, bngReleases, records, clock);
        this.lines = new LineLogic(leases, lookups, pools, records, clock);
        this.views = scope -> new RadiusLevels(
                allocations.within(scope),
                lookups.within(scope),
                pools.within(scope),
                bngReleases.within(scope),
                records.within(scope),
                clock);
    }

    @Override
    public RadiusLevels within(Scope scope) {
        if (scope.isUnlimited()) {
            return this;
        }
        leases.requireAvailable(); // level 0 reads and writes session records that all tenants share
        return views.within(scope);
    }

    SessionLogic current() {
        return leases.isAvailable() ? lines : baseLevel;
    }
}
