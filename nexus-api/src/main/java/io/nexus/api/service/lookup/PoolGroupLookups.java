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
 * Lookups where the pool may be a group. What this node has in memory is answered if the caller sets no condition, as for
 * a pool. Else each pool of the group is asked as if it had been named alone: what was found is answered also where another
 * pool could not be asked; nothing only if all agree, and the catalogue's owner has no other list of them. Thread-safe, never
 * blocks.
 */
public final class PoolGroupLookups {
    private static final Set<Integer> CATALOGUE = Set.of(META_SEGMENT);
    private static final ReadConsistency OWNER = new ReadConsistency(null, 0, true);
    /** How long the catalogue's owner is waited for where something was found. */
    private static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Lookups lookups;
    private final PoolResolver resolver;

    public PoolGroupLookups(Lookups lookups, PoolResolver resolver) {
        this.lookups = lookups;
        this.resolver = resolver;
    }

    /** @param poolId of a pool or a group; null: all */
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency demand, long deadlineNanos) {
        CompletableFuture<LookupResult> answer = poolId == null || resolver.isListedPool(poolId)
                ? lookups.bySubscriber(subscriber, poolId, demand, deadlineNanos)
                : new Search(subscriber, poolId, demand, deadlineNanos).answer();
        return answer.thenApply(found -> ofBestSpelling(subscriber, found));
    }

    /** Segments and pools answer separately, so they may have matched different spellings of the id. */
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

    /** By an id that is a group's, or that this node does not know. */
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
                    // The write may be in a pool that came to the group since.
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

        /** Looks again if this node's list of the group's pools was an old one. */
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
        // What is only offered may not be what the subscriber sits on.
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

    /** Offers only where there is nothing more. */
    private static List<Allocation> shown(List<Allocation> found) {
        boolean isMore = isAnyMoreThanOffered(found);
        return found.stream()
                .filter(allocation -> !isMore || !allocation.stage().isOffer())
                .sorted(LookupResult.DISPLAY_ORDER)
                .toList();
    }

    /** What is told is true of all that was read. */
    private static ReadPosition older(ReadPosition one, ReadPosition other) {
        boolean isOneOlder = one.stalenessMillis() < 0
                || (other.stalenessMillis() >= 0 && one.stalenessMillis() > other.stalenessMillis());
        return isOneOlder ? one : other;
    }
}
