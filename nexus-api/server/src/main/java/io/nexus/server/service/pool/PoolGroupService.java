package io.nexus.server.service.pool;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.v1.AddressCounts;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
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
public final class PoolGroupService {

    private final CatalogueDirectory directory;
    private final ReplicaFreshness replicaFreshness;
    private final CatalogueCalls catalogue;
    private final ProvisioningGuard guard;

    /**
     * Creates the service.
     *
     * @param replicaFreshness the staleness of the replicas that pool groups and their pools are read from
     */
    public PoolGroupService(CatalogueDirectory directory, ReplicaFreshness replicaFreshness, CommandRouter router) {
        this.directory = directory;
        this.replicaFreshness = replicaFreshness;
        this.catalogue = new CatalogueCalls(router);
        this.guard = new ProvisioningGuard(replicaFreshness);
    }

    /**
     * A pool group with its usage.
     *
     * @param size the total size of its pools that this node knows
     * @param allocated the number of allocations in those pools
     * @param addresses the addresses of those pools by state
     */
    public record GroupView(GroupEntry entry, long size, long allocated, AddressCounts addresses) {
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
    public record GroupListing(List<GroupView> groups, List<ReadPosition> asOf, String next) {

        GroupListing(List<GroupView> groups, List<ReadPosition> asOf) {
            this(groups, asOf, "");
        }
    }

    public CompletableFuture<Written> create(
            String id, List<String> poolIds, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            RequestValidator.pool("id", id);
            poolIds.forEach(pool -> RequestValidator.pool("pools", pool));
            context.scope().requireUnclaimed(id);
            poolIds.forEach(context.scope()::requireTarget);
            context.tenantIds().requireGroupId(context.scope(), id, poolIds);
            return catalogue
                    .call("create group", id, idempotency, context, poolIds)
                    .submit(new CreateGroup(id, poolIds))
                    .thenApply(result -> written(result, context));
        });
    }

    /**
     * Replaces the pools of a pool group.
     *
     * @param revision the expected revision; -1 for any
     */
    public CompletableFuture<Written> update(
            String id, List<String> poolIds, int revision, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            poolIds.forEach(pool -> RequestValidator.pool("pools", pool));
            poolIds.forEach(context.scope()::requireTarget);
            return existing("group to update", id, idempotency, context)
                    .thenCompose(group -> {
                        context.tenantIds().requireStillAttributable(context.scope(), group, poolIds);
                        ConfigurationGuard.check(context, change -> change.setGroup(id, poolIds));
                        return catalogue
                                .call("update group", id, idempotency, context, poolIds, revision)
                                .submit(new UpdateGroup(
                                        group.instance(),
                                        ProvisioningGuard.expectedRevision(group.revision(), revision, context),
                                        poolIds));
                    })
                    .thenApply(result -> written(result, context));
        });
    }

    /**
     * Deletes a pool group. Allocations belong to the pools, so they remain.
     *
     * @return the consistency token of the catalogue write
     */
    public CompletableFuture<Token> delete(String id, Idempotency idempotency, CallContext context) {
        return guard.run(
                context,
                () -> existing("group to delete", id, idempotency, context)
                        .thenCompose(group -> {
                            ConfigurationGuard.check(context, change -> change.setGroup(id, null));
                            return catalogue
                                    .call("delete group", id, idempotency, context)
                                    .submit(new RemoveGroup(group.instance()));
                        })
                        .thenApply(result -> {
                            Outcomes.accepted(result);
                            if (!Outcomes.isReplay(result)) {
                                context.resolver().cacheGroup(id, null);
                            }
                            return result.token();
                        }));
    }

    public CompletableFuture<GroupView> get(String id, CallContext context) {
        return guarded(() -> {
            RequestValidator.pool("id", id);
            return context.resolver()
                    .requirePermitted(id, context.deadlineNanos())
                    .thenCompose(permitted -> context.resolveGroup(id))
                    .thenApply(group -> view(group.orElseThrow(() -> noSuchGroup(id)), context));
        });
    }

    /** Reads one pool group with the requested consistency. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<GroupListing> get(String id, Requests.Freshness freshness, CallContext context) {
        if (freshness.equals(Requests.Freshness.ANY)) {
            Map<Integer, ReadPosition> positions = replicaFreshness.positions();
            return get(id, context).thenApply(group -> listing(positions, List.of(group), context));
        }
        return guarded(() -> {
            RequestValidator.pool("id", id);
            return replicaFreshness
                    .await(freshness, true, () -> segments(visibleGroup(id, context), context), context.deadlineNanos())
                    .thenApply(replicas -> {
                        Map<Integer, ReadPosition> positions = replicas.positions();
                        GroupEntry group = visibleGroup(id, context);
                        if (group == null) {
                            context.scope().requireTarget(id);
                            throw noSuchGroup(id);
                        }
                        return listing(positions, List.of(view(group, context)), context);
                    });
        });
    }

    /** Reads a page of the pool groups, sorted by id. */
    public CompletableFuture<GroupListing> list(IdPage page, Requests.Freshness freshness, CallContext context) {
        return replicaFreshness
                .await(freshness, true, () -> segments(visibleGroups(context), context), context.deadlineNanos())
                .thenApply(replicas -> {
                    Map<Integer, ReadPosition> positions = replicas.positions();
                    IdPage.Selected<GroupEntry> selected = page.select(visibleGroups(context), GroupEntry::id);
                    GroupListing listing = listing(
                            positions,
                            selected.entries().stream()
                                    .map(group -> view(group, context))
                                    .toList(),
                            context);
                    return new GroupListing(listing.groups(), listing.asOf(), selected.next());
                });
    }

    private @Nullable GroupEntry visibleGroup(String id, CallContext context) {
        GroupEntry group = directory.group(id);
        return group != null && context.scope().allowsGroup(group) ? group : null;
    }

    private List<GroupEntry> visibleGroups(CallContext context) {
        return directory.groups().stream().filter(context.scope()::allowsGroup).toList();
    }

    private GroupListing listing(Map<Integer, ReadPosition> positions, List<GroupView> groups, CallContext context) {
        return new GroupListing(
                groups,
                ReplicaFreshness.select(
                        positions,
                        segments(groups.stream().map(GroupView::entry).toList(), context)));
    }

    /** Returns no segments for a pool group that the local catalogue lacks. */
    private Set<Integer> segments(@Nullable GroupEntry group, CallContext context) {
        return group == null ? Set.of() : segments(List.of(group), context);
    }

    /** Returns the meta segment and the segments of the pools. */
    private Set<Integer> segments(List<GroupEntry> groups, CallContext context) {
        Set<Integer> segments = new TreeSet<>(Set.of(META_SEGMENT));
        groups.stream()
                .flatMap(group -> group.pools().stream())
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .forEach(pool -> segments.add(pool.segment()));
        return segments;
    }

    /**
     * Finds the pool group. The catalogue remembers which instance the first attempt found, so a retry never changes a
     * later pool group of the same id.
     */
    private CompletableFuture<GroupEntry> existing(
            String kind, String id, Idempotency idempotency, CallContext context) {
        return catalogue
                .call(kind, RequestValidator.pool("id", id), idempotency, context)
                .submit(new CatalogueCommand.FindGroup(id))
                .thenApply(found -> {
                    if (Outcome.Replayed.unwrap(found.outcome()) instanceof Outcome.Rejected rejected
                            && rejected.reason() == Reason.NO_SUCH_POOL) {
                        context.scope().requireTarget(id);
                        throw noSuchGroup(id);
                    }
                    GroupEntry group = ((Outcome.GroupAccepted) Outcomes.accepted(found)).group();
                    context.scope().requireOwnGroup(group);
                    return group;
                });
    }

    private Written written(CommandResult result, CallContext context) {
        Outcome.GroupAccepted accepted = (Outcome.GroupAccepted) Outcomes.accepted(result);
        if (!Outcomes.isReplay(result)) {
            context.resolver().cacheGroup(accepted.group().id(), accepted.group());
        }
        return new Written(view(accepted.group(), context), accepted.changed(), result.token());
    }

    private GroupView view(GroupEntry group, CallContext context) {
        long size = 0;
        long allocated = 0;
        List<PoolEntry> opened = new ArrayList<>();
        for (String id : group.pools()) {
            PoolEntry pool = context.directory().byId(id);
            PoolUsage usage = pool == null ? null : context.directory().usage(pool.instance());
            if (pool != null && usage != null) {
                size += usage.size();
                allocated += usage.allocated();
                opened.add(pool);
            }
        }
        return new GroupView(
                group, size, allocated, new AddressStatusText(context.directory(), context.scope()).counts(opened));
    }

    private static RuntimeException noSuchGroup(String id) {
        return new Problem(Reason.NO_SUCH_POOL, "Pool group " + id + " does not exist.", "id", null).exception();
    }
}
