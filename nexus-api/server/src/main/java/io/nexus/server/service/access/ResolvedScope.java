package io.nexus.server.service.access;

import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of a limited {@link Scope} at one moment. A watch filters with it, so that it can tell when the data
 * that it has sent no longer matches the scope. Immutable.
 */
public final class ResolvedScope {
    private final CatalogueDirectory catalogue;
    private final long changeCount;
    private final PoolSet pools;
    private final Set<String> groups;
    private final String contents;

    ResolvedScope(Scope scope, List<String> isps, CatalogueDirectory catalogue, Supplier<PoolSet> currentPools) {
        this.catalogue = catalogue;
        this.changeCount = catalogue.changeCount(); // Read first, so that a concurrent change outdates this object.
        this.pools = currentPools.get();
        this.groups = catalogue.groups().stream()
                .filter(scope::allowsGroup)
                .map(GroupEntry::id)
                .collect(Collectors.toUnmodifiableSet());
        this.contents = Stream.of(pools.ids(), pools.spaces(), groups, isps)
                .map(names -> String.join(",", new TreeSet<>(names)))
                .collect(Collectors.joining(";"));
    }

    /** Returns false if a pool group or an ISP has changed since this object was created. */
    public boolean isCurrent() {
        return changeCount == catalogue.changeCount();
    }

    public boolean hasPool(PoolEntry pool) {
        return pools.contains(pool);
    }

    public boolean hasGroup(String groupId) {
        return groups.contains(groupId);
    }

    /** Returns a text that is equal for equal contents, on every node. */
    public String contents() {
        return contents;
    }
}
