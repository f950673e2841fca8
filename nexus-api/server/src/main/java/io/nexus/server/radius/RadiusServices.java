package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.PoolService;
import java.time.InstantSource;

/** The RADIUS services of one node, which rlm_rest and the UDP endpoint share. */
public record RadiusServices(RadiusAccess access, RadiusAccounting accounting) {
    /** Creates the services. The clock gives the cluster's time, or throws a {@code ProblemException} if that is unknown. */
    public static RadiusServices create(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            CatalogueServices catalogue,
            RadiusSessions sessions,
            InstantSource clock,
            RadiusCounters counters,
            DroppedReports dropped) {

        return new RadiusServices(
                new RadiusAccess(allocations, pools, catalogue, sessions, counters, Scheduler.SYSTEM),
                new RadiusAccounting(allocations.lineLeases(), lookups, pools, sessions, clock, counters, dropped));
    }
}
