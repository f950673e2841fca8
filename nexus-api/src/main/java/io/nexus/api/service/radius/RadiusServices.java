package io.nexus.api.service.radius;

import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.CatalogueServices;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.report.RadiusCounters;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.record.RecordService;
import java.time.InstantSource;

/** The RADIUS services of one node, which rlm_rest and the UDP endpoint share. */
public record RadiusServices(RadiusAccess access, RadiusAccounting accounting) {
    /** Creates the services. The clock gives the cluster's time, or throws a {@code ProblemException} if that is unknown. */
    public static RadiusServices create(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            CatalogueServices catalogue,
            BngReleaseService bngReleases,
            RecordService records,
            InstantSource clock,
            RadiusCounters counters,
            DroppedReports dropped) {
        RadiusLevels levels = new RadiusLevels(
                allocations, lookups, pools, bngReleases, new RadiusSessions(records, clock), clock, counters, dropped);
        return new RadiusServices(
                new RadiusAccess(allocations, pools, catalogue, levels), new RadiusAccounting(levels));
    }
}
