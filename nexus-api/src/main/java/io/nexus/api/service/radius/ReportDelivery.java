package io.nexus.api.service.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problems;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.Requests;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.MissedSessions;
import io.nexus.api.service.radius.plan.NamedLeases;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.api.service.radius.report.ReportObserver;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.command.Outcome.Reported;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Takes one accounting report to every pool in which its line has a lease, and to no other, so that an unavailable Raft
 * group holds up only its own subscribers. Only a new session with an address outside the known pools waits for the meta group.
 *
 * <p>The {@link ReportPlan} chooses the pools for four rounds. One round is in flight at a time, so the fields need no lock.
 *
 * <ol>
 *   <li>The pools that the packet names by address or Class ({@link NamedLeases}). A Stop may go to its IPv4 pool first.
 *   <li>The pools in which the local replica shows the line's other leases.
 *   <li>If it shows fewer than the login asked for, the pools that a linearizable lookup finds.
 *   <li>If a lease is still missing, the pools in which the line has another remote id.
 * </ol>
 */
final class ReportDelivery {
    private static final Reported NOTHING = new Reported(List.of(), List.of(), false, null);

    private final LineLeaseService leases;
    private final LookupService lookups;
    private final PoolService pools;
    private final RadiusSessions records;
    private final DroppedReports dropped;
    private final ReportPlan plan;
    private final NamedLeases named;
    private final ReportObserver observer;
    private final CallContext context;
    private final Map<String, CompletableFuture<Reported>> sent = new LinkedHashMap<>();

    /** A pool that the packet names remembers the Stop of its session, or did not respond. */
    private boolean mayBeLate;

    ReportDelivery(
            LineLeaseService leases,
            LookupService lookups,
            PoolService pools,
            RadiusSessions records,
            DroppedReports dropped,
            ReportPlan plan,
            NamedLeases named,
            ReportObserver observer,
            CallContext context) {
        this.leases = leases;
        this.lookups = lookups;
        this.pools = pools;
        this.records = records;
        this.dropped = dropped;
        this.plan = plan;
        this.named = named;
        this.observer = observer;
        this.context = context;
    }

    /** Fails if the read barrier fails or a pool cannot be reached, after all the other pools have the report. */
    CompletableFuture<List<Reported>> deliver(Subscriber subscriber, String space) {
        // A stale catalogue is not awaited, because its leader is probably unreachable.
        boolean wasStale = named.hadUncovered() && isCatalogueStale();
        CompletableFuture<?> caughtUp = wasStale ? CompletableFuture.completedFuture(null) : awaitNewPools();
        return caughtUp.exceptionally(thrown -> null)
                .thenCompose(done -> {
                    named.locateAgain().forEach(entry -> observer.uncovered(space, entry));
                    return sendToPools(subscriber);
                })
                .thenCompose(done -> {
                    if (sent.isEmpty() && (wasStale || isCatalogueStale())) {
                        // The address may be in a pool that only other nodes know.
                        throw ReplicaFreshness.staleCatalogue();
                    }
                    return Futures.all(List.copyOf(sent.values()))
                            .thenCombine(caughtUp, (outcomes, current) -> outcomes);
                })
                .thenApply(outcomes -> {
                    observer.delivered(outcomes);
                    return outcomes;
                });
    }

    private boolean isCatalogueStale() {
        return ReplicaFreshness.isCatalogueStale(pools.replicaFreshness().cluster());
    }

    /**
     * Runs a read barrier on the catalogue if a new session uses an address outside the known pools. A pool that was created
     * just before the session could otherwise allocate that address.
     */
    private CompletableFuture<?> awaitNewPools() {
        if (!named.hadUncovered() || !plan.isNewSession()) {
            return CompletableFuture.completedFuture(null);
        }
        return pools.replicaFreshness()
                .awaitCatalogue(Requests.Freshness.LINEARIZABLE, Futures.partialDeadline(context.deadlineNanos(), 4));
    }

    private CompletableFuture<?> sendToPools(Subscriber subscriber) {
        // A pool leases a free address that the packet names, because it is in use. A user of a foreign realm must not
        // hold it.
        SessionReport naming = context.scope().allowsRealm(Ids.realm(subscriber.id()))
                ? plan.report()
                : plan.report().unnamed();
        if (!plan.needsProofCheck()) {
            return sendInRounds(subscriber, naming);
        }
        Set<String> poolIds = named.byPool().keySet();
        String first = plan.poolToStopFirst(poolIds);
        return anchorsInReplica(any(subscriber.leases(), plan::listsSession) ? Set.of() : poolIds)
                .thenCompose(anchors -> holder(subscriber, anchors))
                .thenApply(holder -> new MissedSessions(plan.report(), holder, named).exist())
                .thenCombine(mayPrecedeSuspension(poolIds), Boolean::logicalOr)
                .thenApply(mayLeaveSession -> mayLeaveSession ? naming.continued() : naming)
                .thenCompose(stop -> first == null ? CompletableFuture.completedFuture(stop) : stopFirst(first, stop))
                .thenCompose(stop -> sendInRounds(subscriber, stop));
    }

    /** Yields true if a Start may have been dropped, and a pool's leader may not know yet, as just after its election. */
    private CompletableFuture<Boolean> mayPrecedeSuspension(Set<String> poolIds) {
        if (!dropped.mayAnyNodeDrop()) {
            return CompletableFuture.completedFuture(false);
        }
        List<PoolEntry> known = poolIds.stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .toList();
        return leases.isExpirySuspended(known).thenApply(isSuspended -> !isSuspended);
    }

    /**
     * Sends the Stop to one pool, and returns its form for the other named pools. If the line may still have a session in that
     * pool, the Stop must free no other address. A failure or a repeated Stop does not rule such a session out.
     */
    private CompletableFuture<SessionReport> stopFirst(String poolId, SessionReport stop) {
        send(poolId, stop);
        return Objects.requireNonNull(sent.get(poolId))
                .thenApply(reported -> reported.isLate() || any(reported.matches(), LeaseMatch::isInUse))
                .exceptionally(thrown -> true)
                .thenApply(mayBeOnline -> mayBeOnline ? stop.continued() : stop);
    }

    private CompletableFuture<?> sendInRounds(Subscriber subscriber, SessionReport naming) {
        named.byPool().keySet().forEach(poolId -> send(poolId, naming));
        named.taggedPoolIds().forEach(poolId -> send(poolId, plan.report()));
        boolean namesAPool = !sent.isEmpty();
        return matches()
                .thenCompose(anchors -> anchors.isEmpty() && plan.dependsOnSearch()
                        ? anchorsInReplica(unavailablePoolIds())
                        : CompletableFuture.completedFuture(anchors))
                .thenCompose(anchors -> holder(subscriber, anchors)
                        .thenCompose(holder -> awaitLeasesOfLogin(holder, anchors))
                        .thenCompose(holder -> {
                            mayBeLate = any(
                                    sent.values(),
                                    result -> result.isCompletedExceptionally()
                                            || result.join().isLate());
                            plan.leasesOfLogin(holder, anchors).forEach(named::tag);
                            plan.leasesAmongClones(holder, anchors).forEach(named::tag);
                            if (any(
                                    holder.units(),
                                    unit -> !sent.containsKey(unit.pool().spec().id()))) {
                                plan.otherLeases(holder, anchors).forEach(this::send);
                            }
                            return matches();
                        }))
                .thenCompose(found ->
                        sendToUnseenPools(found, namesAPool).thenRun(() -> sendToPossibleLeases(subscriber, found)));
    }

    /** The leases may be another line's, so the report must claim no login. */
    private void sendToPossibleLeases(Subscriber subscriber, List<LeaseMatch> found) {
        plan.poolsOfPossibleLeases(subscriber, found)
                .forEach(poolId -> send(poolId, plan.report().continued()));
    }

    /** Reads the named leases of these pools from the local replica. It may lag, so a Stop uses them only for {@link MissedSessions}. */
    private CompletableFuture<List<LeaseMatch>> anchorsInReplica(Collection<String> poolIds) {
        List<CompletableFuture<Optional<StoredUnit>>> reads = new ArrayList<>();
        poolIds.forEach(poolId -> {
            PoolEntry pool = context.directory().byId(poolId);
            if (pool != null) {
                named.firstUnit(pool).ifPresent(unit -> reads.add(leases.unit(pool, unit)));
            }
        });
        return Futures.successes(reads)
                .thenApply(units -> units.stream()
                        .flatMap(unit -> unit.flatMap(plan::anchorInReplica).stream())
                        .toList());
    }

    private List<String> unavailablePoolIds() {
        return sent.entrySet().stream()
                .filter(entry -> hasFailedByOutage(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean hasFailedByOutage(CompletableFuture<Reported> result) {
        return result.handle((reported, thrown) -> thrown != null && UncommittedReports.isOutage(Problems.of(thrown)))
                .getNow(false);
    }

    private CompletableFuture<Subscriber> holder(Subscriber reported, List<LeaseMatch> anchors) {
        if (anchors.isEmpty() || (anchors.get(0).subscriber().equals(reported.id()) && !reported.isCrowded())) {
            return CompletableFuture.completedFuture(reported);
        }
        return readHolder(anchors.get(0));
    }

    private CompletableFuture<Subscriber> readHolder(LeaseMatch anchor) {
        return Subscriber.read(leases, anchor.subscriber(), LineKeys.of(plan.resolved(anchor)), context);
    }

    /** A failed read barrier is ignored, because the Start then only keeps the leases of all similar lines. */
    private CompletableFuture<Subscriber> awaitLeasesOfLogin(Subscriber holder, List<LeaseMatch> anchors) {
        if (!plan.lacksAmbiguousLease(holder, anchors, sent.keySet())) {
            return CompletableFuture.completedFuture(holder);
        }
        return pools.replicaFreshness()
                .await(
                        Requests.Freshness.LINEARIZABLE,
                        true,
                        () -> ReplicaFreshness.segmentsOf(context.directory().all().stream()),
                        Futures.partialDeadline(context.deadlineNanos(), 4))
                .handle((caughtUp, thrown) -> anchors.get(0))
                .thenCompose(this::readHolder);
    }

    /**
     * A failed lookup does not fail the report, because a partial login needs answers while its other pool is unavailable. A missed
     * lease lists the session only after a later report. Meanwhile, {@link DroppedReports}, {@link MissedSessions} and
     * {@link #stopFirst} protect it.
     */
    private CompletableFuture<?> sendToUnseenPools(List<LeaseMatch> found, boolean namesAPool) {
        if (!plan.mayHaveUnseenLeases(found, !sent.isEmpty(), namesAPool)) {
            return CompletableFuture.completedFuture(null);
        }
        SessionReport report = found.isEmpty() ? plan.report() : plan.resolved(found.get(0));
        return lookups.bySubscriber(
                        report.subscriber(),
                        null,
                        Requests.Freshness.LINEARIZABLE,
                        context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4)))
                .thenApply(LookupService.LookupView::allocations)
                .whenComplete((unseen, thrown) -> {
                    if (thrown != null && plan.dependsOnSearch()) {
                        dropped.recordFailure(thrown);
                    }
                })
                .exceptionallyCompose(thrown -> plan.searchesAvailableSegments(!sent.isEmpty())
                        ? leasesInAvailableSegments(report.subscriber())
                        : CompletableFuture.failedFuture(thrown))
                .thenAccept(unseen -> plan.unseenLeases(report, unseen).forEach(this::send))
                .exceptionally(thrown -> null)
                .thenCompose(done -> matches())
                .thenCompose(this::sendWithOtherRemoteId)
                .exceptionally(thrown -> null);
    }

    /** Reads the local replicas after a read barrier for each segment, so that one without a leader hides no other's leases. */
    private CompletableFuture<List<AllocationView>> leasesInAvailableSegments(String subscriber) {
        long deadlineNanos = Futures.partialDeadline(context.deadlineNanos(), 4);
        List<CompletableFuture<ReplicaFreshness>> barriers = context.directory().all().stream()
                .map(PoolEntry::segment)
                .distinct()
                .map(segment -> pools.replicaFreshness()
                        .await(Requests.Freshness.LINEARIZABLE, true, () -> Set.of(segment), deadlineNanos))
                .toList();
        return Futures.successes(barriers).thenCompose(caughtUp -> lookups.bySubscriberLocal(subscriber, context));
    }

    /** Reads the leases again, because a re-authentication may have changed them while the report was in flight. */
    private CompletableFuture<?> sendWithOtherRemoteId(List<LeaseMatch> found) {
        if (!plan.mayHaveMissedByRemoteId(found) || any(sent.values(), CompletableFuture::isCompletedExceptionally)) {
            return CompletableFuture.completedFuture(null);
        }
        LeaseMatch anchor = found.get(0);
        return readHolder(anchor)
                .thenAccept(
                        holder -> plan.leasesWithOtherRemoteId(holder, anchor).forEach(this::sendAgain));
    }

    /** A pool that has reported a match or a conflict keeps its result. */
    private void sendAgain(String poolId, SessionReport report) {
        CompletableFuture<Reported> earlier = sent.get(poolId);
        if (earlier != null
                && earlier.join().matches().isEmpty()
                && earlier.join().conflicts().isEmpty()) {
            sent.remove(poolId, earlier);
        }
        send(poolId, report);
    }

    private void send(String poolId, SessionReport original) {
        if (!sent.containsKey(poolId)) {
            SessionReport report = mayBeLate ? original.continued() : original;
            sent.put(
                    poolId,
                    leases.submit(poolId, pool -> plan.command(pool, report, named), context)
                            .thenApply(outcome -> applied(poolId, (Reported) outcome.orElse(NOTHING))));
        }
    }

    private Reported applied(String poolId, Reported reported) {
        reported.conflicts().forEach(conflict -> leases.reportConflict(poolId, conflict));
        PoolEntry pool = context.directory().byId(poolId);
        if (pool != null) {
            observer.applied(pool, named.byPool().getOrDefault(poolId, List.of()), plan.isOutdated(pool), reported);
            Heartbeat heartbeat = reported.heartbeat();
            if (heartbeat != null) {
                records.heartbeats()
                        .relay(leases, pool.instance(), plan.report(), heartbeat, records.nowMillis(), context);
            }
        }
        return reported;
    }

    /** The leases that the report has reached, once every pool has answered or failed. */
    private CompletableFuture<List<LeaseMatch>> matches() {
        return Futures.successes(List.copyOf(sent.values())).thenApply(ReportDelivery::matchesOf);
    }

    static List<LeaseMatch> matchesOf(List<Reported> outcomes) {
        List<LeaseMatch> matches = new ArrayList<>();
        outcomes.forEach(outcome -> matches.addAll(outcome.matches()));
        return matches;
    }
}
