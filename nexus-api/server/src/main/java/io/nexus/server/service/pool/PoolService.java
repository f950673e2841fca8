package io.nexus.server.service.pool;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.KeptAddresses;
import io.nexus.api.v1.Learning;
import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.metrics.Timeline;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.LearningRow;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates, deletes and reads pools, and manages their reservations. A pool lives in two Raft groups. The
 * <em>catalogue</em> in the meta group defines it and keeps pools from overlapping. Its segment <em>opens</em> it to
 * allocate, and <em>seals</em> it to stop for good. No transaction spans both, so each change has a fixed order:
 *
 * <ul>
 *   <li>A create writes the catalogue and then opens the pool, so no segment serves addresses that another pool owns.
 *   <li>An update takes the same order, and names the revision that it read. After a concurrent update it starts again,
 *       so neither undoes the other. {@link DefaultGatewayCheck} keeps a new default gateway from being allocated meanwhile.
 *   <li>A delete seals the pool before the catalogue frees its addresses ({@link PoolDeletion}), so a new pool never
 *       gets an address that is still allocated.
 * </ul>
 *
 * <p>Every step is idempotent, so repeating an interrupted change completes it. A <em>receipt</em> is the stored response
 * to a request id, which a retry gets in place of a second effect. Reads use the local replica, so that BNGs can start
 * while there is no leader.
 *
 * <p>Thread-safe; never blocks. Futures fail with
 * {@link io.nexus.cluster.error.ProblemException}.
 */
public final class PoolService {
    /** Enters the hash of a request only if the request has the mark, because other requests must keep their released hashes. */
    private static final String MANAGED_BY_FILE = " managed_by_file";

    /** Limits the attempts of an update that conflicts with concurrent updates. */
    private static final int UPDATE_ATTEMPTS_MAX = 3;

    private final CommandRouter router;
    private final ReplicaFreshness replicaFreshness;
    private final PoolCommands commands;
    private final CatalogueCalls catalogue;
    private final PoolDeletion deletion;
    private final SingleReplicaPools singleReplicaPools;
    private final DefaultGatewayCheck gatewayCheck;
    private final ShrinkLeaseTracker shrinkLeases;
    private final BlockService blocks;

    private final InstantSource clock;
    private final ProvisioningGuard guard;

    /**
     * Creates the service.
     *
     * @param replicaFreshness the staleness of the replicas that pools are read from
     * @param singleReplicaPools places single-replica pools
     * @param lookups finds the holder of an address that is to become a default gateway
     */
    public PoolService(
            CommandRouter router,
            ReplicaFreshness replicaFreshness,
            SingleReplicaPools singleReplicaPools,
            Lookups lookups,
            BlockService blocks,
            InstantSource clock) {
        this.clock = clock;
        this.router = router;
        this.blocks = blocks;
        this.replicaFreshness = replicaFreshness;
        this.commands = new PoolCommands(router);
        this.deletion = new PoolDeletion(commands, router);
        this.catalogue = new CatalogueCalls(router);
        this.singleReplicaPools = singleReplicaPools;
        this.gatewayCheck = new DefaultGatewayCheck(lookups, commands);
        this.shrinkLeases = new ShrinkLeaseTracker();

        this.guard = new ProvisioningGuard(replicaFreshness);
    }

    /**
     * A pool with its state on this node.
     *
     * @param leader the node id of the segment's leader; null if unknown
     * @param node the name of the node that stores a single-replica pool; null for other pools
     * @param usage the usage in the local replica; zero allocations if the replica does not have the pool yet
     * @param forecast the estimated time until the pool is full, from this node's observations
     * @param restoring true while the pool is being restored from a backup and makes no new allocations
     * @param lastEndMillis for a shrinking pool, see {@link ShrinkLeaseTracker#lastEndMillis}
     * @param learning null unless the pool is guarding against lost writes
     * @param tableWait null unless new addresses of the pool wait for a session table
     * @param kept the BNGs that keep addresses of the pool without a lease
     * @param reuse null unless the pool has RADIUS sessions or opted-in BNGs
     * @param addresses the addresses by state
     */
    public record PoolView(
            PoolEntry entry,
            @Nullable String leader,
            @Nullable String node,
            PoolUsage usage,
            PoolForecast forecast,
            boolean restoring,
            long lastEndMillis,
            @Nullable Learning learning,
            @Nullable TableWait tableWait,
            List<KeptAddresses> kept,
            @Nullable AddressReuse reuse,
            AddressCounts addresses) {
        /** Returns ACTIVE, DRAINING, SHRINKING, LEARNING, RETURNING (being restored) or SEALED. */
        public String state() {
            if (usage.sealed()) {
                return "SEALED";
            }
            if (restoring) {
                return "RETURNING";
            }
            if (learning != null && learning.getPhase().equals(LearningRow.Phase.LEARNING.name())) {
                return "LEARNING";
            }
            if (entry.spec().terms().draining()) {
                return "DRAINING";
            }
            return entry.spec().extent().shrinksTo() == null ? "ACTIVE" : "SHRINKING";
        }

        /** See {@link PoolUsage#utilization}. */
        public double utilization() {
            return usage.utilization();
        }
    }

    /**
     * The result of a create.
     *
     * @param created false if the pool already existed with the same definition
     * @param token the consistency token of the catalogue write
     */
    public record CreatedPool(PoolView pool, boolean created, Token token, List<String> warnings) {}

    /**
     * The result of an update.
     *
     * @param token the consistency token of the catalogue write
     */
    public record ChangedPool(PoolView pool, Token token, List<String> warnings) {}

    /**
     * Creates a pool.
     *
     * @param node the name or id of the node for a single-replica pool; empty lets the cluster choose
     */
    public CompletableFuture<CreatedPool> create(
            io.nexus.api.v1.PoolSpec request, String node, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            PoolSpec spec = PoolRequestValidator.spec(singleReplicaPools.normalizeReplicas(request));
            if (!context.scope().allowsPool(spec.id(), spec.space())) {
                throw Scope.outsideTarget(spec.id());
            }
            context.scope().requireUnclaimed(spec.id());
            PoolEntry existing = context.directory().byId(spec.id()); // repeating its definition needs no grant
            PoolGrants.require(context.scope().limits(), existing == null ? null : existing.spec(), spec);
            SplitFence.checkDefinition(spec, idempotency, context);
            boolean isNew = context.configuration().pool(spec.id()) == null;
            List<String> warnings =
                    isNew ? ConfigurationGuard.check(context, change -> change.setPool(spec.id(), spec)) : List.of();
            Command command = new Command.CreatePool(spec, singleReplicaPools.candidateNodes(spec, node));
            return (isNew
                            ? gatewayCheck.requireFreeInOtherPool(spec, context)
                            : CompletableFuture.<Void>completedFuture(null))
                    .thenCompose(free -> catalogue
                            .call("create pool", spec.id(), idempotency, context, request, node)
                            .submit(command))
                    .thenCompose(result -> open(result, context)
                            .thenApply(view ->
                                    new CreatedPool(view, accepted(result).changed(), result.token(), warnings)));
        });
    }

    /**
     * Opens the catalogue's entry in the pool's segment. A replay does so too, because the first attempt may have
     * stopped before.
     */
    private CompletableFuture<PoolView> open(CommandResult result, CallContext context) {
        PoolEntry entry = Objects.requireNonNull(accepted(result).pool(), "The catalogue returned no pool entry.");
        boolean isReplay = Outcomes.isReplay(result);
        if (!isReplay) {
            context.resolver().cachePool(entry.spec().id(), entry);
        }
        return commands.open(entry, context).handle((opened, thrown) -> {
            Problem problem = thrown == null ? null : Problems.of(thrown);
            if (problem != null && !(isReplay && problem.reason() == Reason.POOL_SEALED)) {
                throw problem.exception();
            }
            return view(entry, context);
        });
    }

    /**
     * Changes fields of a pool while it is in use. A wider CIDR takes effect at once. A narrower one starts a shrink:
     * the pool allocates nothing more in the removed part, which other pools may use once it is empty. An update that
     * changes nothing succeeds.
     */
    public CompletableFuture<ChangedPool> update(
            Requests.PoolChange change, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            String id = RequestValidator.pool("id", change.body().getId());
            context.scope().requireTarget(id);
            CatalogueCalls.Call call = catalogue.call(
                    "update pool", id, idempotency, context, change.body(), new TreeSet<>(change.fields()));
            if (!idempotency.hasReceipts()) {
                return update(change, id, idempotency, call, UPDATE_ATTEMPTS_MAX, context);
            }
            // Look for a receipt first: the gateway check reserves an address before the catalogue is written.
            return call.submit(new Command.Tick()).thenCompose(earlier -> {
                accepted(earlier);
                return Outcomes.isReplay(earlier)
                        ? changed(earlier, List.of(), context)
                        : update(change, id, idempotency, call, UPDATE_ATTEMPTS_MAX, context);
            });
        });
    }

    private CompletableFuture<ChangedPool> update(
            Requests.PoolChange change,
            String id,
            Idempotency idempotency,
            CatalogueCalls.Call call,
            int attemptsLeft,
            CallContext context) {
        CompletableFuture<PoolEntry> current = context.resolver()
                .fetchPool("id", id, context.deadlineNanos())
                .thenApply(entry -> SplitFence.requireOpen(entry, idempotency, context));
        return current.thenCompose(entry -> {
            PoolSpec wanted = PoolUpdateValidator.apply(entry.spec(), change);
            PoolGrants.require(context.scope().limits(), entry.spec(), wanted);
            SplitFence.checkDefinition(wanted, idempotency, context);
            Integer required = change.ifRevision();
            if (required != null && required != entry.revision() && !wanted.equals(entry.spec())) {
                throw ProvisioningGuard.revisionMismatch(entry.revision(), required);
            }
            List<String> warnings = ConfigurationGuard.check(context, write -> write.setPool(id, wanted));
            Command command = new Command.UpdatePool(entry.instance(), entry.revision(), wanted);
            return Futures.either(
                    blocks.requireUnaffected(entry, wanted, context)
                            .thenCompose(unaffected -> gatewayCheck.withGatewayReserved(
                                    entry,
                                    wanted,
                                    context,
                                    () -> call.submit(command)
                                            .thenCompose(result -> changed(result, warnings, context)))),
                    CompletableFuture::completedFuture,
                    problem -> problem.reason() == Reason.POOL_CHANGED && attemptsLeft > 1
                            ? update(change, id, idempotency, call, attemptsLeft - 1, context)
                            : CompletableFuture.failedFuture(problem.exception()));
        });
    }

    public PoolRepairService repairs() {
        return new PoolRepairService(router);
    }

    public BlockService blocks() {
        return blocks;
    }

    private CompletableFuture<ChangedPool> changed(CommandResult result, List<String> warnings, CallContext context) {
        return open(result, context).thenApply(view -> new ChangedPool(view, result.token(), warnings));
    }

    /** Returns the staleness of the replicas that pools are read from. Query it before reading the pools. */
    public ReplicaFreshness replicaFreshness() {
        return replicaFreshness;
    }

    /**
     * Reads a pool from the local directory, so that BNGs can start while there is no leader. Asks the leader of the
     * meta group only about an unknown pool.
     */
    public CompletableFuture<PoolView> get(String id, CallContext context) {
        return guarded(() -> context.resolvePool("id", RequestValidator.pool("id", id)))
                .thenApply(entry -> view(entry, context));
    }

    /**
     * Lists the pools in the local directory.
     *
     * @param space empty for all spaces
     */
    public List<PoolView> list(String space, CallContext context) {
        return listed(entries(space, context), context);
    }

    static List<PoolEntry> entries(String space, CallContext context) {
        return space.isEmpty() ? context.directory().all() : context.directory().inSpace(RequestValidator.space(space));
    }

    List<PoolView> listed(List<PoolEntry> entries, CallContext context) {
        return entries.stream().map(entry -> view(entry, context, false)).toList();
    }

    /** A pool's rate of new allocations per second, over about the last minute. */
    public record BusyPool(String id, double perSecond) {}

    /** Returns the pools with the highest cluster-wide rates of new allocations, highest first. */
    public List<BusyPool> busiest(int max, CallContext context) {
        return context.directory().allocationRates().busiest(max).stream()
                .flatMap(busy -> Stream.ofNullable(context.directory().byInstance(busy.instance()))
                        .map(pool -> new BusyPool(pool.spec().id(), busy.perSecond())))
                .toList();
    }

    /** Returns the cluster's new allocations per second for each slot of a {@link Timeline}. */
    public double[] allocationsPerSecond(CallContext context) {
        return context.directory().allocationRates().perSecond();
    }

    /** Returns those of the pools that are in the local directory. */
    public List<PoolView> localPools(List<String> poolIds, CallContext context) {
        return poolIds.stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .map(entry -> view(entry, context, false))
                .toList();
    }

    /** Returns the node id of the leader of the pool's segment, or null if it is unknown. */
    public @Nullable String leader(PoolEntry pool) {
        return replicaFreshness.raftGroups().leader(pool.segment());
    }

    /**
     * Finds the pool that contains an address or prefix in the local directory.
     *
     * @param space empty for the default space
     */
    public Optional<PoolEntry> containing(String space, Prefix prefix, CallContext context) {
        return Optional.ofNullable(context.directory().containing(RequestValidator.space(space), prefix));
    }

    /** Finds the pools that share an address with a prefix which no pool {@linkplain #containing contains}. */
    public List<PoolEntry> overlapping(String space, Prefix prefix, CallContext context) {
        if (prefix.isAddress()) {
            return List.of();
        }
        String spaceName = RequestValidator.space(space);
        AddressRange range = AddressRange.of(prefix);
        return context.directory().all().stream()
                .filter(pool -> pool.spec().space().equals(spaceName)
                        && pool.spec().cidr().overlaps(prefix)
                        && pool.spec().addresses().overlaps(range))
                .toList();
    }

    /**
     * Deletes a pool. Fails with POOL_IN_USE if it has allocations, or if a pool group or an ISP refers to it. The
     * catalogue remembers which instance the first attempt found, so a retry never deletes a later pool of the same id.
     *
     * @return the consistency token of the catalogue write
     */
    public CompletableFuture<Token> delete(String id, Idempotency idempotency, CallContext context) {
        return guard.run(
                context,
                () -> catalogue
                        .call("delete pool", RequestValidator.pool("id", id), idempotency, context)
                        .submit(new Command.FindPool(id))
                        .thenApply(found -> {
                            if (Outcome.Replayed.unwrap(found.outcome()) instanceof Outcome.Rejected rejected
                                    && rejected.reason() == Reason.NO_SUCH_POOL) {
                                context.scope().requireTarget(id);
                                throw PoolResolver.noSuchPool("id", id);
                            }
                            return Objects.requireNonNull(accepted(found).pool(), "FindPool returned no pool entry.");
                        })
                        .thenCompose(entry -> {
                            if (!context.scope().allowsPool(entry)) {
                                throw Scope.outsideTarget(id);
                            }
                            ConfigurationGuard.check(context, change -> change.setPool(id, null));
                            return deletion.run(entry, context);
                        })
                        .thenApply(token -> {
                            context.resolver().cachePool(id, null);
                            return token;
                        }));
    }

    /**
     * The result of a reserve.
     *
     * @param changed false if the same reservation already existed
     */
    public record Reserved(UnitReader.Reservation reservation, boolean changed, Token token) {}

    /**
     * The result of an unreserve.
     *
     * @param changed false if the address was not reserved
     */
    public record Unreserved(boolean changed, Token token) {}

    /** Reserves an address or prefix for one claimant. */
    public CompletableFuture<Reserved> reserve(Requests.Reserve request, Idempotency idempotency, CallContext context) {
        return guarded(() -> {
            Claimant claimant = RequestValidator.claimant(request);
            StaticOrigin origin = StaticOrigin.ofText(request.staticOrigin());
            if (!request.staticOrigin().isEmpty() && (origin == null || claimant.kind() != Claimant.Kind.SUBSCRIBER)) {
                throw Problem.field("static_origin", "must be reply, file or file_allocation, and needs subscriber_id")
                        .exception();
            }
            if (origin != null && request.managedByFile()) {
                throw Problem.field("managed_by_file", "cannot be combined with static_origin")
                        .exception();
            }
            // Below level 6 the reservation is made without the mark, which only keeps --prune from removing it.
            boolean isManaged = request.managedByFile() && router.featureLevel() >= FeatureLevel.LEVEL_6;
            context.scope().requireRealmOf(request.subscriber());
            SplitFence.checkId(request.poolId(), idempotency, context);
            return commands.submitOnce(
                            RequestValidator.pool("pool_id", request.poolId()),
                            context.ids().of("reserve", request.poolId(), idempotency.requestId()),
                            idempotency,
                            pool -> {
                                int instance = SplitFence.requireOpen(pool, idempotency, context)
                                        .instance();
                                Prefix unit = RequestValidator.unit(request.ip(), pool.spec());
                                return origin != null
                                        ? new StaticCommand.Add(instance, unit, claimant.name(), origin)
                                        : new Command.Reserve(instance, unit, claimant, isManaged);
                            },
                            context,
                            request.ip() + request.staticOrigin() + (isManaged ? MANAGED_BY_FILE : ""),
                            claimant)
                    .thenApply(result -> new Reserved(
                            new UnitReader.Reservation(
                                    RequestValidator.unit(
                                            request.ip(), result.pool().spec()),
                                    claimant,
                                    origin,
                                    isManaged),
                            result.accepted().changed(),
                            result.token()));
        });
    }

    /**
     * Removes the reservation of an address or prefix. Its current holder keeps the allocation.
     *
     * @param ifManagedByFile true to change nothing unless a pools file manages the reservation
     */
    public CompletableFuture<Unreserved> unreserve(
            String poolId, String ip, boolean ifManagedByFile, Idempotency idempotency, CallContext context) {
        return guarded(() -> commands.submitOnce(
                        RequestValidator.pool("pool_id", poolId),
                        context.ids().of("unreserve", poolId, idempotency.requestId()),
                        idempotency,
                        pool -> new Command.Unreserve(
                                SplitFence.requireOpen(pool, idempotency, context)
                                        .instance(),
                                RequestValidator.unit(ip, pool.spec()),
                                ifManagedByFile),
                        context,
                        ip + (ifManagedByFile ? MANAGED_BY_FILE : ""))
                .thenApply(result -> new Unreserved(result.accepted().changed(), result.token())));
    }

    /** Returns the error for a pool that the local directory lacks or that is outside the caller's scope. */
    static RuntimeException missing(String field, String poolId, CallContext context) {
        return context.scope().allowsTarget(poolId)
                ? PoolResolver.noSuchPool(field, poolId)
                : Scope.outsideTarget(poolId);
    }

    private PoolView view(PoolEntry entry, CallContext context) {
        return view(entry, context, true);
    }

    /** A list of pools omits the opted-in BNGs that have not used a pool, because it would repeat them for every pool. */
    private PoolView view(PoolEntry entry, CallContext context, boolean showsIdleBngs) {
        PoolUsage usage = context.directory().usage(entry.instance());
        return new PoolView(
                entry,
                replicaFreshness.raftGroups().leader(entry.segment()),
                singleReplicaPools.nodeOf(entry),
                usage != null
                        ? usage
                        : new PoolUsage(0, AddressPlan.of(entry.spec()).allocatable(), false),
                context.directory().forecast(entry.instance()),
                context.directory().isRestoring(entry),
                shrinkLeases.lastEndMillis(entry.instance()),
                LearningStatus.of(entry, context.directory(), context.scope(), clock.millis()),
                TableWaitStatus.of(entry, context.directory(), context.scope()),
                KeptAddressStatus.of(entry, context.directory(), context.scope()),
                ReuseStatus.of(entry, context.directory(), context.scope(), clock.millis(), showsIdleBngs),
                new AddressStatusText(context.directory(), context.scope()).counts(List.of(entry)));
    }

    /** Returns the tracker of the leases that shrinking pools are waiting for. */
    public ShrinkLeaseTracker shrinkLeases() {
        return shrinkLeases;
    }

    private static Outcome.Accepted accepted(CommandResult result) {
        return (Outcome.Accepted) Outcomes.accepted(result);
    }
}
