package io.nexus.server.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.radius.plan.NamedLeases;
import io.nexus.server.radius.plan.ReplicaSearch;
import io.nexus.server.radius.plan.ReportPlan;
import io.nexus.server.radius.report.ReportObserver;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.Outcome.Reported;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Takes one accounting report to every pool in which its line has a lease, and to no other, so that an unavailable Raft
 * group holds up only its own subscribers. Only a new session with an address outside the known pools waits for the meta group.
 *
 * <p>{@link #sendInRounds} runs four rounds, whose pools the {@link ReportPlan} chooses. A round skips the pools of earlier ones,
 * except that the last may ask again where nothing matched. One round is in flight at a time, so the fields need no lock.
 */
final class ReportDelivery {
    private final LineLeaseService leases;
    private final LookupService lookups;
    private final PoolService pools;
    private final DroppedReports dropped;
    private final ReportPlan plan;
    private final NamedLeases named;
    private final ReportObserver observer;
    private final CallContext context;
    private final ReportSender sender;

    /** The first round has sent the report to a pool. */
    private boolean namesAPool;

    /** The second round may have reached the lease of the line's previous login instead of the new one. */
    private boolean mayHaveFoundLeftover;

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
        this.dropped = dropped;
        this.plan = plan;
        this.named = named;
        this.observer = observer;
        this.context = context;
        this.sender = new ReportSender(leases, records, plan, named, observer, context);
    }

    /** Fails if the read barrier fails or a pool cannot be reached, after all the other pools have the report. */
    CompletableFuture<List<Reported>> deliver(Subscriber subscriber, String space) {
        // A stale catalogue is not awaited, because its leader is probably unreachable.
        boolean wasStale = named.hadUncovered() && isCatalogueStale();
        CompletableFuture<?> caughtUp = wasStale ? CompletableFuture.completedFuture(null) : awaitNewPools();
        return caughtUp.exceptionally(thrown -> null)
                .thenCompose(done -> {
                    named.locateAgain().forEach(entry -> observer.uncovered(space, entry));
                    return sendInRounds(subscriber);
                })
                .thenCompose(done -> {
                    if (!sender.hasSent() && (wasStale || isCatalogueStale())) {
                        // The address may be in a pool that only other nodes know.
                        throw ReplicaFreshness.staleCatalogue();
                    }
                    return sender.outcomes().thenCombine(caughtUp, (outcomes, current) -> outcomes);
                })
                .thenApply(outcomes -> {
                    observer.delivered(outcomes);
                    return outcomes;
                });
    }

    private CompletableFuture<?> sendInRounds(Subscriber subscriber) {
        return sendToNamedPools(subscriber)
                .thenCompose(anchors -> sendToPoolsInReplica(subscriber, anchors))
                .thenCompose(beforeLookup -> sendToPoolsAtLeaders(beforeLookup)
                        .thenCompose(found -> sendToPoolsWithOtherRemoteId(subscriber, beforeLookup, found)));
    }

    /**
     * Round 1: sends the report to the pools that the packet names by address, route or Class ({@link NamedLeases}), whatever its
     * user name. Yields the <em>anchors</em>: the leases that it has matched there. The replica may stand in for an unavailable pool.
     */
    private CompletableFuture<List<LeaseMatch>> sendToNamedPools(Subscriber subscriber) {
        // A pool leases a free address that the packet names, because it is in use. A user of a foreign realm must not
        // hold it.
        SessionReport report = context.scope().allowsRealm(Ids.realm(subscriber.id()))
                ? plan.report()
                : plan.report().unnamed();
        named.byPool().keySet().forEach(poolId -> sender.send(poolId, report));
        named.taggedPoolIds().forEach(poolId -> sender.send(poolId, plan.report()));
        namesAPool = sender.hasSent();
        return sender.matches()
                .thenCompose(anchors -> anchors.isEmpty() && plan.dependsOnSearch()
                        ? anchorsInReplica(sender.unavailablePoolIds())
                        : CompletableFuture.completedFuture(anchors));
    }

    /**
     * Round 2: sends the report to the pools in which the local replica shows the line's other leases. For example, an
     * Interim-Update with only an IPv4 address also extends the line's delegated prefix. Yields all matches so far.
     */
    private CompletableFuture<List<LeaseMatch>> sendToPoolsInReplica(Subscriber subscriber, List<LeaseMatch> anchors) {
        sender.restrictIfLate();
        return holder(subscriber, anchors)
                .thenCompose(holder -> awaitLeasesOfLogin(holder, anchors))
                .thenCompose(holder -> {
                    mayHaveFoundLeftover =
                            any(anchors, anchor -> anchor.binding().leases() > anchors.size())
                                    && plan.startsBesideLeftover(holder, named);
                    plan.leasesOfLogin(holder, anchors).forEach(named::tag);
                    plan.leasesAmongClones(holder, anchors).forEach(named::tag);
                    if (any(
                            holder.units(),
                            unit -> !sender.poolIds()
                                    .contains(unit.pool().spec().id()))) {
                        new ReplicaSearch(plan, holder, anchors).reportsByPool().forEach(sender::send);
                    }
                    return sender.matches();
                });
    }

    /**
     * Round 3: if the line may have more leases, sends the report to the pools that a linearizable lookup finds. For example, the
     * login asked for two leases, and its Start has reached one. Yields all matches so far.
     *
     * <p>A failed lookup does not fail the report, because a partial login needs answers while its other pool is unavailable. A missed
     * lease lists the session only after a later report. Meanwhile, {@link DroppedReports} keeps it from expiring.
     */
    private CompletableFuture<List<LeaseMatch>> sendToPoolsAtLeaders(List<LeaseMatch> found) {
        if (!mayHaveFoundLeftover && !plan.mayHaveUnseenLeases(found, namesAPool)) {
            return CompletableFuture.completedFuture(found);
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
                .exceptionallyCompose(thrown -> plan.searchesAvailableSegments(sender.hasSent())
                        ? leasesInAvailableSegments(report.subscriber())
                        : CompletableFuture.failedFuture(thrown))
                .thenAccept(unseen -> plan.unseenLeases(report, unseen).forEach(sender::send))
                .exceptionally(thrown -> null)
                .thenCompose(done -> sender.matches());
    }

    /**
     * Round 4: sends a Start or Interim-Update to the pools in which the line has another remote id. These are the pools of the
     * login's missing leases and, if rounds 1 and 2 matched nothing, of any lease that the session may use. Such a lease may be
     * another line's, so the report claims no login.
     */
    private CompletableFuture<?> sendToPoolsWithOtherRemoteId(
            Subscriber subscriber, List<LeaseMatch> beforeLookup, List<LeaseMatch> found) {
        return Futures.guarded(() -> sendToMissingLeases(found))
                .exceptionally(thrown -> null)
                .thenRun(() -> plan.poolsOfPossibleLeases(subscriber, beforeLookup)
                        .forEach(poolId -> sender.send(poolId, plan.report().withoutLoginClaim())));
    }

    /** Reads the named leases of these pools from the local replica. */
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

    /** Yields the rows of the user name that holds the anchors, which may differ from the packet's name. */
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
        if (!plan.lacksAmbiguousLease(holder, anchors, sender.poolIds())) {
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
    private CompletableFuture<Void> sendToMissingLeases(List<LeaseMatch> found) {
        if (!plan.mayHaveMissedByRemoteId(found) || sender.hasFailure()) {
            return CompletableFuture.completedFuture(null);
        }
        LeaseMatch anchor = found.get(0);
        return readHolder(anchor)
                .thenAccept(
                        holder -> plan.leasesWithOtherRemoteId(holder, anchor).forEach(sender::sendAgain));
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

    private boolean isCatalogueStale() {
        return ReplicaFreshness.isCatalogueStale(pools.replicaFreshness().cluster());
    }
}
