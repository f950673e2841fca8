package io.nexus.server.service.allocation;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.metrics.LatencyHistogram;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.MultiSegmentChange;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.events.RefusalQueue;
import io.nexus.server.service.events.RefusedRequest;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.lookup.PoolGroupLookups;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.lookup.SubscriberResolver;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.server.service.pool.SplitFence;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Allocates, offers, confirms, renews, releases and declines addresses for all transports.
 *
 * <p>The pool's segment decides who gets an address. This class turns a request into the command for it:
 *
 * <ol>
 *   <li>It validates the request message, so that no invalid value reaches a log.
 *   <li>It resolves the stored spelling of the subscriber id. Otherwise {@code 02ab.000d.ef01} and
 *       {@code 02:ab:00:0d:ef:01} would get two addresses.
 *   <li>It derives the <em>command id</em>, by which a segment recognizes a retry, from the request id and the caller's
 *       spelling. The stored spelling would not do, because a retry may resolve to another one.
 *   <li>For a pool, it submits one command. For a pool group, it delegates to {@link PoolGroupAllocator} or
 *       {@link PoolGroupCalls}.
 * </ol>
 *
 * <p>{@link #renewAll} and {@link #releaseAll} find their allocations by a linearizable read, because a lagging replica
 * could miss one. They <em>pin</em> that list: the meta group stores it, so that a retry leaves later allocations alone.
 *
 * <p>Thread-safe; never blocks. Futures fail with {@link ProblemException}, and complete on a router thread or an event
 * loop.
 */
public final class AllocationService {
    /** The metric label for every unknown pool id, so that callers cannot create unlimited label values. */
    private static final String UNKNOWN_POOL = "_unknown";

    /**
     * Rejections that mean the allocation no longer exists. REQUEST_ID_REUSED means that the first attempt of the
     * request acted on an earlier allocation.
     */
    private static final Set<Reason> ALLOCATION_GONE =
            Set.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED, Reason.REQUEST_ID_REUSED);

    private final TargetPins pins;
    private final PoolCommands commands;
    private final PoolGroupLookups lookups;
    private final SubscriberResolver subscriberResolver;
    private final PoolGroupAccess groupAccess;
    private final PoolGroupCalls groupCalls;
    private final BillingAllocations billing;
    private final DryRunService dryRuns;
    private final LineLeaseService lineLeases;
    private final ExhaustionExplainer exhaustion;
    private final ReclaimConflicts reclaimConflicts;
    private final RefusalQueue refusals = new RefusalQueue();
    private final Meters meters;
    private final LatencyHistogram duration;

    /**
     * Creates the service.
     *
     * @param silentLeasesByPool counts the leases that silent BNGs hold, by pool id; must not block
     */
    public AllocationService(
            PoolGroupReader groupReader,
            CommandRouter router,
            Lookups lookups,
            Meters meters,
            ToLongFunction<String> silentLeasesByPool) {
        this.pins = new TargetPins(router);
        this.commands = new PoolCommands(router);
        this.lookups = new PoolGroupLookups(lookups);
        this.subscriberResolver = new SubscriberResolver(lookups);
        this.groupAccess = new PoolGroupAccess(commands, router, groupReader);
        this.billing = new BillingAllocations(groupAccess);
        this.dryRuns = new DryRunService(groupAccess, subscriberResolver);
        this.meters = meters;
        this.duration = meters.histogram(MetricNames.ALLOCATION_DURATION);
        this.exhaustion = new ExhaustionExplainer(silentLeasesByPool);
        this.lineLeases = new LineLeaseService(groupAccess, lookups, exhaustion, meters, this::recordMetrics);
        this.groupCalls = new PoolGroupCalls(groupAccess, new GroupReleaseCheck(groupReader, lineLeases.statics()));
        this.reclaimConflicts = new ReclaimConflicts(groupReader, lineLeases::reportConflict);
    }

    public ReclaimConflicts reclaimConflicts() {
        return reclaimConflicts;
    }

    /** Returns the service for the leases of RADIUS logins. */
    public LineLeaseService lineLeases() {
        return lineLeases;
    }

    /** Returns the queue of refused allocations, which RADIUS logins use too. */
    public RefusalQueue refusals() {
        return refusals;
    }

    /** Returns the service that predicts the result of an allocate. */
    public DryRunService dryRuns() {
        return dryRuns;
    }

    /**
     * The result of an allocate or an offer.
     *
     * @param created false if the identity already held the address
     */
    public record Granted(AllocationView view, boolean created, Token token) {
        static Granted of(PoolCommands.Result result) {
            return new Granted(firstView(result), result.accepted().changed(), result.token());
        }

        private Granted requestedAs(String subscriber) {
            return new Granted(view.requestedAs(subscriber), created, token);
        }
    }

    /** The result of a confirm or a renewal. */
    public record Renewed(AllocationView view, Token token) {
        private Renewed requestedAs(String subscriber) {
            return new Renewed(view.requestedAs(subscriber), token);
        }
    }

    /**
     * The result of a release or a decline.
     *
     * @param token null unless exactly one command was applied, because a consistency token covers one segment
     */
    public record Released(
            List<AllocationView> views, @Nullable Token token) {
        private Released requestedAs(String subscriber) {
            return new Released(
                    views.stream().map(view -> view.requestedAs(subscriber)).toList(), token);
        }
    }

    public CompletableFuture<Granted> allocate(AllocateRequest request, CallContext context) {
        return allocate(request, false, context);
    }

    /** Allocates an address that expires unless it is confirmed. The request's TTL is the lifetime of the offer. */
    public CompletableFuture<Granted> offer(AllocateRequest request, CallContext context) {
        return allocate(request, true, context);
    }

    private CompletableFuture<Granted> allocate(AllocateRequest request, boolean isOffer, CallContext context) {
        long startNanos = System.nanoTime();
        return exhaustion
                .explain(
                        request.getPoolId(),
                        guarded(() -> allocate(AllocationSpec.of(request, isOffer, context.scope()), context)),
                        context)
                .thenApply(granted -> granted.requestedAs(request.getSubscriberId()))
                .whenComplete((granted, thrown) -> {
                    recordMetrics(request.getPoolId(), startNanos, granted, thrown, context);
                    if (thrown != null) {
                        refusals.add(RefusedRequest.of(request, Problems.of(thrown), context.scope()));
                    }
                });
    }

    private CompletableFuture<Granted> allocate(AllocationSpec spec, CallContext context) {
        context.scope().requireGateway(spec.attachment().gateway());
        context.scope().requireRealmOf(spec.holder().subscriber());
        if (!spec.acceptsAnyAddress()) {
            SplitFence.checkId(spec.poolId(), spec.idempotency(), context);
        }
        return subscriberResolver
                .forAllocation(spec.holder(), spec.poolId(), spec.ip(), context)
                .thenCompose(holder -> context.resolveGroup(spec.poolId()).thenCompose(group -> {
                    long commandId = commandId(spec, group.isPresent(), context);
                    return billing.allocate(
                            spec.withHolder(holder),
                            resolved -> group.isPresent()
                                    ? PoolGroupAllocator.allocate(
                                            groupAccess, group.get(), resolved, null, commandId, context)
                                    : allocateInPool(resolved, commandId, context),
                            context);
                }));
    }

    private CompletableFuture<Granted> allocateInPool(AllocationSpec spec, long commandId, CallContext context) {
        return commands.submit(
                        spec.poolId(), commandId, spec.idempotency(), pool -> spec.command(pool, context), context)
                .exceptionallyCompose(thrown -> PoolGroupAllocator.hasOnlySuspects(Problems.of(thrown))
                        ? commands.submit(
                                spec.poolId(),
                                commandId,
                                spec.idempotency(),
                                pool -> new LastResort(spec.command(pool, context)),
                                context)
                        : CompletableFuture.failedFuture(thrown))
                .thenApply(Granted::of);
    }

    /** A home segment keeps one set of receipts for all its pool groups, so their ids cover the group and identity. */
    private long commandId(AllocationSpec spec, boolean isPoolGroup, CallContext context) {
        String requestId = spec.idempotency().requestId();
        return isPoolGroup && spec.idempotency().hasReceipts()
                ? context.ids().ofAllocation(spec.kind(), spec.poolId(), spec.holder(), requestId)
                : context.ids().of(spec.kind(), spec.holder().subscriber(), requestId);
    }

    public CompletableFuture<Renewed> confirm(ConfirmRequest request, CallContext context) {
        return guarded(() -> renew(RenewalSpec.of(request, context.scope()), context));
    }

    public CompletableFuture<Renewed> renew(RenewRequest request, CallContext context) {
        return reclaimConflicts.observe(
                request, guarded(() -> renew(RenewalSpec.of(request, context.scope()), context)), context);
    }

    private CompletableFuture<Renewed> renew(RenewalSpec spec, CallContext context) {
        context.scope().requireGateway(spec.attachment().gateway());
        if (spec.inUse() != null) {
            context.scope().requireRealmOf(spec.identity().subscriber());
        }
        return subscriberResolver
                .forUpdate(spec.identity(), spec.poolId(), context)
                .thenCompose(holder -> billing.forRenewal(spec, holder, context)
                        .thenCompose(resolved -> renew(resolved, holder, context)))
                .thenApply(result -> new Renewed(firstView(result), result.token())
                        .requestedAs(spec.identity().subscriber()));
    }

    private CompletableFuture<PoolCommands.Result> renew(RenewalSpec spec, Identity holder, CallContext context) {
        String poolId = spec.poolId();
        Idempotency idempotency = spec.idempotency();
        long commandId = context.ids().ofAllocation(spec.kind(), poolId, spec.identity(), idempotency.requestId());
        return context.resolveGroup(poolId)
                .thenCompose(group -> group.isPresent() && spec.inUse() == null
                        ? groupCalls.renew(group.get(), holder, spec, commandId, context)
                        : spec.inUse() != null
                                ? new PoolGroupReclaim(groupAccess, holder, spec, spec.inUse(), context)
                                        .submit(group.orElse(null), commandId)
                                : commands.submitOnce(
                                        poolId,
                                        commandId,
                                        idempotency,
                                        pool -> spec.command(pool, holder, 0),
                                        context));
    }

    public CompletableFuture<Released> release(ReleaseRequest request, CallContext context) {
        return guarded(() -> {
            ReleaseSpec spec = ReleaseSpec.of(request, false, context);
            context.scope().requireGateway(spec.bng());
            String subscriber = spec.identity().subscriber();
            boolean namesOneLease = spec.generation() != 0
                    || spec.unusedSince() != 0
                    || !spec.bng().isEmpty()
                    || !spec.identity().equals(Identity.of(subscriber));
            if (namesOneLease) {
                return release(spec, context);
            }
            StaticRelease statics =
                    lineLeases().statics().release(subscriber, spec.poolId(), spec.ip(), spec.idempotency(), context);
            return withStatics(
                    pin(statics, spec, context).thenCompose(pinned -> release(spec, context)), statics, subscriber);
        });
    }

    private static CompletableFuture<?> pin(StaticRelease statics, ReleaseSpec spec, CallContext context) {
        GroupEntry group = context.resolver().localGroup(spec.poolId());
        if (group != null) {
            return statics.pinBefore(group.home(), () -> PoolGroupCalls.lookupId(spec, context));
        }
        PoolEntry pool = context.directory().byId(spec.poolId());
        return pool == null
                ? CompletableFuture.completedFuture(null)
                : statics.pinBefore(pool.segment(), () -> commandId(spec, context));
    }

    private static long commandId(ReleaseSpec spec, CallContext context) {
        return context.ids()
                .of(
                        spec.kind(),
                        spec.identity().subscriber(),
                        spec.idempotency().requestId());
    }

    /** Also releases the static addresses that have no lease. The response lists them if the subscriber had no allocation. */
    private CompletableFuture<Released> withStatics(
            CompletableFuture<Released> leases, StaticRelease statics, String subscriber) {
        return Futures.either(
                leases,
                released -> statics.end().thenApply(ended -> released),
                problem -> problem.reason() != Reason.NO_SUCH_ALLOCATION
                        ? leases
                        : statics.end().thenApply(ended -> {
                            Released released = released(ended, subscriber);
                            if (released.views().isEmpty()) {
                                throw problem.exception();
                            }
                            return released;
                        }));
    }

    public CompletableFuture<Released> decline(ReleaseRequest request, CallContext context) {
        return guarded(() -> {
            context.scope().requireGateway(request.getGatewayId());
            return release(ReleaseSpec.of(request, true, context), context);
        });
    }

    private CompletableFuture<Released> release(ReleaseSpec spec, CallContext context) {
        String poolId = spec.poolId();
        String subscriber = spec.identity().subscriber();
        Idempotency idempotency = spec.idempotency();
        long commandId = commandId(spec, context);
        Function<Identity, CompletableFuture<PoolCommands.Result>> release = holder -> context.resolveGroup(poolId)
                .thenCompose(group -> group.isPresent()
                        ? groupCalls.release(group.get(), holder, spec, commandId, context)
                        : commands.submit(
                                poolId, commandId, idempotency, pool -> spec.command(pool, holder, 0), context));
        return subscriberResolver
                .release(spec.identity(), poolId, release, context)
                .thenApply(result -> new Released(allViews(result), result.token()).requestedAs(subscriber));
    }

    /**
     * Renews all allocations of a subscriber, under any DUID, as found by a linearizable read. Fails with
     * NO_SUCH_ALLOCATION if there are none.
     *
     * @param poolId limits the call to one pool or pool group; null for all pools
     * @return the renewed allocations, IPv4 before IPv6 and newest first
     */
    public CompletableFuture<List<Renewed>> renewAll(
            String subscriber, @Nullable String poolId, long ttlSeconds, Idempotency idempotency, CallContext context) {
        return guarded(() -> {
            long ttl = RequestValidator.ttl(ttlSeconds, null);
            return findTargets(
                            "renew all",
                            subscriber,
                            poolId,
                            all -> withoutGroupOffers(all, poolId, context),
                            /* statics= */ null,
                            idempotency,
                            context)
                    .thenCompose(allocations -> submitForEach(
                            allocations,
                            allocation -> commands.submitOnce(
                                    allocation.poolId(),
                                    context.ids()
                                            .ofAllocation(
                                                    "renew all",
                                                    allocation.poolId(),
                                                    allocation.holder(),
                                                    idempotency.requestId()),
                                    idempotency,
                                    pool -> new Command.Renew(
                                            allocation.instance(), allocation.holder(), ttl, 0, Attachment.NONE),
                                    context)))
                    .thenApply(all -> all.stream()
                            .map(result -> new Renewed(firstView(result), result.token()).requestedAs(subscriber))
                            .toList());
        });
    }

    /**
     * Releases all allocations of a subscriber, under any DUID, as found by a linearizable read. Fails with
     * NO_SUCH_ALLOCATION if there are none, and with OUTCOME_UNKNOWN if only some were released.
     *
     * @param poolId limits the call to one pool or pool group; null for all pools
     */
    public CompletableFuture<Released> releaseAll(
            String subscriber, @Nullable String poolId, Idempotency idempotency, CallContext context) {
        StaticRelease statics = lineLeases().statics().release(subscriber, poolId, "", idempotency, context);
        CompletableFuture<Released> leases =
                guarded(() -> findTargets("release all", subscriber, poolId, all -> all, statics, idempotency, context)
                        .thenCompose(allocations -> MultiSegmentChange.all(allocations.stream()
                                .map(allocation -> emptyIfGone(commands.submit(
                                        allocation.poolId(),
                                        context.ids()
                                                .ofAllocation(
                                                        "release all",
                                                        allocation.poolId(),
                                                        allocation.holder(),
                                                        idempotency.requestId()),
                                        idempotency,
                                        pool -> ReleaseSpec.commandFor(allocation, context),
                                        context)))
                                .toList()))
                        .thenApply(all -> released(all, subscriber)));
        return withStatics(leases, statics, subscriber);
    }

    private Released released(List<PoolCommands.Result> all, String subscriber) {
        return new Released(
                        all.stream()
                                .flatMap(result -> allViews(result).stream())
                                .toList(),
                        all.size() == 1 ? all.get(0).token() : null)
                .requestedAs(subscriber);
    }

    /**
     * Leaves out offers in the pools of a pool group, unless the request names the pool itself. Such an offer may not
     * be the subscriber's binding, so it must not be renewed.
     *
     * @param poolId the id in the request; null for all pools
     */
    private List<Allocation> withoutGroupOffers(
            List<Allocation> allocations, @Nullable String poolId, CallContext context) {
        boolean isOnePool = poolId != null && context.resolver().localGroup(poolId) == null;
        return allocations.stream()
                .filter(allocation -> isOnePool
                        || !allocation.stage().isOffer()
                        || !context.resolver().isInAnyGroup(allocation.poolId()))
                .toList();
    }

    /** Finds the allocations for a bulk call. A retry gets only those that its first attempt selected. */
    private CompletableFuture<List<Allocation>> findTargets(
            String kind,
            String subscriber,
            @Nullable String poolId,
            UnaryOperator<List<Allocation>> select,
            @Nullable StaticRelease statics,
            Idempotency idempotency,
            CallContext context) {
        context.scope().requireGateway(""); // A bulk call reaches the leases of every BNG.
        String id = RequestValidator.subscriber(subscriber);
        String pool = poolId == null ? null : RequestValidator.pool("pool_id", poolId);
        long pinId = context.ids().of(kind + " in " + (pool == null ? "" : pool), id, idempotency.requestId());
        return lookups.bySubscriber(id, pool, ReadConsistency.LINEARIZABLE, context)
                .thenCompose(answer -> {
                    List<Allocation> selected = select.apply(answer.allocations());
                    Function<Map<Long, Integer>, CompletableFuture<List<Long>>> pin =
                            found -> pins.pinBulk(pinId, idempotency, selected, found, context);
                    return (statics == null ? pin.apply(Map.of()) : statics.pinWith(pinId, pin)).thenApply(keys -> {
                        Set<Long> first = new HashSet<>(keys);
                        List<Allocation> pinned = selected.stream()
                                .filter(allocation -> first.contains(TargetPins.key(allocation)))
                                .toList();
                        if (answer.allocations().isEmpty() || (pinned.isEmpty() && !selected.isEmpty())) {
                            throw Problem.of(
                                            Reason.NO_SUCH_ALLOCATION,
                                            "Subscriber %s holds no allocation%s.",
                                            id,
                                            selected.isEmpty() ? "" : " that the first attempt found")
                                    .exception();
                        }
                        return pinned;
                    });
                });
    }

    private static CompletableFuture<List<PoolCommands.Result>> submitForEach(
            List<Allocation> allocations, Function<Allocation, CompletableFuture<PoolCommands.Result>> command) {
        CompletableFuture<List<PoolCommands.Result>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (Allocation allocation : allocations) {
            all = all.thenCombine(emptyIfGone(command.apply(allocation)), (list, result) -> {
                result.ifPresent(list::add);
                return list;
            });
        }
        return all;
    }

    /** Maps the failure to an empty result if another request has released the allocation since the lookup. */
    private static CompletableFuture<Optional<PoolCommands.Result>> emptyIfGone(
            CompletableFuture<PoolCommands.Result> part) {
        return part.thenApply(Optional::of).exceptionally(thrown -> {
            Problem problem = Problems.of(thrown);
            if (!ALLOCATION_GONE.contains(problem.reason())) {
                throw problem.exception();
            }
            return Optional.empty();
        });
    }

    private void recordMetrics(
            String poolId,
            long startNanos,
            @Nullable Granted granted,
            @Nullable Throwable thrown,
            CallContext context) {
        String result;
        String pool = poolId;
        if (granted != null) {
            result = granted.created() ? "created" : "existing";
        } else {
            result = Problems.of(Objects.requireNonNull(thrown)).reason().name();
            pool = context.resolver().isKnownPool(poolId) || context.resolver().localGroup(poolId) != null
                    ? poolId
                    : UNKNOWN_POOL;
        }
        meters.counter(MetricNames.ALLOCATIONS, "pool", pool, "result", result).inc();
        long nanos = System.nanoTime() - startNanos;
        meters.timer(MetricNames.ALLOCATION_LATENCY, "pool", pool).update(nanos, TimeUnit.NANOSECONDS);
        meters.allocateLatency().record(nanos);
        duration.record(nanos);
    }

    private static AllocationView firstView(PoolCommands.Result result) {
        return new AllocationView(result.accepted().allocations().get(0), result.pool());
    }

    private static List<AllocationView> allViews(PoolCommands.Result result) {
        return result.accepted().allocations().stream()
                .map(allocation -> new AllocationView(allocation, result.pool()))
                .toList();
    }
}
