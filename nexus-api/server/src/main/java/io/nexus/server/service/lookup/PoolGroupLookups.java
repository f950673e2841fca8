package io.nexus.server.service.lookup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.crdt.Token;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a subscriber by an id that may name a pool or a pool group.
 *
 * <p>For a pool group, a lookup without a consistency requirement first tries the in-memory data. Otherwise it queries
 * each pool of the group separately. Allocations that it finds are returned even if another pool's lookup fails. An
 * empty result requires that every pool confirms it and that the catalogue's leader confirms the list of pools.
 * Thread-safe; never blocks.
 */
public final class PoolGroupLookups {
    private static final Set<Integer> CATALOGUE = Set.of(META_SEGMENT);
    /** Time to wait for the catalogue's leader when the lookup already has a result to fall back on. */
    private static final long FALLBACK_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Lookups lookups;

    public PoolGroupLookups(Lookups lookups) {
        this.lookups = lookups;
    }

    /**
     * Finds a subscriber's allocations.
     *
     * @param poolId the id of a pool or pool group; null for all pools
     */
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency consistency, CallContext context) {
        return poolId == null || context.resolver().isPermittedLocally(poolId)
                ? find(subscriber, poolId, consistency, context)
                : context.resolver()
                        .requirePermitted(poolId, context.deadlineNanos())
                        .thenCompose(permitted -> find(subscriber, poolId, consistency, context));
    }

    private CompletableFuture<LookupResult> find(
            String subscriber, @Nullable String poolId, ReadConsistency consistency, CallContext context) {
        CompletableFuture<LookupResult> result =
                poolId == null || context.resolver().isListedPool(poolId)
                        ? lookups.bySubscriber(subscriber, poolId, consistency, context)
                        : new GroupLookup(subscriber, poolId, consistency, context).run();
        return result.thenApply(found -> keepBestSpelling(subscriber, found));
    }

    /**
     * Keeps only the closest spelling of the id. Segments and pools are read separately and may match different ones.
     */
    private static LookupResult keepBestSpelling(String subscriber, LookupResult result) {
        List<Allocation> all = result.allocations();
        boolean isMixed = false;
        for (int i = 1; i < all.size(); i++) {
            isMixed |= !holder(all.get(i)).equals(holder(all.get(0)));
        }
        if (!isMixed) {
            return result;
        }
        List<String> spellings = Ids.spellings(subscriber);
        String best = Collections.min(
                all.stream().map(PoolGroupLookups::holder).toList(), Comparator.comparingInt(spellings::indexOf));
        return new LookupResult(
                all.stream()
                        .filter(allocation -> holder(allocation).equals(best))
                        .toList(),
                result.asOf());
    }

    private static String holder(Allocation allocation) {
        return allocation.holder().subscriber();
    }

    /** One lookup by an id that names a pool group or that this node does not know. */
    private final class GroupLookup {
        private final String subscriber;
        private final String id;
        private final ReadConsistency consistency;
        private final CallContext context;

        private GroupLookup(String subscriber, String id, ReadConsistency consistency, CallContext context) {
            this.subscriber = subscriber;
            this.id = id;
            this.consistency = consistency;
            this.context = context;
        }

        private CompletableFuture<LookupResult> run() {
            GroupEntry group = context.resolver().localGroup(id);
            Token token = consistency.token();
            return group == null || token == null || context.resolver().hasPoolInSegment(group, token.stream())
                    ? run(group)
                    // The token's write may be in a pool that has joined the group since.
                    : lookups.awaitConsistency(consistency, () -> CATALOGUE, context.deadlineNanos())
                            .thenCompose(caughtUpAt -> run(context.resolver().localGroup(id)));
        }

        private CompletableFuture<LookupResult> run(@Nullable GroupEntry group) {
            return search(group)
                    .thenCompose(result -> result.allocations().isEmpty() || consistency.linearizable()
                            ? recheckPoolList(group, result)
                            : CompletableFuture.completedFuture(result));
        }

        private CompletableFuture<LookupResult> search(@Nullable GroupEntry group) {
            return group == null
                    ? lookups.bySubscriber(subscriber, id, consistency, context)
                    : searchGroup(group, subscriber, consistency, context);
        }

        /** Catches up the catalogue, and repeats the lookup if the pool group has changed. */
        private CompletableFuture<LookupResult> recheckPoolList(@Nullable GroupEntry group, LookupResult result) {
            boolean foundAny = !result.allocations().isEmpty();
            long now = System.nanoTime();
            long untilNanos =
                    now + Math.min(context.deadlineNanos() - now, foundAny ? FALLBACK_TIMEOUT_NANOS : Long.MAX_VALUE);
            CompletableFuture<LookupResult> confirmed = lookups.awaitConsistency(
                            ReadConsistency.LINEARIZABLE, () -> CATALOGUE, untilNanos)
                    .thenCompose(caughtUpAt -> {
                        GroupEntry latest = context.resolver().localGroup(id);
                        return Objects.equals(latest, group)
                                ? CompletableFuture.completedFuture(result)
                                : search(latest);
                    });
            return foundAny ? confirmed.exceptionally(failure -> result) : confirmed;
        }
    }

    private CompletableFuture<LookupResult> searchGroup(
            GroupEntry group, String subscriber, ReadConsistency consistency, CallContext context) {
        Optional<LookupResult> cached = consistency.equals(ReadConsistency.LOCAL)
                ? lookups.bySubscriberCached(subscriber, group.pools(), context)
                : Optional.empty();
        // An offer alone is inconclusive: the subscriber may hold a confirmed allocation in another pool.
        return cached.filter(result -> hasConfirmed(result.allocations()))
                .map(result -> CompletableFuture.completedFuture(
                        new LookupResult(visibleAllocations(result.allocations()), result.asOf())))
                .orElseGet(() -> CompletableFuture.completedFuture(group)
                        .thenComposeAsync(
                                all -> searchEachPool(all, subscriber, consistency, context), lookups::runBatch));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    private CompletableFuture<LookupResult> searchEachPool(
            GroupEntry group, String subscriber, ReadConsistency consistency, CallContext context) {
        List<CompletableFuture<LookupResult>> perPool = group.pools().stream()
                .map(pool -> lookups.bySubscriber(subscriber, pool, consistency, context))
                .toList();
        return CompletableFuture.allOf(perPool.toArray(CompletableFuture[]::new))
                .handle((done, thrown) -> merge(perPool))
                .thenCompose(Function.identity());
    }

    private static CompletableFuture<LookupResult> merge(List<CompletableFuture<LookupResult>> perPool) {
        List<Allocation> found = new ArrayList<>();
        Map<Integer, ReadPosition> asOf = new TreeMap<>();
        CompletableFuture<LookupResult> failed = null;
        for (CompletableFuture<LookupResult> lookup : perPool) {
            if (lookup.isCompletedExceptionally()) {
                failed = lookup;
                continue;
            }
            found.addAll(lookup.join().allocations());
            lookup.join()
                    .asOf()
                    .forEach(position -> asOf.merge(position.segment(), position, PoolGroupLookups::staler));
        }
        return found.isEmpty() && failed != null
                ? failed
                : CompletableFuture.completedFuture(
                        new LookupResult(visibleAllocations(found), List.copyOf(asOf.values())));
    }

    private static boolean hasConfirmed(List<Allocation> found) {
        return found.stream().anyMatch(allocation -> !allocation.stage().isOffer());
    }

    /** Sorts the allocations, and drops offers if any allocation is confirmed. */
    private static List<Allocation> visibleAllocations(List<Allocation> found) {
        boolean hasConfirmed = hasConfirmed(found);
        return found.stream()
                .filter(allocation -> !hasConfirmed || !allocation.stage().isOffer())
                .sorted(LookupResult.DISPLAY_ORDER)
                .toList();
    }

    /** Returns the staler position, so that the reported bound holds for every read. */
    private static ReadPosition staler(ReadPosition first, ReadPosition second) {
        boolean isFirstStaler = first.stalenessMillis() < 0
                || (second.stalenessMillis() >= 0 && first.stalenessMillis() > second.stalenessMillis());
        return isFirstStaler ? first : second;
    }
}
