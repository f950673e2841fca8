package io.nexus.server.mapping;

import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.BngPath;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngQueryService.Listing;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.BngTablesQuery;
import io.nexus.server.service.bng.SyncStatus;
import io.nexus.server.service.bng.TableSummary;
import io.nexus.statemachine.model.Bng;
import java.util.List;

/** Converts a list of BNGs to {@code nexus.v1} messages. Stateless. */
public final class BngMapper {
    /** With these limits, the longest response stays below the 4 MiB that a gRPC client accepts by default. */
    private static final int IDENTITIES_MAX = 8;

    private static final int POOLS_MAX = 1_000;
    public static final int NAMED_POOLS_MAX = 8;
    private static final int LISTED_PATHS_MAX = 4;
    private static final int PATHS_MAX = 32;

    private BngMapper() {}

    /** True if the BNG calls the API and has no RADIUS session. */
    public static boolean isOnApi(io.nexus.api.v1.BngStatus bng) {
        return bng.getIdentitiesCount() > 0
                && bng.getIdentities(0).getSource().equals(Bng.ofApi("").source());
    }

    /** Adds the state of each BNG's regular tables, and their details for the BNGs with this name or address. */
    public static ListBngsResponse response(Listing listing, String nameOrAddress, CallContext context) {
        BngTablesQuery tables = new BngTablesQuery(context);
        ListBngsResponse.Builder response = response(listing).toBuilder();
        for (int i = 0; i < response.getBngsCount(); i++) {
            response.getBngsBuilder(i).setTables(tables.stateOf(listing.bngs().get(i)));
        }
        return response.addAllTables(tables.matching(nameOrAddress, listing.bngs()))
                .build();
    }

    public static ListBngsResponse response(Listing listing) {
        ListBngsResponse.Builder response = ListBngsResponse.newBuilder()
                .setTotal(listing.total())
                .setNextPageToken(listing.next())
                .setExpirySuspended(listing.isExpirySuspended())
                .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                .setAnsweredBy(listing.answeredBy());
        listing.bngs().forEach(bng -> response.addBngs(status(bng, listing.withPools())));
        return response.build();
    }

    private static io.nexus.api.v1.BngStatus.Builder status(BngStatus bng, boolean withPools) {
        SyncStatus sync = bng.sync();
        io.nexus.api.v1.BngStatus.Builder status = io.nexus.api.v1.BngStatus.newBuilder()
                .setState(bng.state().name())
                .setLastReportMs(bng.reportedAtMillis())
                .setIntervalTooLong(bng.isIntervalTooLong())
                .setSessions(bng.sessions())
                .setLeases(bng.leases())
                .setKept(bng.kept())
                .setConflicts(bng.conflicts())
                .setSynchronizes(bng.synchronizes())
                .addAllDuplicateIdPools(first(bng.api().duplicateIdPools()))
                .addAllPoolsWithoutCalls(first(bng.api().poolsWithoutCalls()))
                .addAllReachedPools(first(bng.api().reachedPools()))
                .setUnmeasuredSessions(bng.evidence().unmeasured())
                .setDisprovedMs(bng.evidence().disprovedAtMillis());
        if (!bng.pools().isEmpty()) {
            BngStatus.InPool slowest = bng.slowestPool();
            status.setRequestedIntervalSeconds(seconds(slowest.requestedMillis()))
                    .setObservedIntervalSeconds(seconds(slowest.observedMillis()));
        }
        if (sync.calledAtMillis() != 0) {
            TableSummary table = sync.table();
            status.getSyncBuilder()
                    .setLastCallMs(sync.calledAtMillis())
                    .setLastTableMs(table.atMillis())
                    .setAgreed(table.agreed())
                    .setAdded(table.differences().added())
                    .setRemoved(table.differences().removed())
                    .setConflicts(table.differences().conflicts())
                    .setUnplaced(table.unplaced())
                    .setUnplacedServed(table.unplacedServed())
                    .addAllUnplacedRanges(withPools ? table.unplacedRanges() : List.of())
                    .setOverdueSinceMs(sync.overdueSinceMillis())
                    .setDuplicateId(sync.hasRival());
        }
        bng.evidence().paths().stream()
                .limit(withPools ? PATHS_MAX : LISTED_PATHS_MAX)
                .forEach(path -> status.addPaths(BngPath.newBuilder()
                        .setName(path.name())
                        .setSessions(path.sessions())
                        .setLastReportMs(path.heardAtMillis())
                        .setSilent(path.isSilent())));
        bng.identities().stream()
                .limit(IDENTITIES_MAX)
                .forEach(identity -> status.addIdentities(BngIdentity.newBuilder()
                        .setName(identity.name())
                        .setIpv4(identity.ipv4())
                        .setIpv6(identity.ipv6())
                        .setSource(identity.source())));
        bng.pools().stream()
                .limit(withPools ? POOLS_MAX : 0)
                .forEach(part -> status.addPools(BngPool.newBuilder()
                        .setPoolId(part.pool().spec().id())
                        .setLeases(part.leases())
                        .setKept(part.kept())
                        .setConflicts(part.conflicts())
                        .setLastReportMs(part.reportedAtMillis())
                        .setRequestedIntervalSeconds(seconds(part.requestedMillis()))
                        .setObservedIntervalSeconds(seconds(part.observedMillis()))));
        return status;
    }

    private static List<String> first(List<String> poolIds) {
        return poolIds.stream().limit(NAMED_POOLS_MAX).toList();
    }

    private static long seconds(long millis) {
        return Math.round(millis / 1e3);
    }
}
