package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.crdt.Token;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.LinearizableReader.LeaderResult;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One lookup that the fast path of {@link ReadCoordinator} could not answer. It proceeds in three stages.
 *
 * <ol>
 *   <li>It waits briefly for the write that the consistency token names.
 *   <li>It reads the local replicas. If they have nothing, it reads them again after a shared read barrier.
 *   <li>It sends the query to the leaders of the segments whose replicas are too stale, lack the token's write or are
 *       not intact. If the result is still empty, it asks every leader that has not confirmed "not found".
 * </ol>
 *
 * <p>A segment is <em>vacant</em> if it has no pool in which the query could match. If the leader of a vacant segment
 * does not respond, the meta group's leader confirms the catalogue instead. The lookup then tests the segment again,
 * because the catalogue may have gained a pool there.
 *
 * <p>A replica that is not intact answers only if the caller has no consistency requirement and the leader is
 * unreachable. Its rows are most likely correct, and more useful to such a caller than an error. The result then reports
 * an unknown staleness.
 *
 * <p>The stages run on different threads but one after another, so the mutable state needs no lock.
 */
final class PendingLookup {
    /** Time to wait for the leader when a replica that is not intact has a result to fall back on. */
    private static final long FALLBACK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Context context;
    private final LookupQuery query;
    private final Set<Integer> segments;
    private final Set<Integer> allSegments;
    private final ReadConsistency consistency;
    private final long deadlineNanos;

    /** The results so far, by segment. A leader's result replaces that of the local replica. */
    private Map<Integer, SegmentRead> reads = new TreeMap<>();

    /** Whether a confirmed read has shown that the queried pool is open in its segment. */
    private boolean poolOpen;

    /** The segment whose local replica lacks the token's write, or -1. Only its own leader can answer for it. */
    private volatile int segmentBehindToken = -1;

    /** The components that all lookups share. */
    record Context(
            ClusterView cluster,
            PoolDirectory directory,
            StoreReader reader,
            LocalReplicas replicas,
            ReadBarrier barrier,
            LeaderReads leaders,
            Executor executor) {}

    /**
     * @param segments the segments that can hold the result according to the local directory
     * @param allSegments the segments to search if the local directory turns out to be out of date
     */
    PendingLookup(
            Context context,
            LookupQuery query,
            Set<Integer> segments,
            Set<Integer> allSegments,
            ReadConsistency consistency,
            long deadlineNanos) {
        this.context = context;
        this.query = query.withToken(consistency.token());
        this.segments = segments;
        this.allSegments = allSegments;
        this.consistency = consistency;
        this.deadlineNanos = deadlineNanos;
    }

    CompletableFuture<LookupResult> start() {
        Set<Integer> fromLeaders = consistency.linearizable() ? segments : Set.of();
        Token token = consistency.token();
        if (token == null || !segments.contains(token.stream())) {
            return CompletableFuture.completedFuture(fromLeaders).thenComposeAsync(this::read, context.executor);
        }
        return context.barrier.afterToken(token, consistency, deadlineNanos, hasWrite -> {
            Set<Integer> required = new TreeSet<>(fromLeaders);
            if (!hasWrite) {
                segmentBehindToken = token.stream();
                required.add(token.stream());
            }
            return read(required);
        });
    }

    /**
     * Reads each segment from its local replica or its leader. Blocks on disk.
     *
     * @param required the segments that must be read from their leaders even if the local replica is intact
     */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    private CompletableFuture<LookupResult> read(Set<Integer> required) {
        if (required.isEmpty() && context.replicas.areIntact(segments)) {
            reads = readLocal(segments);
            return hasAllocations(reads) || consistency.isStrict() ? finishOrAskLeaders() : confirmMiss();
        }
        Set<Integer> fromLeaders = new TreeSet<>(required);
        segments.stream().filter(segment -> !context.replicas.isIntact(segment)).forEach(fromLeaders::add);
        Set<Integer> fromReplicas = new TreeSet<>(segments);
        fromReplicas.removeAll(fromLeaders);
        reads = readLocal(fromReplicas);
        if (fromLeaders.isEmpty()) {
            return finishOrAskLeaders();
        }
        Map<Integer, SegmentRead> fallback = consistency.isStrict() ? Map.of() : readLocal(segments);
        boolean hasFallback = hasAllocations(fallback);
        return askLeaders(
                        fromLeaders,
                        ReadBarrier.failureReason(consistency),
                        hasFallback ? FALLBACK_TIMEOUT_NANOS : Long.MAX_VALUE)
                .handle((done, failure) -> {
                    if (failure == null) {
                        return finishOrAskLeaders();
                    }
                    return hasFallback
                            ? CompletableFuture.completedFuture(SegmentRead.merge(fallback.values(), System.nanoTime()))
                            : CompletableFuture.<LookupResult>failedFuture(failure);
                })
                .thenCompose(Function.identity());
    }

    /** Continues after a local read that found nothing. Many lookups share the barrier, so it costs less than a query each. */
    CompletableFuture<LookupResult> confirmMiss() {
        return context.barrier
                .shared(segments, deadlineNanos)
                .thenComposeAsync(this::readAfterBarrier, context.executor);
    }

    /** Repeats the local read. For each replica that has caught up, an empty result is now confirmed. */
    private CompletableFuture<LookupResult> readAfterBarrier(Map<Integer, Long> caughtUpAt) {
        if (context.replicas.areIntact(segments)) {
            reads = readLocal(segments);
            boolean isOpen = false;
            for (int segment : caughtUpAt.keySet()) {
                isOpen |= context.reader.isPoolOpen(query, segment);
            }
            if (context.replicas.areIntact(segments)) { // a replica may have become suspect during the read
                caughtUpAt.forEach(
                        (segment, nanos) -> reads.computeIfPresent(segment, (key, read) -> read.caughtUpAt(nanos)));
                poolOpen = isOpen;
                Long catalogueNanos = caughtUpAt.get(META_SEGMENT);
                if (catalogueNanos != null) {
                    reads.put(
                            META_SEGMENT,
                            context.replicas.currentState(META_SEGMENT).caughtUpAt(catalogueNanos));
                    confirmVacantSegments(catalogueNanos);
                }
                return finishOrAskLeaders();
            }
        }
        return read(Set.of());
    }

    /**
     * Finishes if the reads so far suffice. The loop ends, because each round confirms at least one more segment or
     * finds that a segment is no longer vacant.
     */
    private CompletableFuture<LookupResult> finishOrAskLeaders() {
        if (!reads.keySet().containsAll(segments)) {
            Set<Integer> unread = new TreeSet<>(segments);
            unread.removeAll(reads.keySet());
            return askLeaders(unread, ReadBarrier.failureReason(consistency), Long.MAX_VALUE)
                    .thenCompose(done -> finishOrAskLeaders());
        }
        long now = System.nanoTime();
        long bound = consistency.maxStalenessMillis();
        Set<Integer> tooStale = bound == 0 ? Set.of() : segmentsWhere(read -> read.mayExceed(bound, now));
        Set<Integer> remaining = tooStale.isEmpty() && !hasAllocations(reads) ? neededForNotFound() : tooStale;
        if (remaining.isEmpty()) {
            return CompletableFuture.completedFuture(SegmentRead.merge(reads.values(), now));
        }
        Reason failureReason = tooStale.isEmpty() ? Reason.OWNER_UNREACHABLE : Reason.STALE_READ;
        return askLeaders(remaining, failureReason, Long.MAX_VALUE).thenCompose(done -> finishOrAskLeaders());
    }

    /**
     * Returns the segments whose leaders must still confirm an empty result.
     *
     * <p>An allocation is stored in the segment of its pool, so that segment's leader suffices while the pool is open
     * there. If the pool is unknown or deleted, a pool in any other segment may have replaced it, and all segments
     * must be confirmed.
     */
    private Set<Integer> neededForNotFound() {
        Set<Integer> confirmed = segmentsWhere(SegmentRead::confirmed);
        Set<Integer> needed = new TreeSet<>(segments);
        needed.removeAll(confirmed);
        if (needed.isEmpty() && !poolOpen) {
            boolean isCatalogueConfirmed = confirmed.contains(META_SEGMENT);
            needed.addAll(allSegments);
            needed.addAll(isCatalogueConfirmed ? context.reader.segments() : Set.of());
            needed.removeAll(confirmed);
            needed.removeIf(segment -> isCatalogueConfirmed && isVacant(segment));
            if (needed.isEmpty() && !isCatalogueConfirmed && ReplicaFreshness.isCatalogueStale(context.cluster)) {
                needed.add(META_SEGMENT); // the catalogue may list a segment that this node does not know yet
            }
        }
        return needed;
    }

    /** Sends the query to the leaders and adds their results to {@link #reads}. */
    private CompletableFuture<Void> askLeaders(Set<Integer> targets, Reason failureReason, long timeoutNanos) {
        long now = System.nanoTime();
        long untilNanos = now + Math.min(deadlineNanos - now, timeoutNanos);
        return context.leaders
                .readAll(new LeaderReads.Request(query, failureReason, untilNanos, this::isVacant), targets)
                .thenCompose(context.barrier::awaitCatalogue)
                .thenAccept(results -> {
                    for (LeaderResult result : results) {
                        ConsistencyTokenValidator.requireWrite(consistency.token(), result);
                        reads.put(result.segment(), SegmentRead.ofLeader(result, now));
                        poolOpen |= result.poolOpen();
                    }
                    if (results.stream().anyMatch(result -> result.segment() == META_SEGMENT)) {
                        confirmVacantSegments(now);
                    }
                });
    }

    /** @param catalogueNanos the local catalogue has every write that was acknowledged before this time */
    private void confirmVacantSegments(long catalogueNanos) {
        for (int segment : segments) {
            SegmentRead read = reads.get(segment);
            if ((read == null || !read.confirmed()) && isVacant(segment)) {
                reads.put(segment, context.replicas.currentState(segment).caughtUpAt(catalogueNanos));
            }
        }
    }

    private boolean isVacant(int segment) {
        return segment != segmentBehindToken
                && context.replicas.isIntact(META_SEGMENT)
                && !context.directory.hasPool(segment, query::mayMatch);
    }

    private Map<Integer, SegmentRead> readLocal(Set<Integer> targets) {
        return context.replicas.read(query, targets, consistency.isStrict());
    }

    private Set<Integer> segmentsWhere(Predicate<SegmentRead> condition) {
        Set<Integer> matching = new TreeSet<>();
        for (SegmentRead read : reads.values()) {
            if (condition.test(read)) {
                matching.add(read.segment());
            }
        }
        return matching;
    }

    private static boolean hasAllocations(Map<Integer, SegmentRead> reads) {
        for (SegmentRead read : reads.values()) {
            if (!read.allocations().isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
