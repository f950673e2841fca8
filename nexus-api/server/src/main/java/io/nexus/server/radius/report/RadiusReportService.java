package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusObstacle;
import io.nexus.api.v1.RadiusReport;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.server.service.history.UnitReader;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Builds the RADIUS report from the counters of all nodes and this node's replicas. The counters mix all tenants, so only
 * a caller without a scope may ask. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class RadiusReportService {
    private static final Duration DEFAULT_PERIOD = Duration.ofHours(1);
    private static final Duration PERIOD_MAX = Duration.ofDays(30);

    private final CounterCollector collector;
    private final BngQueryService bngs;
    private final NodeStore store;
    private final UnmeasuredSessions unmeasured;
    private final Map<String, String> adviceByCause;
    private final InstantSource clock;
    private final Executor executor;

    /** Takes the advice for each cause of drops, the lease clock, and an executor that may read the store. */
    public RadiusReportService(
            CounterCollector collector,
            BngQueryService bngs,
            NodeStore store,
            Map<String, String> adviceByCause,
            InstantSource clock,
            Executor executor) {
        this.collector = collector;
        this.bngs = bngs;
        this.store = store;
        this.unmeasured = new UnmeasuredSessions(store, clock, executor);
        this.adviceByCause = Map.copyOf(adviceByCause);
        this.clock = clock;
        this.executor = executor;
    }

    /** Reports on the period that ends now; 0 seconds stand for one hour. */
    public CompletableFuture<RadiusReport> report(long sinceSeconds, CallContext context) {
        return Futures.guarded(() -> {
            if (sinceSeconds < 0 || sinceSeconds > PERIOD_MAX.toSeconds()) {
                throw Problem.field("since", "must be between 1 second and %d days", PERIOD_MAX.toDays())
                        .exception();
            }
            Duration period = sinceSeconds == 0 ? DEFAULT_PERIOD : Duration.ofSeconds(sinceSeconds);
            // The leases are read second, so that they are at least as new as the conflicts.
            return collector
                    .collect(period, Futures.partialDeadline(context.deadlineNanos(), 3))
                    .thenCompose(nodes ->
                            leases(context).thenApplyAsync(leases -> merge(period, nodes, leases, context), executor));
        });
    }

    /** Catches up with the leaders. During an outage, a report from stale replicas is more useful than none. */
    private CompletableFuture<CutOverCheck.Leases> leases(CallContext context) {
        CallContext hurried = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 2));
        return Futures.either(
                bngs.listAll(Requests.Freshness.LINEARIZABLE, hurried),
                listing -> leases(listing, "", context),
                problem -> bngs.listAll(Requests.Freshness.ANY, context)
                        .thenCompose(listing -> leases(listing, problem.reason().name(), context)));
    }

    private CompletableFuture<CutOverCheck.Leases> leases(
            BngQueryService.Listing listing, String staleness, CallContext context) {
        return unmeasured
                .overdue(context.directory())
                .thenApply(overdue -> new CutOverCheck.Leases(
                        listing.bngs().stream().filter(bng -> !bng.isOnApi()).toList(), overdue, staleness));
    }

    private RadiusReport merge(
            Duration period, List<NodeCounters> nodes, CutOverCheck.Leases leases, CallContext context) {
        long now = clock.millis();
        PoolDirectory directory = context.directory();
        UncoveredAddresses uncovered = new UncoveredAddresses(nodes, directory);
        RadiusReport whole = RadiusReport.newBuilder()
                .addAllNodes(nodes.stream().map(NodeCounters::getNode).toList())
                .setSinceSeconds(period.toSeconds())
                .addAllBngs(TrafficTotals.bngs(nodes))
                .addAllSenders(TrafficTotals.senders(nodes, adviceByCause))
                .addAllUncovered(uncovered.ranges())
                .addAllConflicts(
                        new ConflictClassifier(new UnitReader(store, directory), directory, now).classify(nodes))
                .build();
        Map<String, BngLogins> logins = TrafficTotals.logins(nodes);
        List<BngProgress> progress = BngProgress.of(leases.bngs(), logins);
        List<RadiusObstacle> obstacles = CutOverCheck.obstacles(
                whole,
                leases,
                uncovered.lateOrForeignPools(),
                progress,
                TwoAllocators.find(nodes, store, directory, now),
                fullShares(progress, context),
                fullOldShares(leases, logins, context),
                now);
        return RadiusReport.newBuilder()
                .setSafeToCutOver(obstacles.isEmpty())
                .addAllObstacles(obstacles)
                .setNoOldAllocator(hasNoOldAllocator(progress, logins, directory))
                .addAllSteps(first(progress).stream()
                        .map(bng -> bng.describe(obstacles))
                        .toList())
                .addAllBlindSpots(
                        logins.values().stream().anyMatch(BngLogins::getCopied) ? CutOverCheck.BLIND_SPOTS : List.of())
                .setSinceSeconds(period.toSeconds())
                .addAllNodes(whole.getNodesList())
                .addAllBngs(first(whole.getBngsList()))
                .addAllMissingAttributes(first(TrafficTotals.missingAttributes(nodes)))
                .addAllSenders(first(whole.getSendersList()))
                .addAllUncovered(first(whole.getUncoveredList()))
                .addAllPoolCommands(first(uncovered.commands(
                        id -> directory.byId(id) != null || context.resolver().localGroup(id) != null)))
                .addAllConflicts(first(whole.getConflictsList()))
                .build();
    }

    /** Without any BNG, the nodes may as well be waiting for the first copied packet of a shadow trial. */
    private static boolean hasNoOldAllocator(
            List<BngProgress> progress, Map<String, BngLogins> logins, PoolDirectory directory) {
        return !progress.isEmpty()
                && progress.stream().allMatch(bng -> bng.step() == BngProgress.Step.MOVED)
                && logins.values().stream().noneMatch(BngLogins::getCopied)
                && directory.all().stream()
                        .allMatch(pool -> pool.spec().options().sharedRange() == null);
    }

    /** Returns the pools and groups in which Nexus' share is full, or is empty although a moved BNG needs it. */
    private List<String> fullShares(List<BngProgress> progress, CallContext context) {
        Set<Integer> needed = progress.stream()
                .flatMap(BngProgress::neededPools)
                .map(PoolEntry::instance)
                .collect(Collectors.toSet());
        List<String> ids = new ArrayList<>();
        for (Capacity capacity : capacities(context)) {
            ShareRoom share = ShareRoom.of(capacity);
            boolean isNeeded = capacity.pools().stream().anyMatch(pool -> needed.contains(pool.instance()));
            if (share != null && (share.isFull() || (share.size() == 0 && isNeeded))) {
                ids.add(capacity.id());
            }
        }
        return ids;
    }

    private List<String> fullOldShares(CutOverCheck.Leases leases, Map<String, BngLogins> logins, CallContext context) {
        Map<Integer, ShareRoom> rooms = ShareRoom.scanOld(store, context.directory());
        return FullOldShares.find(capacities(context), rooms, leases::bngs, logins).stream()
                .map(Capacity::id)
                .toList();
    }

    private static List<Capacity> capacities(CallContext context) {
        return Capacity.all(
                context.directory(), context.resolver().ispPools().catalogue().groups());
    }

    private static <T> List<T> first(List<T> rows) {
        return rows.subList(0, Math.min(rows.size(), BoundedTable.ROWS_MAX));
    }
}
