package io.nexus.api.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.GroupEntry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells ids of groups from ids of pools: from this node's directory, and where that knows neither, by the word of the
 * meta group's owner, which is kept for a second. Thread-safe, never blocks.
 */
public final class PoolGroupFinder {
    private static final long KEEP_NANOS = 1_000_000_000L;
    private static final int KEPT_MAX = 10_000;

    private final CatalogueDirectory directory;
    private final PoolFinder pools;
    private final CommandRouter router;
    private final CommandIds ids;
    private final LongSupplier nanoClock;
    private final Map<String, Kept> kept = new ConcurrentHashMap<>();

    public PoolGroupFinder(
            CatalogueDirectory directory,
            PoolFinder pools,
            CommandRouter router,
            CommandIds ids,
            LongSupplier nanoClock) {
        this.directory = directory;
        this.pools = pools;
        this.router = router;
        this.ids = ids;
        this.nanoClock = nanoClock;
    }

    private record Kept(Optional<GroupEntry> group, long sinceNanos) {}

    /** The group of this id as far as this node knows, without asking anybody. */
    public @Nullable GroupEntry here(String id) {
        GroupEntry local = directory.group(id);
        if (local != null) {
            return newer(local).orElse(local);
        }
        Kept known = kept.get(id);
        return known != null && isYoung(known) ? known.group.orElse(null) : null;
    }

    /** True if the id is a pool's by this node's catalogue: what was heard of it elsewhere may be over. */
    public boolean isPool(String id) {
        return here(id) == null && pools.isListed(id);
    }

    /** True if a pool of the group is in the segment, as far as this node knows. */
    public boolean isIn(GroupEntry group, int segment) {
        return group.pools().stream().anyMatch(pool -> pools.isIn(pool, segment));
    }

    /** True if the pool is in a group, as far as this node knows. */
    public boolean hasPool(String poolId) {
        return directory.groups().stream().anyMatch(group -> group.pools().contains(poolId));
    }

    /** The group of this id; empty: it is a pool's, or nothing's. */
    public CompletableFuture<Optional<GroupEntry>> find(String id, long deadlineNanos) {
        GroupEntry local = directory.group(id);
        if (local != null) {
            return CompletableFuture.completedFuture(newer(local));
        }
        if (pools.knows(id)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Kept known = kept.get(id);
        return known != null && isYoung(known)
                ? CompletableFuture.completedFuture(known.group)
                : ask(id, deadlineNanos);
    }

    /** What the owner said a moment ago, where this node has not heard of it yet. */
    private Optional<GroupEntry> newer(GroupEntry local) {
        Kept known = kept.get(local.id());
        return known != null
                        && isYoung(known)
                        && known.group.isPresent()
                        && known.group.get().instance() == local.instance()
                        && known.group.get().revision() > local.revision()
                ? known.group
                : Optional.of(local);
    }

    private boolean isYoung(Kept known) {
        return nanoClock.getAsLong() - known.sinceNanos < KEEP_NANOS;
    }

    /** By the word of the meta group's owner. */
    public CompletableFuture<Optional<GroupEntry>> ask(String id, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new FindGroup(id), deadlineNanos)
                .thenApply(decided -> {
                    Optional<GroupEntry> group = decided.outcome() instanceof Outcome.GroupAccepted accepted
                            ? Optional.of(accepted.group())
                            : Optional.empty();
                    keep(id, group);
                    return group;
                });
    }

    public void keep(String id, Optional<GroupEntry> group) {
        if (kept.size() >= KEPT_MAX) {
            kept.clear(); // rare and cheap: whoever was forgotten is asked for again
        }
        kept.put(id, new Kept(group, nanoClock.getAsLong()));
    }
}
