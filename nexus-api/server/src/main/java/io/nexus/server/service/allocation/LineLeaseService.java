package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.SessionRuleLog;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.read.ConsistencyWaiter;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.server.service.read.StoredUnits;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.LineKeys;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the {@link SessionCommand}s of the RADIUS services, and reads the local rows that show which pools to
 * propose them to. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class LineLeaseService {
    private static final Logger LOG = LoggerFactory.getLogger(LineLeaseService.class);
    /** The failure of a login whose line has a lease that this node's replica does not show yet. */
    public static final Problem REPLICA_BEHIND = Problem.retry(
            Reason.OVERLOADED,
            Duration.ofMillis(100),
            "This node has not caught up with the subscriber's leases. Try again.");

    private final PoolGroupAccess access;
    private final ExhaustionExplainer exhaustion;
    private final Meters meters;
    private final StaticAddressService statics;
    private final RuleListener ruleLog;
    private final AllocationMeter allocationMeter;
    private volatile TakeoverListener takeoverListener = (lease, session, context) -> {};

    /** Learns of each running session whose static address a newer login claims. Must not block. */
    public interface TakeoverListener {
        void replaced(StoredUnit lease, AccountingSession session, CallContext context);
    }

    /** Counts and times one allocation. */
    interface AllocationMeter {
        void measure(
                String poolId,
                long startNanos,
                @Nullable Granted granted,
                @Nullable Throwable thrown,
                CallContext context);
    }

    LineLeaseService(
            PoolGroupAccess access,
            ConsistencyWaiter replicas,
            ExhaustionExplainer exhaustion,
            Meters meters,
            AllocationMeter allocationMeter) {
        this.access = access;
        this.exhaustion = exhaustion;
        this.meters = meters;
        this.statics = new StaticAddressService(access, replicas);
        this.ruleLog = new SessionRuleLog(meters);
        this.allocationMeter = allocationMeter;
    }

    /**
     * A request for one lease of a login.
     *
     * @param poolId the id of a pool or a pool group
     * @param ip the requested address; empty for any
     * @param firstPoolId the pool of the group that has a suspect address of the login's line, or null
     */
    public record Request(
            String poolId,
            String ip,
            String mac,
            Attachment attachment,
            LoginAttempt attempt,
            @Nullable String firstPoolId) {}

    /** True until the upgrade of a cluster below {@link FeatureLevel#LOWEST_SERVED} is finalized. The router refuses every command then. */
    public boolean awaitsFinalization() {
        return access.router().featureLevel() < FeatureLevel.LOWEST_SERVED;
    }

    /** True if a renewal may have another NAS-Port than its session. A cluster below feature level 6 keeps the released rule. */
    public boolean renewsWithNewNasPort() {
        return access.router().featureLevel() >= FeatureLevel.LEVEL_6;
    }

    /** True if a report may carry its counters to the leases. */
    public boolean storesCounters() {
        return access.router().featureLevel() >= FeatureLevel.LEVEL_6;
    }

    /** See {@link CommandRouter#clusterTag}. */
    public int clusterTag() {
        return access.router().clusterTag();
    }

    /** True if the cluster accepts the commands that record the failure of a BNG. */
    public boolean detectsFailovers() {
        return access.router().featureLevel() >= FeatureLevel.LEVEL_6;
    }

    /** A number that no other call returns, on any node. */
    public long uniqueNumber(CallContext context) {
        return CommandIds.after(context.ids().next());
    }

    /** Reads the subscriber's allocations and held addresses from the local replicas. The keys select among those of a crowded name. */
    public CompletableFuture<StoredUnits> unitsOf(String subscriber, LineKeys keys, CallContext context) {
        return Futures.guarded(() -> access.reader().unitsOf(subscriber, keys, context));
    }

    /** Reads one unit of a pool from the local replica. */
    public CompletableFuture<Optional<StoredUnit>> unit(PoolEntry pool, long unit) {
        return Futures.guarded(() -> access.reader().unit(pool, unit));
    }

    /** True if this node knows a pool or a pool group of that id. */
    public boolean isKnown(String id, CallContext context) {
        return context.resolver().localGroup(id) != null || context.directory().byId(id) != null;
    }

    /** True if the pool's leader would give the subscriber a reserved address. Fails if the leader cannot say. */
    public CompletableFuture<Boolean> hasReservation(String subscriber, String poolId, CallContext context) {
        // A restored pool refuses a request without a BNG until an operator resumes it, but a login always has one.
        Attachment anyBng = new Attachment("any", "");
        Function<PoolEntry, Command> dryRun = pool -> new Command.DryRun(
                new Command.Allocate(pool.instance(), Identity.of(subscriber), new byte[0], null, null, 0, anyBng));
        return Futures.either(
                access.commands().submit(poolId, context.ids().next(), dryRun, context),
                result -> CompletableFuture.completedFuture(result.rawOutcome() instanceof Outcome.Predicted predicted
                        && predicted.prospect() == Prospect.RESERVED),
                problem -> StatusTable.isFinal(problem.reason())
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /** Allocates under the first of the identities that the leader accepts for the login's line. */
    public CompletableFuture<Granted> login(Request request, List<Identity> identities, CallContext context) {
        long startNanos = System.nanoTime();
        return Futures.guarded(() -> context.resolveGroup(request.poolId)
                        .thenCompose(group -> exhaustion.explain(
                                request.poolId, login(request, group, identities.iterator(), context), context)))
                .whenComplete((granted, thrown) ->
                        allocationMeter.measure(request.poolId, startNanos, granted, thrown, context));
    }

    private CompletableFuture<Granted> login(
            Request request, Optional<GroupEntry> group, Iterator<Identity> identities, CallContext context) {
        Identity holder = identities.next();
        AllocationSpec spec = new AllocationSpec(
                holder,
                request.poolId,
                RequestValidator.mac(request.mac),
                request.ip,
                null,
                request.attempt.leaseSeconds(),
                false,
                request.attachment,
                0,
                Idempotency.NONE,
                request.attempt,
                false,
                false,
                null);
        long commandId = context.ids().next();
        CompletableFuture<Granted> granted = group.isPresent()
                ? PoolGroupAllocator.allocate(access, group.get(), spec, request.firstPoolId, commandId, context)
                : access.commands()
                        .submit(request.poolId, commandId, pool -> spec.command(pool, context), context)
                        .thenApply(Granted::of);
        return Futures.either(granted, CompletableFuture::completedFuture, problem -> {
            if (problem.reason() != Reason.VERSION_MISMATCH) {
                throw problem.exception();
            }
            if (!identities.hasNext()) {
                throw REPLICA_BEHIND.exception();
            }
            return login(request, group, identities, context);
        });
    }

    /** Returns the command's outcome, or nothing if the pool has been deleted. */
    public CompletableFuture<Optional<Outcome>> submit(
            String poolId, Function<PoolEntry, Command> command, CallContext context) {
        return Futures.either(
                Futures.guarded(
                        () -> access.commands().submit(poolId, context.ids().next(), command, context)),
                result -> CompletableFuture.completedFuture(Optional.of(result.rawOutcome())),
                problem -> problem.reason() == Reason.NO_SUCH_POOL || problem.reason() == Reason.POOL_SEALED
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /**
     * Returns the first time that was given for this key in the last ten minutes. A quiet Raft group keeps its last receipts
     * for ever, so each period of ten minutes has its own key.
     */
    public CompletableFuture<Long> firstSeen(int segment, long key, long millis, long nowMillis, CallContext context) {
        long periodKey = key + nowMillis / DedupCommand.WINDOW_MILLIS_MAX;
        return remember(segment, periodKey - 1, new Command.Tick(), context).thenCompose(earlier -> {
            // The meta group's time may be that of the earlier period, and must not outlast it here.
            boolean isEarlier = millis / DedupCommand.WINDOW_MILLIS_MAX < nowMillis / DedupCommand.WINDOW_MILLIS_MAX;
            return nowMillis - earlier < DedupCommand.WINDOW_MILLIS_MAX
                    ? CompletableFuture.completedFuture(earlier)
                    : remember(
                                    segment,
                                    isEarlier ? periodKey - 1 : periodKey,
                                    new DedupCommand.Pin(List.of(millis)),
                                    context)
                            .thenApply(stored -> nowMillis - stored < DedupCommand.WINDOW_MILLIS_MAX ? stored : millis);
        });
    }

    /** Returns the value of the first Pin under this key. A Tick only reads it, and gives 0 if there is none. */
    public CompletableFuture<Long> remember(int segment, long key, Command pinOrTick, CallContext context) {
        Command command = new DedupCommand.Once(pinOrTick, 0);
        // The key derives from the packet, so a limited caller could otherwise forge another tenant's.
        long commandId = context.scope().isUnlimited() ? key : context.ids().of("remember", "", Long.toString(key));
        return Futures.guarded(() -> access.router().submit(segment, commandId, command, context))
                .thenApply(result -> Outcomes.accepted(result) instanceof Outcome.Pinned pinned
                        ? pinned.targets().get(0)
                        : 0L);
    }

    /** Counts the conflict and logs both sessions. */
    public void reportConflict(String poolId, AddressConflict conflict) {
        meters.counter(MetricNames.ADDRESS_CONFLICTS, "pool", poolId).inc();
        LOG.atWarn()
                .addKeyValue("pool", poolId)
                .addKeyValue("address", conflict.address())
                .addKeyValue("holder", conflict.holder().subscriber())
                .addKeyValue("holder_bng", conflict.holder().bng())
                .addKeyValue("holder_session", conflict.holder().sessionId())
                .addKeyValue("reporter", conflict.reporter().subscriber())
                .addKeyValue("reporter_bng", conflict.reporter().bng())
                .addKeyValue("reporter_session", conflict.reporter().sessionId())
                .log("Address conflict: BNGs send accounting for two sessions on one address");
    }

    public StaticAddressService statics() {
        return statics;
    }

    public RuleListener ruleLog() {
        return ruleLog;
    }

    public void onTakeover(TakeoverListener listener) {
        takeoverListener = listener;
    }

    public TakeoverListener takeoverListener() {
        return takeoverListener;
    }
}
