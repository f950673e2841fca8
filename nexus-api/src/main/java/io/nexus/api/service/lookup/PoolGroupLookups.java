package io.nexus.api.service.lookup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.crdt.Token;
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
    private static final ReadConsistency OWNER = new ReadConsistency(null, 0, true);
    /** Time to wait for the catalogue's leader when the lookup already has a result to fall back on. */
    private static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Lookups lookups;
    private final PoolResolver resolver;

    public PoolGroupLookups(Lookups lookups, PoolResolver resolver) {
        this.lookups = lookups;
        this.resolver = resolver;
    }

    /**
     * Finds a subscriber's allocations.
     *
     * @param poolId the id of a pool or pool group; null for all pools
     */
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency demand, long deadlineNanos) {
        CompletableFuture<LookupResult> answer = poolId == null || resolver.isListedPool(poolId)
                ? lookups.bySubscriber(subscriber, poolId, demand, deadlineNanos)
                : new Search(subscriber, poolId, demand, deadlineNanos).answer();
        return answer.thenApply(found -> ofBestSpelling(subscriber, found));
    }

    /**
     * Keeps only the closest spelling of the id. Segments and pools are read separately and may match different ones.
     */
    private static LookupResult ofBestSpelling(String subscriber, LookupResult answer) {
        List<Allocation> all = answer.allocations();
        boolean isMixed = false;
        for (int i = 1; i < all.size(); i++) {
            isMixed |= !holder(all.get(i)).equals(holder(all.get(0)));
        }
        if (!isMixed) {
            return answer;
        }
        List<String> spellings = Ids.spellings(subscriber);
        String best = Collections.min(
                all.stream().map(PoolGroupLookups::holder).toList(), Comparator.comparingInt(spellings::indexOf));
        return new LookupResult(
                all.stream()
                        .filter(allocation -> holder(allocation).equals(best))
                        .toList(),
                answer.asOf());
    }

    private static String holder(Allocation allocation) {
        return allocation.owner().subscriber();
    }

    /** One lookup by an id that names a pool group or that this node does not know. */
    private final class Search {
        private final String subscriber;
        private final String id;
        private final ReadConsistency demand;
        private final long deadlineNanos;

        private Search(String subscriber, String id, ReadConsistency demand, long deadlineNanos) {
            this.subscriber = subscriber;
            this.id = id;
            this.demand = demand;
            this.deadlineNanos = deadlineNanos;
        }

        private CompletableFuture<LookupResult> answer() {
            GroupEntry group = resolver.localGroup(id);
            Token token = demand.token();
            return group == null || token == null || resolver.hasPoolInSegment(group, token.stream())
                    ? answer(group)
                    // The token's write may be in a pool that has joined the group since.
                    : lookups.level(demand, () -> CATALOGUE, deadlineNanos)
                            .thenCompose(level -> answer(resolver.localGroup(id)));
        }

        private CompletableFuture<LookupResult> answer(@Nullable GroupEntry group) {
            return look(group)
                    .thenCompose(answer -> answer.allocations().isEmpty() || demand.owner()
                            ? ofAllPools(group, answer)
                            : CompletableFuture.completedFuture(answer));
        }

        private CompletableFuture<LookupResult> look(@Nullable GroupEntry group) {
            return group == null
                    ? lookups.bySubscriber(subscriber, id, demand, deadlineNanos)
                    : inGroup(group, subscriber, demand, deadlineNanos);
        }

        /** Catches up the catalogue, and repeats the lookup if the pool group has changed. */
        private CompletableFuture<LookupResult> ofAllPools(@Nullable GroupEntry group, LookupResult answer) {
            boolean foundAny = !answer.allocations().isEmpty();
            long now = System.nanoTime();
            long until = now + Math.min(deadlineNanos - now, foundAny ? DOUBT_NANOS : Long.MAX_VALUE);
            CompletableFuture<LookupResult> sure = lookups.level(OWNER, () -> CATALOGUE, until)
                    .thenCompose(level -> {
                        GroupEntry latest = resolver.localGroup(id);
                        return Objects.equals(latest, group) ? CompletableFuture.completedFuture(answer) : look(latest);
                    });
            return foundAny ? sure.exceptionally(failure -> answer) : sure;
        }
    }

    private CompletableFuture<LookupResult> inGroup(
            GroupEntry group, String subscriber, ReadConsistency demand, long deadlineNanos) {
        Optional<LookupResult> atHand =
                demand.equals(ReadConsistency.LOCAL) ? lookups.atHand(subscriber, group.pools()) : Optional.empty();
        // An offer alone is inconclusive: the subscriber may hold a confirmed allocation in another pool.
        return atHand.filter(answer -> isAnyMoreThanOffered(answer.allocations()))
                .map(answer ->
                        CompletableFuture.completedFuture(new LookupResult(shown(answer.allocations()), answer.asOf())))
                .orElseGet(() -> CompletableFuture.completedFuture(group)
                        .thenComposeAsync(all -> ofEach(all, subscriber, demand, deadlineNanos), lookups::together));
    }

    private CompletableFuture<LookupResult> ofEach(
            GroupEntry group, String subscriber, ReadConsistency demand, long deadlineNanos) {
        List<CompletableFuture<LookupResult>> asked = group.pools().stream()
                .map(pool -> lookups.bySubscriber(subscriber, pool, demand, deadlineNanos))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .handle((done, thrown) -> together(asked))
                .thenCompose(Function.identity());
    }

    private static CompletableFuture<LookupResult> together(List<CompletableFuture<LookupResult>> asked) {
        List<Allocation> found = new ArrayList<>();
        Map<Integer, ReadPosition> asOf = new TreeMap<>();
        CompletableFuture<LookupResult> failed = null;
        for (CompletableFuture<LookupResult> each : asked) {
            if (each.isCompletedExceptionally()) {
                failed = each;
                continue;
            }
            found.addAll(each.join().allocations());
            each.join().asOf().forEach(part -> asOf.merge(part.segment(), part, PoolGroupLookups::older));
        }
        return found.isEmpty() && failed != null
                ? failed
                : CompletableFuture.completedFuture(new LookupResult(shown(found), List.copyOf(asOf.values())));
    }

    private static boolean isAnyMoreThanOffered(List<Allocation> found) {
        return found.stream().anyMatch(allocation -> !allocation.stage().isOffer());
    }

    /** Sorts the allocations, and drops offers if any allocation is confirmed. */
    private static List<Allocation> shown(List<Allocation> found) {
        boolean isMore = isAnyMoreThanOffered(found);
        return found.stream()
                .filter(allocation -> !isMore || !allocation.stage().isOffer())
                .sorted(LookupResult.DISPLAY_ORDER)
                .toList();
    }

    /** Returns the staler position, so that the reported bound holds for every read. */
    private static ReadPosition older(ReadPosition one, ReadPosition other) {
        boolean isOneOlder = one.stalenessMillis() < 0
                || (other.stalenessMillis() >= 0 && one.stalenessMillis() > other.stalenessMillis());
        return isOneOlder ? one : other;
    }
}
