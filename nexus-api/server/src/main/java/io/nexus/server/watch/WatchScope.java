package io.nexus.server.watch;

import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.access.ResolvedScope;
import io.nexus.server.service.access.Scope;
import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the pools, allocations, pool groups and ISPs of one watch to its credential's scope. It uses the scope's
 * contents as of the last {@link #refresh}, so that all values between two resyncs pass the same test. Only the serving
 * thread refreshes it; any thread may read it.
 */
final class WatchScope {
    static final WatchScope ALL = new WatchScope(Scope.ALL, List.of());
    private static final AddressConflict.Party UNKNOWN_PARTY = new AddressConflict.Party("", "", "");

    private final Scope scope;
    private final List<String> namedPools;
    /** Null if the scope is unlimited. */
    private volatile @Nullable ResolvedScope resolved;

    /**
     * Resolves the scope.
     *
     * @param namedPools the pools that the watch request names
     */
    WatchScope(Scope scope, List<String> namedPools) {
        this.scope = scope;
        this.namedPools = namedPools;
        this.resolved = scope.isUnlimited() ? null : scope.resolve();
    }

    boolean isUnlimited() {
        return scope.isUnlimited();
    }

    /** Returns the PERMISSION_DENIED error if the request names a pool outside the scope, or null. */
    @Nullable
    ProblemException refusal() {
        return namedPools.stream()
                .filter(pool -> !scope.allowsTarget(pool))
                .findFirst()
                .map(Scope::outsideTarget)
                .orElse(null);
    }

    /** Follows the changes of pool groups and ISPs. Returns true if they have changed the scope's contents. */
    boolean refresh() {
        ResolvedScope before = resolved;
        if (before == null || before.isCurrent()) {
            return false;
        }
        ResolvedScope after = scope.resolve();
        resolved = after;
        return !after.contents().equals(before.contents());
    }

    /** Returns a hash of the contents for resume tokens. It is 0 for an unlimited scope. */
    int hash() {
        ResolvedScope current = resolved;
        return current == null ? 0 : current.contents().hashCode();
    }

    boolean allowsPool(PoolEntry pool) {
        ResolvedScope current = resolved;
        return current == null || current.hasPool(pool);
    }

    /** Tests a value of a segment. A subtree with its own change source applies the scope itself. */
    boolean allows(Watched value) {
        ResolvedScope current = resolved;
        if (current == null) {
            return true;
        } else if (value instanceof Watched.Allocated allocated) {
            PoolEntry pool = allocated.view().pool();
            return pool != null && allowsPool(pool);
        } else if (value instanceof Watched.PoolConfig config) {
            return allowsPool(config.pool());
        } else if (value instanceof Watched.PoolThreshold threshold) {
            return allowsPool(threshold.pool());
        } else if (value instanceof Watched.BoundBlock block) {
            return allowsPool(block.pool());
        } else if (value instanceof Watched.PoolGroup group) {
            // An earlier revision of the group may have pools outside the scope.
            return current.hasGroup(group.group().id()) && scope.allowsGroup(group.group());
        }
        List<String> path = value.path();
        return path.get(0).equals(CatalogueSubtrees.ISPS) && scope.allowsIsp(path.get(1));
    }

    /** Hides the reporters of address conflicts from a limited watcher, because they may be another ISP's subscribers. */
    Watched redact(Watched value) {
        if (isUnlimited()
                || !(value instanceof Watched.Allocated allocated)
                || allocated.conflicts().isEmpty()) {
            return value;
        }
        return new Watched.Allocated(
                allocated.view(),
                allocated.conflicts().stream()
                        .map(conflict -> new AddressConflict(conflict.address(), conflict.holder(), UNKNOWN_PARTY))
                        .toList());
    }

    WatchChange redact(WatchChange change) {
        if (isUnlimited()) {
            return change;
        }
        Watched after = change.after();
        Watched before = change.before();
        return new WatchChange(
                change.key(), after == null ? null : redact(after), before == null ? null : redact(before));
    }
}
