package io.nexus.api.service.pool;

import static io.nexus.api.common.concurrent.Futures.guarded;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.metrics.Timeline;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CatalogueCalls;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Outcomes;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolDirectory.PoolUse;
import io.nexus.api.service.directory.PoolForecast;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pools: the catalogue (meta group) says which exist, the pool's segment opens and seals them. Every step can be
 * repeated, so an interrupted create or delete is finished by asking again. Thread-safe, never blocks; futures fail with
 * {@link io.nexus.api.error.ProblemException}.
 */
public final class PoolService {
    /** Somebody else changed the pool at the same time. */
    private static final int UPDATES_MAX = 3;

    private final PoolDirectory directory;
    private final PoolResolver poolResolver;
    private final CommandRouter router;
    private final CommandIds ids;
    private final ReplicaFreshness ages;
    private final PoolCommands commands;
    private final CatalogueCalls catalogue;
    private final PoolDeletion deletion;
    private final SingleReplicaPools lone;
    private final DefaultGatewayCheck gateways;
    private final ShrinkLeaseTracker leaving = new ShrinkLeaseTracker();

    /**
     * @param ages of the copies that pools are read from
     * @param lone where pools with one replica live
     * @param lookups say who has the address that is to become a gateway's
     */
    public PoolService(
            PoolDirectory directory,
            PoolResolver poolResolver,
            CommandRouter router,
            CommandIds ids,
            ReplicaFreshness ages,
            SingleReplicaPools lone,
            Lookups lookups) {
        this.directory = directory;
        this.poolResolver = poolResolver;
        this.router = router;
        this.ids = ids;
        this.ages = ages;
        this.commands = new PoolCommands(poolResolver, router, ids);
        this.deletion = new PoolDeletion(commands, router, ids);
        this.catalogue = new CatalogueCalls(router, ids);
        this.lone = lone;
        this.gateways = new DefaultGatewayCheck(lookups, commands, ids);
    }

    /**
     * A pool as this node sees it.
     *
     * @param owner node id, null while unknown
     * @param node name of the one that a pool with one replica lives on; null for other pools
     * @param use as this node knows it; of a pool that is too new here: nothing allocated yet
     * @param forecast when it is full, as far as this node has watched it
     * @param filling it comes back from a backup, and gives nothing new yet
     * @param lastEndMillis of a pool that shrinks: see {@link ShrinkLeaseTracker#lastEndMillis}
     */
    public record PoolView(
            PoolEntry entry,
            @Nullable String owner,
            @Nullable String node,
            PoolUse use,
            PoolForecast forecast,
            boolean filling,
            long lastEndMillis) {
        /** ACTIVE, DRAINING, SHRINKING, RETURNING or SEALED. */
        public String state() {
            if (use.sealed()) {
                return "SEALED";
            }
            if (filling) {
                return "RETURNING";
            }
            if (entry.spec().terms().draining()) {
                return "DRAINING";
            }
            return entry.spec().extent().shrinksTo() == null ? "ACTIVE" : "SHRINKING";
        }

        /** As {@link PoolUse#utilization}. */
        public double utilization() {
            return use.utilization();
        }
    }

    /**
     * What a create did.
     *
     * @param created false: it existed already with the same body
     * @param token of the catalogue, where the pool is from then on
     */
    public record CreatedPool(PoolView pool, boolean created, Token token) {}

    /** @param token of the catalogue, where the pool is as changed from then on */
    public record ChangedPool(PoolView pool, Token token) {}

    public CompletableFuture<CreatedPool> create(Requests.NewPool request, long deadlineNanos) {
        return create(request, "", deadlineNanos);
    }

    /** @param node on which a pool with one replica is to live, name or id; empty: the cluster chooses */
    public CompletableFuture<CreatedPool> create(Requests.NewPool request, String node, long deadlineNanos) {
        return create(request, node, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<CreatedPool> create(
            Requests.NewPool request, String node, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> {
            PoolSpec spec = PoolRequestValidator.spec(lone.asCounted(request));
            requireFeatureLevel(spec);
            return catalogue
                    .call("create pool", spec.id(), idempotency, deadlineNanos, request.sorted(), node)
                    .submit(new Command.CreatePool(spec, lone.nodes(spec, node)))
                    .thenCompose(decided -> open(decided, deadlineNanos)
                            .thenApply(view ->
                                    new CreatedPool(view, accepted(decided).changed(), decided.token())));
        });
    }

    /** Tells the pool's segment of the entry that the catalogue answered. A replay does too: the first attempt may have stopped before. */
    private CompletableFuture<PoolView> open(CommandResult decided, long deadlineNanos) {
        PoolEntry entry = Objects.requireNonNull(accepted(decided).pool(), "the catalogue answers the entry");
        boolean isReplay = Outcomes.isReplay(decided);
        if (!isReplay) {
            poolResolver.cachePool(entry.spec().id(), entry);
        }
        return commands.open(entry, deadlineNanos).handle((opened, thrown) -> {
            Problem problem = thrown == null ? null : Problems.of(thrown);
            if (problem != null && !(isReplay && problem.reason() == Reason.POOL_SEALED)) {
                throw problem.exception();
            }
            return view(entry);
        });
    }

    /**
     * Changes some fields of a pool while it is in use. With a wider CIDR it grows at once; with a part of its own it shrinks:
     * it gives nothing in the rest from now on, and that is another pool's when it is empty. Changing nothing is no error.
     */
    public CompletableFuture<ChangedPool> update(Requests.PoolChange change, long deadlineNanos) {
        return update(change, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<ChangedPool> update(
            Requests.PoolChange change, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> {
            String id = RequestValidator.pool("id", change.body().id());
            CatalogueCalls.Call call = catalogue.call(
                    "update pool",
                    id,
                    idempotency,
                    deadlineNanos,
                    change.body().sorted(),
                    new TreeSet<>(change.fields()));
            if (!idempotency.hasReceipts(router)) {
                return update(change, id, call, UPDATES_MAX, deadlineNanos);
            }
            // Look for a receipt first: the gateway check reserves an address before the catalogue is written.
            return call.submit(new Command.Tick()).thenCompose(earlier -> {
                accepted(earlier);
                return Outcomes.isReplay(earlier)
                        ? changed(earlier, deadlineNanos)
                        : update(change, id, call, UPDATES_MAX, deadlineNanos);
            });
        });
    }

    private CompletableFuture<ChangedPool> update(
            Requests.PoolChange change, String id, CatalogueCalls.Call call, int attempts, long deadlineNanos) {
        return poolResolver.fetchPool("id", id, deadlineNanos).thenCompose(entry -> {
            PoolSpec wanted = PoolUpdateValidator.changed(entry.spec(), change);
            requireFeatureLevel(wanted);
            Command command = new Command.UpdatePool(entry.instance(), entry.revision(), wanted);
            return Futures.either(
                    gateways.whileFree(
                            entry,
                            wanted,
                            deadlineNanos,
                            () -> call.submit(command).thenCompose(decided -> changed(decided, deadlineNanos))),
                    CompletableFuture::completedFuture,
                    problem -> problem.reason() == Reason.POOL_CHANGED && attempts > 1
                            ? update(change, id, call, attempts - 1, deadlineNanos)
                            : CompletableFuture.failedFuture(problem.exception()));
        });
    }

    /** The router would refuse the command too, but without naming the feature, and only after the gateway check. */
    private void requireFeatureLevel(PoolSpec spec) {
        if (spec.requiredFeatureLevel() > router.featureLevel()) {
            String feature = spec.range() != null
                    ? "A pool with a range"
                    : spec.options().allAddresses() ? "A pool with all_addresses" : "A pool with a radius_attribute";
            throw Problem.upgradeRequired(feature, spec.requiredFeatureLevel(), router.featureLevel())
                    .exception();
        }
    }

    private CompletableFuture<ChangedPool> changed(CommandResult decided, long deadlineNanos) {
        return open(decided, deadlineNanos).thenApply(view -> new ChangedPool(view, decided.token()));
    }

    /** How old are the copies that pools are read from; to be asked before they are. */
    public ReplicaFreshness ages() {
        return ages;
    }

    /** From this node's directory, so that gateways can start without any leader; else from the catalogue's owner. */
    public CompletableFuture<PoolView> get(String id, long deadlineNanos) {
        return guarded(() -> poolResolver.resolvePool("id", RequestValidator.pool("id", id), deadlineNanos))
                .thenApply(this::view);
    }

    /**
     * As this node knows them.
     *
     * @param space empty: all spaces
     */
    public List<PoolView> list(String space) {
        String wanted = space.isEmpty() ? null : RequestValidator.space(space);
        return directory.all().stream()
                .filter(entry -> wanted == null || entry.spec().space().equals(wanted))
                .map(this::view)
                .toList();
    }

    /** Allocations that begin in a pool, a second, over about the last minute. */
    public record BusyPool(String id, double perSecond) {}

    /** Those in which allocations begin, anywhere in the cluster, the busiest first. */
    public List<BusyPool> busiest(int max) {
        return directory.pace().busiest(max).stream()
                .flatMap(busy -> Stream.ofNullable(directory.byInstance(busy.instance()))
                        .map(pool -> new BusyPool(pool.spec().id(), busy.perSecond())))
                .toList();
    }

    /** Allocations that begin in the whole cluster, a second, in each slot of a {@link Timeline}. */
    public double[] beginsPerSecond() {
        return directory.pace().perSecond();
    }

    /** Those of the pools that this node knows. */
    public List<PoolView> known(List<String> poolIds) {
        return poolIds.stream()
                .map(directory::byId)
                .filter(Objects::nonNull)
                .map(this::view)
                .toList();
    }

    /** The node that decides about a pool now; null while it is unknown. */
    public @Nullable String owner(PoolEntry pool) {
        return ages.groups().leader(pool.segment());
    }

    /**
     * The pool that an address or prefix is of, as far as this node knows.
     *
     * @param space empty: the default space
     */
    public Optional<PoolEntry> around(String space, Prefix prefix) {
        return Optional.ofNullable(directory.containing(RequestValidator.space(space), prefix));
    }

    /**
     * Fails with POOL_IN_USE while there are allocations, or a group or an ISP names it.
     *
     * @return token of the catalogue, where the pool is not any more from then on
     */
    public CompletableFuture<Token> delete(String id, long deadlineNanos) {
        return delete(id, Idempotency.NONE, deadlineNanos);
    }

    /** The catalogue remembers which instance the first attempt found, so a retry never deletes a later pool of the same id. */
    public CompletableFuture<Token> delete(String id, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> catalogue
                        .call("delete pool", RequestValidator.pool("id", id), idempotency, deadlineNanos)
                        .submit(new Command.FindPool(id)))
                .thenApply(found -> {
                    if (Outcome.Replayed.unwrap(found.outcome()) instanceof Outcome.Rejected rejected
                            && rejected.reason() == Reason.NO_SUCH_POOL) {
                        throw PoolResolver.noSuchPool("id", id);
                    }
                    return Objects.requireNonNull(accepted(found).pool(), "FindPool answers the entry");
                })
                .thenCompose(entry -> deletion.run(entry, deadlineNanos))
                .thenApply(token -> {
                    poolResolver.cachePool(id, null);
                    return token;
                });
    }

    /** @param changed false: it was reserved so already */
    public record Reserved(UnitReader.Reservation reservation, boolean changed, Token token) {}

    /** @param changed false: it was not reserved */
    public record Unreserved(boolean changed, Token token) {}

    /** Reserves an address or prefix for one claimant. */
    public CompletableFuture<Reserved> reserve(Requests.Reserve request, long deadlineNanos) {
        return reserve(request, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Reserved> reserve(Requests.Reserve request, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> {
            Claimant claimant = RequestValidator.claimant(request);
            return commands.submitOnce(
                            RequestValidator.pool("pool_id", request.poolId()),
                            ids.of("reserve", request.poolId(), idempotency.requestId()),
                            idempotency,
                            pool -> new Command.Reserve(
                                    pool.instance(), RequestValidator.unit(request.ip(), pool.spec()), claimant),
                            deadlineNanos,
                            request.ip(),
                            claimant)
                    .thenApply(done -> new Reserved(
                            new UnitReader.Reservation(
                                    RequestValidator.unit(
                                            request.ip(), done.pool().spec()),
                                    claimant),
                            done.outcome().changed(),
                            done.token()));
        });
    }

    /** Ends the reservation of an address or prefix; who holds it keeps it. */
    public CompletableFuture<Unreserved> unreserve(String poolId, String ip, long deadlineNanos) {
        return unreserve(poolId, ip, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Unreserved> unreserve(
            String poolId, String ip, Idempotency idempotency, long deadlineNanos) {
        return guarded(() -> commands.submitOnce(
                        RequestValidator.pool("pool_id", poolId),
                        ids.of("unreserve", poolId, idempotency.requestId()),
                        idempotency,
                        pool -> new Command.Unreserve(pool.instance(), RequestValidator.unit(ip, pool.spec())),
                        deadlineNanos,
                        ip)
                .thenApply(done -> new Unreserved(done.outcome().changed(), done.token())));
    }

    private PoolView view(PoolEntry entry) {
        PoolUse use = directory.use(entry.instance());
        return new PoolView(
                entry,
                ages.groups().leader(entry.segment()),
                lone.nodeOf(entry),
                use != null ? use : new PoolUse(0, AddressPlan.of(entry.spec()).allocatable(), false),
                directory.forecast(entry.instance()),
                directory.isFilling(entry),
                leaving.lastEndMillis(entry.instance()));
    }

    /** Where it is written down until when pools that shrink have something in what they give up. */
    public ShrinkLeaseTracker leaving() {
        return leaving;
    }

    private static Outcome.Accepted accepted(CommandResult decided) {
        return (Outcome.Accepted) Outcomes.accepted(decided);
    }
}
