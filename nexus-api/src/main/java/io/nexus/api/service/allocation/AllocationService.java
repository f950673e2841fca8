package io.nexus.api.service.allocation;

import static io.nexus.api.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.error.Problems;
import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.MultiSegmentChange;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.api.service.TargetPins;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.lookup.PoolGroupLookups;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.lookup.SubscriberResolver;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Allocate, offer and confirm, renew, release and decline. Thread-safe, never blocks; futures fail with {@link ProblemException} and complete on a
 * thread of the router or an event loop. Deadlines are of {@link System#nanoTime}. {@link Idempotency#of} explains
 * {@code retryAgeMillis}.
 */
public final class AllocationService {
    /** Stands for all pools that this node does not know: ids that callers make up must not fill the labels. */
    private static final String UNKNOWN_POOL = "_unknown";

    private static final ReadConsistency OWNERS = new ReadConsistency(null, 0, true);

    /** The last one: the first attempt of this request was about an earlier allocation. */
    private static final Set<Reason> GONE =
            Set.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED, Reason.REQUEST_ID_REUSED);

    private final CommandRouter router;
    private final TargetPins pins;
    private final PoolResolver poolResolver;
    private final PoolCommands commands;
    private final CommandIds ids;
    private final PoolGroupLookups lookups;
    private final SubscriberResolver resolver;

    private final PoolGroupCalls groupCalls;
    private final DryRunService outlooks;
    private final LineLeaseService lineLeases;
    private final Meters meters;

    public AllocationService(Ports ports) {
        this.router = ports.router;
        this.pins = new TargetPins(router);
        this.poolResolver = ports.poolResolver;

        this.ids = ports.ids;
        this.commands = new PoolCommands(poolResolver, ports.router, ids);
        this.lookups = new PoolGroupLookups(ports.lookups, poolResolver);
        this.resolver = new SubscriberResolver(ports.lookups, poolResolver);
        PoolGroupAccess groupPorts = new PoolGroupAccess(poolResolver, commands, ports.router, ids, ports.groupReader);
        this.groupCalls = new PoolGroupCalls(groupPorts);
        this.outlooks = new DryRunService(groupPorts, resolver);
        this.meters = ports.meters;
        this.lineLeases = new LineLeaseService(groupPorts, groupCalls, meters, this::measure);
    }

    /** The leases of RADIUS logins. */
    public LineLeaseService lineLeases() {
        return lineLeases;
    }

    /** What an allocate would be answered. */
    public DryRunService outlooks() {
        return outlooks;
    }

    /** What the service is built on. */
    public record Ports(
            PoolResolver poolResolver,

            PoolGroupReader groupReader,
            CommandRouter router,
            CommandIds ids,
            Lookups lookups,
            Meters meters) {}

    /**
     * What an allocate gave.
     *
     * @param created false: the identity held it already
     */
    public record Granted(AllocationView holding, boolean created, Token token) {
        private Granted requestedAs(String subscriber) {
            return new Granted(holding.requestedAs(subscriber), created, token);
        }
    }

    public record Renewed(AllocationView holding, Token token) {
        private Renewed requestedAs(String subscriber) {
            return new Renewed(holding.requestedAs(subscriber), token);
        }
    }

    /**
     * What a release freed.
     *
     * @param token null if the allocations were of several segments: a token is of one
     */
    public record Released(
            List<AllocationView> holdings, @Nullable Token token) {
        private Released requestedAs(String subscriber) {
            return new Released(
                    holdings.stream()
                            .map(holding -> holding.requestedAs(subscriber))
                            .toList(),
                    token);
        }
    }

    public CompletableFuture<Granted> allocate(Requests.Allocate request, long deadlineNanos) {
        return allocate(request, 0, deadlineNanos);
    }

    public CompletableFuture<Granted> allocate(Requests.Allocate request, long retryAgeMillis, long deadlineNanos) {
        long ttl = request.ttlSeconds();
        return give(request, false, () -> RequestValidator.ttl(ttl, request.type()), retryAgeMillis, deadlineNanos);
    }

    /** Gives something that ends by itself unless it is confirmed; the request's time is that of the offer. */
    public CompletableFuture<Granted> offer(Requests.Allocate request, long deadlineNanos) {
        return offer(request, 0, deadlineNanos);
    }

    public CompletableFuture<Granted> offer(Requests.Allocate request, long retryAgeMillis, long deadlineNanos) {
        long ttl = request.ttlSeconds();
        return give(request, true, () -> RequestValidator.offerTtl(ttl, request.type()), retryAgeMillis, deadlineNanos);
    }

    private CompletableFuture<Granted> give(
            Requests.Allocate request,
            boolean isOffer,
            LongSupplier checkedTtl,
            long retryAgeMillis,
            long deadlineNanos) {
        long startNanos = System.nanoTime();
        return guarded(() -> {
                    Identity given = identity(request.subscriber(), request.duid(), request.iaid());
                    String poolId = RequestValidator.pool("pool_id", request.poolId());
                    byte[] mac = RequestValidator.mac(request.mac());
                    long ttl = checkedTtl.getAsLong();
                    Attachment attachment = RequestValidator.attachment(request.gateway(), request.circuit());
                    int length = RequestValidator.length(request.prefixLength());
                    Idempotency idempotency = Idempotency.of(request.requestId(), retryAgeMillis);
                    String kind = isOffer ? "offer" : "allocate";
                    return resolver.forAllocation(given, poolId, request.ip(), deadlineNanos)
                            .thenCompose(owner -> poolResolver
                                    .resolveGroup(poolId, deadlineNanos)
                                    .thenCompose(group -> {
                                        // A home's receipts are not tied to a group, so the id must tell groups and
                                        // identities apart.
                                        long commandId = group.isPresent() && idempotency.hasReceipts(router)
                                                ? ids.ofHolding(kind, poolId, given, idempotency.requestId())
                                                : ids.of(kind, given.subscriber(), idempotency.requestId());
                                        AllocationSpec wish = new AllocationSpec(
                                                owner,
                                                mac,
                                                request.ip(),
                                                request.type(),
                                                ttl,
                                                isOffer,
                                                attachment,
                                                length,
                                                commandId,
                                                idempotency,
                                                null);
                                        return group.isPresent()
                                                ? groupCalls.give(group.get(), wish, deadlineNanos)
                                                : give(poolId, wish, deadlineNanos);
                                    }));
                })
                .thenApply(granted -> granted.requestedAs(request.subscriber()))
                .whenComplete((granted, thrown) -> measure(request.poolId(), startNanos, granted, thrown));
    }

    private CompletableFuture<Granted> give(String poolId, AllocationSpec wish, long deadlineNanos) {
        return commands.submit(poolId, wish.commandId(), wish.idempotency(), wish::command, deadlineNanos)
                .thenApply(done -> new Granted(one(done), done.outcome().changed(), done.token()));
    }

    public CompletableFuture<Renewed> confirm(Requests.Confirm request, long deadlineNanos) {
        return confirm(request, 0, deadlineNanos);
    }

    public CompletableFuture<Renewed> confirm(Requests.Confirm request, long retryAgeMillis, long deadlineNanos) {
        return guarded(() -> {
            Identity given = identity(request.subscriber(), request.duid(), request.iaid());
            String poolId = RequestValidator.pool("pool_id", request.poolId());
            long ttl = RequestValidator.ttl(request.ttlSeconds(), request.type());
            Attachment attachment = RequestValidator.attachment(request.gateway(), request.circuit());
            Idempotency idempotency = Idempotency.of(request.requestId(), retryAgeMillis);
            long commandId = ids.ofHolding("confirm", poolId, given, idempotency.requestId());
            return update(
                    given,
                    poolId,
                    deadlineNanos,
                    (owner, group) -> group.isPresent()
                            ? groupCalls.confirm(
                                    group.get(), owner, request, renewalIds(idempotency, commandId), deadlineNanos)
                            : renewed(
                                    poolId,
                                    commandId,
                                    idempotency,
                                    pool -> new Command.Confirm(
                                            pool.instance(),
                                            owner,
                                            RequestValidator.requested(request.ip(), pool.spec()),
                                            request.type(),
                                            ttl,
                                            attachment),
                                    deadlineNanos));
        });
    }

    public CompletableFuture<Renewed> renew(Requests.Renew request, long deadlineNanos) {
        return renew(request, 0, deadlineNanos);
    }

    public CompletableFuture<Renewed> renew(Requests.Renew request, long retryAgeMillis, long deadlineNanos) {
        return guarded(() -> {
            Identity given = identity(request.subscriber(), request.duid(), request.iaid());
            String poolId = RequestValidator.pool("pool_id", request.poolId());
            long ttl = RequestValidator.ttl(request.ttlSeconds(), null);
            int generation = RequestValidator.generation(request.generation());
            Attachment attachment = RequestValidator.attachment(request.gateway(), request.circuit());
            Idempotency idempotency = Idempotency.of(request.requestId(), retryAgeMillis);
            long commandId = ids.ofHolding("renew", poolId, given, idempotency.requestId());
            return update(
                    given,
                    poolId,
                    deadlineNanos,
                    (owner, group) -> group.isPresent()
                            ? groupCalls.renew(
                                    group.get(), owner, request, renewalIds(idempotency, commandId), deadlineNanos)
                            : renewed(
                                    poolId,
                                    commandId,
                                    idempotency,
                                    pool -> new Command.Renew(pool.instance(), owner, ttl, generation, attachment),
                                    deadlineNanos));
        });
    }

    /** Command ids derive from the caller's spelling of the identity, because a retry may resolve to another one. */
    private Identity identity(String subscriber, String duid, int iaid) {
        return RequestValidator.identity(subscriber, duid, iaid, router.featureLevel());
    }

    /** Runs a confirm or a renewal with the stored identity and, if the id names one, the pool group. */
    private CompletableFuture<Renewed> update(
            Identity given,
            String poolId,
            long deadlineNanos,
            BiFunction<Identity, Optional<GroupEntry>, CompletableFuture<Renewed>> write) {
        return resolver.forUpdate(given, poolId, deadlineNanos)
                .thenCompose(owner -> poolResolver
                        .resolveGroup(poolId, deadlineNanos)
                        .thenCompose(group -> write.apply(owner, group)))
                .thenApply(renewed -> renewed.requestedAs(given.subscriber()));
    }

    private static PoolGroupCalls.Ids renewalIds(Idempotency idempotency, long commandId) {
        return new PoolGroupCalls.Ids(idempotency, commandId, CommandIds.after(commandId), false);
    }

    private CompletableFuture<Renewed> renewed(
            String poolId,
            long commandId,
            Idempotency idempotency,
            Function<PoolEntry, Command> command,
            long deadlineNanos) {
        return commands.submitOnce(poolId, commandId, idempotency, command, deadlineNanos)
                .thenApply(done -> new Renewed(one(done), done.token()));
    }

    public CompletableFuture<Released> release(Requests.Release request, long deadlineNanos) {
        return release(request, 0, deadlineNanos);
    }

    public CompletableFuture<Released> release(Requests.Release request, long retryAgeMillis, long deadlineNanos) {
        return end(request, false, retryAgeMillis, deadlineNanos);
    }

    public CompletableFuture<Released> decline(Requests.Release request, long deadlineNanos) {
        return decline(request, 0, deadlineNanos);
    }

    public CompletableFuture<Released> decline(Requests.Release request, long retryAgeMillis, long deadlineNanos) {
        return end(request, true, retryAgeMillis, deadlineNanos);
    }

    private CompletableFuture<Released> end(
            Requests.Release request, boolean isDecline, long retryAgeMillis, long deadlineNanos) {
        return guarded(() -> {
            Identity given = identity(request.subscriber(), request.duid(), request.iaid());
            String poolId = RequestValidator.pool("pool_id", request.poolId());
            int generation = RequestValidator.generation(request.generation());
            String gateway = RequestValidator.gateway(request.gateway());
            Idempotency idempotency = Idempotency.of(request.requestId(), retryAgeMillis);
            String requestId = idempotency.requestId();
            String kind = isDecline ? "decline" : "release";
            long commandId = ids.of(kind, given.subscriber(), requestId);

            Function<Identity, CompletableFuture<Released>> release = owner -> poolResolver
                    .resolveGroup(poolId, deadlineNanos)
                    .thenCompose(group -> group.isPresent()
                            ? groupCalls.end(
                                    group.get(),
                                    owner,
                                    request,
                                    isDecline,
                                    new PoolGroupCalls.Ids(
                                            idempotency,
                                            commandId,
                                            ids.of("seat to " + kind, given.subscriber(), requestId),
                                            true),
                                    deadlineNanos)
                            : commands.submit(
                                            poolId,
                                            commandId,
                                            idempotency,
                                            pool -> ending(pool, owner, request.ip(), generation, gateway, isDecline),
                                            deadlineNanos)
                                    .thenApply(done -> new Released(all(done), done.token())));
            return resolver.release(given, poolId, release, deadlineNanos)
                    .thenApply(released -> released.requestedAs(given.subscriber()));
        });
    }

    private static Command ending(
            PoolEntry pool, Identity owner, String ip, int generation, String gateway, boolean isDecline) {
        Prefix prefix = RequestValidator.requested(ip, pool.spec());
        return isDecline
                ? new Command.Decline(pool.instance(), owner, prefix, generation, gateway)
                : new Command.Release(pool.instance(), owner, prefix, generation, gateway);
    }

    /**
     * Renews everything that the subscriber holds, under whatever DUID, by the word of the owners. NO_SUCH_ALLOCATION if
     * that is nothing.
     *
     * @param poolId only in this pool; null: in all
     * @return IPv4 before IPv6, newest first
     */
    public CompletableFuture<List<Renewed>> renewAll(
            String subscriber, @Nullable String poolId, long ttlSeconds, long deadlineNanos) {
        return renewAll(subscriber, poolId, ttlSeconds, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<List<Renewed>> renewAll(
            String subscriber, @Nullable String poolId, long ttlSeconds, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> {
            long ttl = RequestValidator.ttl(ttlSeconds, null);
            return held("renew all", subscriber, poolId, all -> confirmed(all, poolId), idempotency, deadlineNanos)
                    .thenCompose(allocations -> each(
                            allocations,
                            held -> commands.submitOnce(
                                    held.poolId(),
                                    ids.ofHolding("renew all", held.poolId(), held.owner(), idempotency.requestId()),
                                    idempotency,
                                    pool -> new Command.Renew(held.instance(), held.owner(), ttl),
                                    deadlineNanos)))
                    .thenApply(all -> all.stream()
                            .map(done -> new Renewed(one(done), done.token()).requestedAs(subscriber))
                            .toList());
        });
    }

    /**
     * Releases everything that the subscriber holds, under whatever DUID, by the word of the owners. NO_SUCH_ALLOCATION
     * if that is nothing; OUTCOME_UNKNOWN once a part is released and another is not.
     *
     * @param poolId only in this pool; null: in all
     */
    public CompletableFuture<Released> releaseAll(String subscriber, @Nullable String poolId, long deadlineNanos) {
        return releaseAll(subscriber, poolId, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Released> releaseAll(
            String subscriber, @Nullable String poolId, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> held("release all", subscriber, poolId, all -> all, idempotency, deadlineNanos)
                .thenCompose(allocations -> MultiSegmentChange.all(allocations.stream()
                        .map(held -> orGone(commands.submit(
                                held.poolId(),
                                ids.ofHolding("release all", held.poolId(), held.owner(), idempotency.requestId()),
                                idempotency,
                                pool -> release(held),
                                deadlineNanos)))
                        .toList()))
                .thenApply(all -> new Released(
                                all.stream().flatMap(done -> all(done).stream()).toList(),
                                all.size() == 1 ? all.get(0).token() : null)
                        .requestedAs(subscriber)));
    }

    private static Command release(Allocation held) {
        return new Command.Release(held.instance(), held.owner(), held.prefix(), held.causalLength());
    }

    /**
     * Of a group what is only offered may not be what its owner sits on.
     *
     * @param poolId that was asked for; null: none
     */
    private List<Allocation> confirmed(List<Allocation> allocations, @Nullable String poolId) {
        boolean isOnePool = poolId != null && poolResolver.localGroup(poolId) == null;
        return allocations.stream()
                .filter(allocation ->
                        isOnePool || !allocation.stage().isOffer() || !poolResolver.isInAnyGroup(allocation.poolId()))
                .toList();
    }

    /** A retry gets only those allocations that its first attempt selected. */
    private CompletableFuture<List<Allocation>> held(
            String kind,
            String subscriber,
            @Nullable String poolId,
            UnaryOperator<List<Allocation>> select,
            Idempotency idempotency,
            long deadlineNanos) {
        String id = RequestValidator.subscriber(subscriber);
        String pool = poolId == null ? null : RequestValidator.pool("pool_id", poolId);
        long pinId = ids.of(kind + " in " + (pool == null ? "" : pool), id, idempotency.requestId());
        return lookups.bySubscriber(id, pool, OWNERS, deadlineNanos).thenCompose(answer -> {
            List<Allocation> selected = select.apply(answer.allocations());
            return pins.retain(META_SEGMENT, pinId, idempotency, selected, TargetPins::key, deadlineNanos)
                    .thenApply(pinned -> {
                        if (answer.allocations().isEmpty() || (pinned.isEmpty() && !selected.isEmpty())) {
                            throw Problem.of(
                                            Reason.NO_SUCH_ALLOCATION,
                                            "subscriber %s holds nothing%s",
                                            id,
                                            selected.isEmpty() ? "" : " that the first attempt found")
                                    .exception();
                        }
                        return pinned;
                    });
        });
    }

    private static CompletableFuture<List<PoolCommands.Done>> each(
            List<Allocation> allocations, Function<Allocation, CompletableFuture<PoolCommands.Done>> command) {
        CompletableFuture<List<PoolCommands.Done>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (Allocation allocation : allocations) {
            all = all.thenCombine(orGone(command.apply(allocation)), (list, done) -> {
                done.ifPresent(list::add);
                return list;
            });
        }
        return all;
    }

    /** Empty if it was released, or released and allocated again, by somebody else in the meantime. */
    private static CompletableFuture<Optional<PoolCommands.Done>> orGone(CompletableFuture<PoolCommands.Done> part) {
        return part.thenApply(Optional::of).exceptionally(thrown -> {
            Problem problem = Problems.of(thrown);
            if (!GONE.contains(problem.reason())) {
                throw problem.exception();
            }
            return Optional.empty();
        });
    }

    private void measure(String poolId, long startNanos, @Nullable Granted granted, @Nullable Throwable thrown) {
        String result;
        String pool = poolId;
        if (granted != null) {
            result = granted.created() ? "created" : "existing";
        } else {
            result = Problems.of(Objects.requireNonNull(thrown)).reason().name();
            pool = poolResolver.isKnownPool(poolId) || poolResolver.localGroup(poolId) != null ? poolId : UNKNOWN_POOL;
        }
        meters.counter(MetricNames.ALLOCATIONS, "pool", pool, "result", result).inc();
        long nanos = System.nanoTime() - startNanos;
        meters.timer(MetricNames.ALLOCATION_LATENCY, "pool", pool).update(nanos, TimeUnit.NANOSECONDS);
        meters.allocateTimes().answered(nanos);
    }

    private static AllocationView one(PoolCommands.Done done) {
        return new AllocationView(done.outcome().allocations().get(0), done.pool());
    }

    private static List<AllocationView> all(PoolCommands.Done done) {
        return done.outcome().allocations().stream()
                .map(allocation -> new AllocationView(allocation, done.pool()))
                .toList();
    }
}
