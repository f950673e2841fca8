package io.nexus.server.service.access;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves ids for one request of a limited caller. An id outside the scope fails with PERMISSION_DENIED, whether or not
 * it exists. The check applies to each resolved entry, so it also covers a pool that the local directory lacks, and one
 * that is recreated in another address space during the request. Thread-safe; never blocks.
 */
final class ScopedPoolResolver extends PoolResolver {
    private final Scope scope;

    /** The permitted pool groups that this request has resolved. They may be newer than the local catalogue. */
    private final Set<GroupEntry> resolvedGroups = ConcurrentHashMap.newKeySet();

    ScopedPoolResolver(PoolResolver resolver, Scope scope) {
        super(resolver);
        this.scope = scope;
    }

    @Override
    public boolean isPermittedLocally(String id) {
        return scope.allowsTarget(id);
    }

    @Override
    public CompletableFuture<?> requirePermitted(String id, long deadlineNanos) {
        if (isPermittedLocally(id)) {
            return CompletableFuture.completedFuture(id);
        }
        return resolveGroup(id, deadlineNanos)
                .thenCompose(group -> group.isPresent()
                        ? CompletableFuture.completedFuture(id)
                        : resolvePool("pool_id", id, deadlineNanos).thenApply(pool -> id));
    }

    @Override
    public CompletableFuture<PoolEntry> resolvePool(String field, String poolId, long deadlineNanos) {
        return checked(poolId, super.resolvePool(field, poolId, deadlineNanos));
    }

    @Override
    public CompletableFuture<PoolEntry> fetchPool(String field, String poolId, long deadlineNanos) {
        return checked(poolId, super.fetchPool(field, poolId, deadlineNanos));
    }

    @Override
    public CompletableFuture<Optional<GroupEntry>> resolveGroup(String id, long deadlineNanos) {
        return super.resolveGroup(id, deadlineNanos).thenApply(this::checked);
    }

    @Override
    public CompletableFuture<Optional<GroupEntry>> fetchGroup(String id, long deadlineNanos) {
        return super.fetchGroup(id, deadlineNanos).thenApply(this::checked);
    }

    @Override
    public @Nullable GroupEntry localGroup(String id) {
        GroupEntry group = super.localGroup(id);
        return group != null && scope.allowsGroup(group) ? group : null;
    }

    private CompletableFuture<PoolEntry> checked(String poolId, CompletableFuture<PoolEntry> resolved) {
        return resolved.handle((pool, thrown) -> {
            if (pool == null) {
                Problem problem = Problems.of(thrown);
                if (problem.reason() == Reason.NO_SUCH_POOL) {
                    scope.requireTarget(poolId);
                }
                throw problem.exception();
            }
            if (!scope.allowsPool(pool) && !isInResolvedGroup(pool)) {
                throw Scope.outsideTarget(poolId);
            }
            return pool;
        });
    }

    private Optional<GroupEntry> checked(Optional<GroupEntry> resolved) {
        resolved.ifPresent(group -> {
            if (!scope.allowsGroup(group)) {
                throw Scope.outsideTarget(group.id());
            }
            resolvedGroups.add(group);
        });
        return resolved;
    }

    private boolean isInResolvedGroup(PoolEntry pool) {
        return resolvedGroups.stream()
                .anyMatch(group -> group.space().equals(pool.spec().space())
                        && group.pools().contains(pool.spec().id()));
    }
}
