package io.nexus.api.service.pool;

import static io.nexus.api.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.access.CatalogueCalls;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Outcomes;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolDirectory.PoolUsage;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates, deletes and reads pool groups, which the meta group stores in the catalogue. Thread-safe; never
 * blocks. Futures fail with a {@code ProblemException}.
 */
public final class PoolGroupService implements Scoped<PoolGroupService> {
    private static final int ANY_REVISION = -1;

    private final CatalogueDirectory directory;
    private final PoolDirectory pools;
    private final ReplicaFreshness replicaFreshness;
    private final PoolResolver poolResolver;
    private final CatalogueCalls catalogue;
    private final Scope scope;
    private final ProvisioningGuard guard;

    /**
     * Creates the service.
     *
     * @param replicaFreshness the staleness of the replicas that pool groups and their pools are read from
     */
    public PoolGroupService(
            CatalogueDirectory directory,
            PoolDirectory pools,
            ReplicaFreshness replicaFreshness,
            PoolResolver poolResolver,
            CommandRouter router,
            CommandIds ids) {
        this.directory = directory;
        this.pools = pools;
        this.replicaFreshness = replicaFreshness;
        this.poolResolver = poolResolver;
        this.catalogue = new CatalogueCalls(router, ids);
        this.scope = Scope.ALL;
        this.guard = new ProvisioningGuard(scope, replicaFreshness);
    }

    private PoolGroupService(PoolGroupService base, Scope scope) {
        this.directory = base.directory;
        this.pools = scope.restrict(base.pools);
        this.replicaFreshness = base.replicaFreshness;
        this.poolResolver = scope.restrict(base.poolResolver);
        this.catalogue = new CatalogueCalls(base.catalogue.router(), scope.restrict(base.catalogue.ids()));
        this.scope = scope;
        this.guard = new ProvisioningGuard(scope, replicaFreshness);
    }

    @Override
    public PoolGroupService within(Scope scope) {
        return scope.isUnlimited() ? this : new PoolGroupService(this, scope);
    }

    /**
     * A pool group with its usage.
     *
     * @param size the total size of its pools that this node knows
     * @param allocated the number of allocations in those pools
     */
    public record GroupView(GroupEntry entry, long size, long allocated) {
        /** Returns the allocated fraction, from 0 to 1. */
        public double utilization() {
            return size == 0 ? 0 : (double) allocated / size;
        }
    }

    /**
     * The result of a create or an update.
     *
     * @param changed false if the pool group already had these pools
     * @param token the consistency token of the catalogue write
     */
    public record Written(GroupView group, boolean changed, Token token) {}

    /**
     * The result of a read.
     *
     * @param asOf the positions of the catalogue and of the segments of the pools
     */
    public record GroupListing(List<GroupView> groups, List<ReadPosition> asOf) {}

    public CompletableFuture<Written> create(String id, List<String> poolIds, long deadlineNanos) {
        return create(id, poolIds, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Written> create(
            String id, List<String> poolIds, Idempotency idempotency, long deadlineNanos) {
        return guard.run(deadlineNanos, () -> {
            RequestValidator.pool("id", id);
            poolIds.forEach(pool -> RequestValidator.pool("pools", pool));
            scope.requireUnclaimed(id);
            poolIds.forEach(scope::requireTarget);
            return catalogue
                    .call("create group", id, idempotency, deadlineNanos, poolIds)
                    .submit(new CreateGroup(id, poolIds))
                    .thenApply(this::written);
        });
    }

    /**
     * Replaces the pools of a pool group.
     *
     * @param revision the expected revision; -1 for any
     */
    public CompletableFuture<Written> update(String id, List<String> poolIds, int revision, long deadlineNanos) {
        return update(id, poolIds, revision, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Written> update(
            String id, List<String> poolIds, int revision, Idempotency idempotency, long deadlineNanos) {
        return guard.run(deadlineNanos, () -> {
            poolIds.forEach(pool -> RequestValidator.pool("pools", pool));
            poolIds.forEach(scope::requireTarget);
            return existing("group to update", id, idempotency, deadlineNanos)
                    .thenCompose(group -> catalogue
                            .call("update group", id, idempotency, deadlineNanos, poolIds, revision)
                            .submit(new UpdateGroup(group.instance(), expectedRevision(group, revision), poolIds)))
                    .thenApply(this::written);
        });
    }

    /**
     * Deletes a pool group. Allocations belong to the pools, so they remain.
     *
     * @return the consistency token of the catalogue write
     */
    public CompletableFuture<Token> delete(String id, long deadlineNanos) {
        return delete(id, Idempotency.NONE, deadlineNanos);
    }

    public CompletableFuture<Token> delete(String id, Idempotency idempotency, long deadlineNanos) {
        return guard.run(
                deadlineNanos,
                () -> existing("group to delete", id, idempotency, deadlineNanos)
                        .thenCompose(group -> catalogue
                                .call("delete group", id, idempotency, deadlineNanos)
                                .submit(new RemoveGroup(group.instance())))
                        .thenApply(result -> {
                            Outcomes.accepted(result);
                            if (!Outcomes.isReplay(result)) {
                                poolResolver.cacheGroup(id, null);
                            }
                            return result.token();
                        }));
    }

    public CompletableFuture<GroupView> get(String id, long deadlineNanos) {
        return guarded(() -> {
            RequestValidator.pool("id", id);
            return poolResolver
                    .requirePermitted(id, deadlineNanos)
                    .thenCompose(permitted -> poolResolver.resolveGroup(id, deadlineNanos))
                    .thenApply(group -> view(group.orElseThrow(() -> noSuchGroup(id))));
        });
    }

    /** Reads one pool group with the requested consistency. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<GroupListing> get(String id, Requests.Freshness freshness, long deadlineNanos) {
        if (freshness.equals(Requests.Freshness.ANY)) {
            Map<Integer, ReadPosition> positions = replicaFreshness.positions();
            return get(id, deadlineNanos).thenApply(group -> listing(positions, List.of(group)));
        }
        return guarded(() -> {
            RequestValidator.pool("id", id);
            return replicaFreshness
                    .await(freshness, true, () -> segments(visibleGroup(id)), deadlineNanos)
                    .thenApply(replicas -> {
                        Map<Integer, ReadPosition> positions = replicas.positions();
                        GroupEntry group = visibleGroup(id);
                        if (group == null) {
                            scope.requireTarget(id);
                            throw noSuchGroup(id);
                        }
                        return listing(positions, List.of(view(group)));
                    });
        });
    }

    /** Reads all pool groups, sorted by id. */
    public CompletableFuture<GroupListing> list(Requests.Freshness freshness, long deadlineNanos) {
        return replicaFreshness
                .await(freshness, true, () -> segments(visibleGroups()), deadlineNanos)
                .thenApply(replicas -> listing(
                        replicas.positions(),
                        visibleGroups().stream().map(this::view).toList()));
    }

    /** A limited caller's update applies only to the revision that was checked against its scope. */
    private int expectedRevision(GroupEntry checked, int requested) {
        return scope.isUnlimited() || requested != ANY_REVISION ? requested : checked.revision();
    }

    private @Nullable GroupEntry visibleGroup(String id) {
        GroupEntry group = directory.group(id);
        return group != null && scope.allowsGroup(group) ? group : null;
    }

    private List<GroupEntry> visibleGroups() {
        return directory.groups().stream().filter(scope::allowsGroup).toList();
    }

    private GroupListing listing(Map<Integer, ReadPosition> positions, List<GroupView> groups) {
        return new GroupListing(
                groups,
                ReplicaFreshness.select(
                        positions,
                        segments(groups.stream().map(GroupView::entry).toList())));
    }

    /** Returns no segments for a pool group that the local catalogue lacks. */
    private Set<Integer> segments(@Nullable GroupEntry group) {
        return group == null ? Set.of() : segments(List.of(group));
    }

    /** Returns the meta segment and the segments of the pools. */
    private Set<Integer> segments(List<GroupEntry> groups) {
        Set<Integer> segments = new TreeSet<>(Set.of(META_SEGMENT));
        groups.stream()
                .flatMap(group -> group.pools().stream())
                .map(pools::byId)
                .filter(Objects::nonNull)
                .forEach(pool -> segments.add(pool.segment()));
        return segments;
    }

    /**
     * Finds the pool group. The catalogue remembers which instance the first attempt found, so a retry never changes a
     * later pool group of the same id.
     */
    private CompletableFuture<GroupEntry> existing(
            String kind, String id, Idempotency idempotency, long deadlineNanos) {
        return catalogue
                .call(kind, RequestValidator.pool("id", id), idempotency, deadlineNanos)
                .submit(new CatalogueCommand.FindGroup(id))
                .thenApply(found -> {
                    if (Outcome.Replayed.unwrap(found.outcome()) instanceof Outcome.Rejected rejected
                            && rejected.reason() == Reason.NO_SUCH_POOL) {
                        scope.requireTarget(id);
                        throw noSuchGroup(id);
                    }
                    GroupEntry group = ((Outcome.GroupAccepted) Outcomes.accepted(found)).group();
                    scope.requireOwnGroup(group);
                    return group;
                });
    }

    private Written written(CommandResult result) {
        Outcome.GroupAccepted accepted = (Outcome.GroupAccepted) Outcomes.accepted(result);
        if (!Outcomes.isReplay(result)) {
            poolResolver.cacheGroup(accepted.group().id(), accepted.group());
        }
        return new Written(view(accepted.group()), accepted.changed(), result.token());
    }

    private GroupView view(GroupEntry group) {
        long size = 0;
        long allocated = 0;
        for (String id : group.pools()) {
            PoolEntry pool = pools.byId(id);
            PoolUsage usage = pool == null ? null : pools.usage(pool.instance());
            size += usage == null ? 0 : usage.size();
            allocated += usage == null ? 0 : usage.allocated();
        }
        return new GroupView(group, size, allocated);
    }

    private static RuntimeException noSuchGroup(String id) {
        return new Problem(Reason.NO_SUCH_POOL, "Pool group " + id + " does not exist.", "id", null).exception();
    }
}
