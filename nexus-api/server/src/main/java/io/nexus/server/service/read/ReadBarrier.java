package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.LinearizableReader.LeaderResult;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Waits until local replicas have caught up with their leaders, like Raft's ReadIndex on a follower: each leader
 * confirms its leadership and returns its position, and this node waits until its replica reaches that position.
 *
 * <p>A barrier returns a map from each segment that caught up to the local {@link System#nanoTime} at which its leader
 * was asked. The replica has every write that was acknowledged before that time. Thread-safe; never blocks.
 */
final class ReadBarrier {
    /** Time to wait for one specific write: that of a consistency token, or the catalogue's latest. */
    private static final long WRITE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A replica that needs longer than this is unlikely to catch up soon. */
    private static final long CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The timeout of a shared barrier for one lookup, which can cheaply ask the leader instead. */
    private static final long SHARED_TIMEOUT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    /** Each further lookup adds this much, because their separate queries would burden a node that is already busy. */
    private static final long SHARED_TIMEOUT_NANOS_PER_LOOKUP = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SHARED_TIMEOUT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    /** A lookup spends at most one part in this many of its remaining time at a shared barrier. */
    private static final int SHARED_TIME_DIVISOR = 3;

    /** A wait ends this long before the caller's deadline, so that the caller still receives the reason. */
    private static final long DEADLINE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Set<Integer> CATALOGUE = Set.of(META_SEGMENT);

    private final ClusterView cluster;
    private final PoolDirectory directory;
    private final PositionWaiters waiters;
    private final LocalReplicas replicas;
    private final LeaderReads leaders;
    private final LookupThreads executor;
    private final ReadBarrierBatcher batcher = new ReadBarrierBatcher(this::runSharedRound);

    ReadBarrier(
            ClusterView cluster,
            PoolDirectory directory,
            PositionWaiters waiters,
            LocalReplicas replicas,
            LeaderReads leaders,
            LookupThreads executor) {
        this.cluster = cluster;
        this.directory = directory;
        this.waiters = waiters;
        this.replicas = replicas;
        this.leaders = leaders;
        this.executor = executor;
    }

    /** Returns the reason with which a read fails if it needs a leader and cannot reach it. */
    static Reason failureReason(ReadConsistency consistency) {
        return consistency.isStrict() && !consistency.linearizable() ? Reason.STALE_READ : Reason.OWNER_UNREACHABLE;
    }

    /**
     * Catches up the replicas, including the catalogue's, that do not meet the requirement. Fails if one cannot.
     *
     * @param segments see {@link ConsistencyWaiter#awaitConsistency}
     * @param caughtUpAt the result of an earlier barrier of the same request
     */
    CompletableFuture<Map<Integer, Long>> require(
            ReadConsistency consistency,
            Supplier<Set<Integer>> segments,
            Map<Integer, Long> caughtUpAt,
            long deadlineNanos) {
        return new RequiredBarrier(consistency, segments, caughtUpAt, deadlineNanos).nextRound();
    }

    /** Catches up the segments and the catalogue. Omits those whose leader is unreachable or whose replica is late. */
    CompletableFuture<Map<Integer, Long>> bestEffort(
            LookupQuery query, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return new BestEffortBarrier(query, segments, catchUpDeadline(deadlineNanos)).nextRound();
    }

    /**
     * Joins a brief best-effort barrier that concurrent lookups of the same segments share. If a leader is missing, the
     * barrier catches up the catalogue too, from which each lookup can tell whether it needs that leader.
     */
    CompletableFuture<Map<Integer, Long>> shared(Set<Integer> segments, long deadlineNanos) {
        long limitNanos = (deadlineNanos - System.nanoTime()) / SHARED_TIME_DIVISOR;
        if (limitNanos < 2 * SHARED_TIMEOUT_NANOS_MIN) {
            return CompletableFuture.completedFuture(Map.of()); // too little time for two rounds
        }
        CompletableFuture<Map<Integer, Long>> joined = batcher.join(segments);
        // A lookup waits for two rounds at most, so one with enough time needs no timer.
        return limitNanos >= 2 * SHARED_TIMEOUT_NANOS_MAX
                ? joined
                : joined.completeOnTimeout(Map.of(), limitNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Waits briefly for the token's write and then calls {@code next} on the executor, with whether the local replica
     * has the write. A linearizable read does not wait, because it asks the leader anyway. Fails with WRITE_LOST if a
     * recovery may have discarded the write.
     */
    <T> CompletableFuture<T> afterToken(
            Token token,
            ReadConsistency consistency,
            long deadlineNanos,
            Function<Boolean, CompletableFuture<T>> next) {
        long timeoutNanos =
                consistency.linearizable() ? 0 : Math.min(WRITE_TIMEOUT_NANOS, deadlineNanos - System.nanoTime());
        return waiters.await(token, timeoutNanos)
                .thenComposeAsync(
                        coverage -> {
                            if (coverage == Coverage.LOST) {
                                throw ConsistencyTokenValidator.writeLost(token);
                            }
                            return next.apply(coverage == Coverage.SATISFIED);
                        },
                        executor);
    }

    /** If the results include the meta group's, waits until the local catalogue has reached that position. */
    CompletableFuture<List<LeaderResult>> awaitCatalogue(List<LeaderResult> results) {
        for (LeaderResult result : results) {
            if (result.segment() == META_SEGMENT) {
                return awaitPosition(result, WRITE_TIMEOUT_NANOS)
                        .thenApplyAsync(
                                coverage -> {
                                    if (coverage == Coverage.NOT_YET) {
                                        throw Problem.retry(
                                                        Reason.STALE_READ,
                                                        RETRY_AFTER,
                                                        "This node's catalogue is behind its leader, so it may not know every pool."
                                                                + " Retry, or use another node.")
                                                .exception();
                                    }
                                    return results;
                                },
                                executor);
            }
        }
        return CompletableFuture.completedFuture(results);
    }

    /** Completes on a lookup thread, where the waiting lookups continue without a task each. */
    private CompletableFuture<Map<Integer, Long>> runSharedRound(Set<Integer> segments, int lookups) {
        long now = System.nanoTime();
        long timeoutNanos = Math.min(
                SHARED_TIMEOUT_NANOS_MAX, SHARED_TIMEOUT_NANOS_MIN + (lookups - 1) * SHARED_TIMEOUT_NANOS_PER_LOOKUP);
        return tryCatchUp(LookupQuery.POSITION, segments, segment -> true, now + timeoutNanos)
                .completeOnTimeout(Set.of(), timeoutNanos, TimeUnit.NANOSECONDS)
                .thenApplyAsync(
                        caughtUp -> {
                            Map<Integer, Long> caughtUpAt = new TreeMap<>();
                            caughtUp.forEach(segment -> caughtUpAt.put(segment, now));
                            return caughtUpAt;
                        },
                        executor::executeShared);
    }

    /** Returns the segments whose leaders respond and whose replicas catch up in time. Never fails. */
    private CompletableFuture<Set<Integer>> tryCatchUp(
            LookupQuery query, Set<Integer> segments, IntPredicate isDispensable, long untilNanos) {
        return leaders.readAvailable(
                        new LeaderReads.Request(query, Reason.OWNER_UNREACHABLE, untilNanos, isDispensable), segments)
                .thenCompose(results -> awaitPositions(results, untilNanos))
                .exceptionally(failure -> Set.of());
    }

    /** Returns the segments whose replicas reach their leaders' positions in time. */
    private CompletableFuture<Set<Integer>> awaitPositions(List<LeaderResult> results, long untilNanos) {
        CompletableFuture<Set<Integer>> caughtUp = CompletableFuture.completedFuture(new TreeSet<>());
        for (LeaderResult result : results) {
            caughtUp = caughtUp.thenCombine(
                    awaitPosition(result, untilNanos - System.nanoTime()), (segments, coverage) -> {
                        if (coverage == Coverage.SATISFIED) {
                            segments.add(result.segment());
                        }
                        return segments;
                    });
        }
        return caughtUp;
    }

    private CompletableFuture<Coverage> awaitPosition(LeaderResult result, long timeoutNanos) {
        return waiters.await(new Token(result.segment(), result.incarnation(), result.seq()), timeoutNanos);
    }

    private static long catchUpDeadline(long deadlineNanos) {
        long now = System.nanoTime();
        return now + Math.min(CATCH_UP_TIMEOUT_NANOS, deadlineNanos - DEADLINE_MARGIN_NANOS - now);
    }

    /** One call of {@link #require}. It runs in rounds, because a newer catalogue can add segments to the read. */
    private final class RequiredBarrier {
        private final ReadConsistency consistency;
        private final Supplier<Set<Integer>> segments;
        private final long deadlineNanos;
        private final Map<Integer, Long> caughtUpAt;
        private boolean hasAwaitedToken;
        private boolean isWriteMissing;
        private boolean hasShared;

        private RequiredBarrier(
                ReadConsistency consistency,
                Supplier<Set<Integer>> segments,
                Map<Integer, Long> caughtUpAt,
                long deadlineNanos) {
            this.consistency = consistency;
            this.segments = segments;
            this.caughtUpAt = new TreeMap<>(caughtUpAt);
            this.deadlineNanos = deadlineNanos;
        }

        private CompletableFuture<Map<Integer, Long>> nextRound() {
            Set<Integer> relevant = new TreeSet<>(segments.get());
            Token token = consistency.token();
            boolean mayLackPools = relevant.isEmpty() || (token != null && mayBeInUnknownPool(token, relevant));
            relevant.add(META_SEGMENT);
            if (token != null && !hasAwaitedToken && relevant.contains(token.stream())) {
                hasAwaitedToken = true;
                return afterToken(token, consistency, deadlineNanos, hasWrite -> {
                    isWriteMissing = !hasWrite;
                    return nextRound();
                });
            }
            Set<Integer> remaining = new TreeSet<>();
            for (int segment : relevant) {
                boolean needsCatalogue = segment == META_SEGMENT && mayLackPools;
                if (!caughtUpAt.containsKey(segment) && (needsCatalogue || isTooStale(segment))) {
                    remaining.add(segment);
                }
            }
            if (isWriteMissing && token != null) {
                // Ask even if the replica has caught up: only the leader can report that the write never happened.
                remaining.add(token.stream());
            }
            if (token == null && !hasShared && remaining.equals(CATALOGUE)) {
                return catchUpCatalogue();
            }
            return remaining.isEmpty() ? CompletableFuture.completedFuture(caughtUpAt) : catchUp(remaining);
        }

        /** Each miss in a pool group confirms the catalogue, so these barriers are shared too. */
        private CompletableFuture<Map<Integer, Long>> catchUpCatalogue() {
            hasShared = true;
            return shared(CATALOGUE, deadlineNanos)
                    .thenComposeAsync(
                            confirmed -> {
                                if (replicas.isIntact(META_SEGMENT)) {
                                    caughtUpAt.putAll(confirmed);
                                }
                                return nextRound();
                            },
                            executor);
        }

        /** Returns whether the token's write may be in a pool that the read covers but the local catalogue lacks. */
        private static boolean mayBeInUnknownPool(Token token, Set<Integer> relevant) {
            return token.stream() != META_SEGMENT
                    && (relevant.contains(META_SEGMENT) || !relevant.contains(token.stream()));
        }

        private boolean isTooStale(int segment) {
            if (consistency.linearizable() || (consistency.isStrict() && !replicas.isIntact(segment))) {
                return true;
            }
            long bound = consistency.maxStalenessMillis();
            long staleness = bound == 0 ? 0 : cluster.stalenessMillis(segment);
            return staleness < 0 || staleness > bound;
        }

        private CompletableFuture<Map<Integer, Long>> catchUp(Set<Integer> targets) {
            LookupQuery query = LookupQuery.POSITION.withToken(consistency.token());
            long now = System.nanoTime();
            return leaders.readAll(
                            new LeaderReads.Request(query, failureReason(consistency), deadlineNanos, segment -> false),
                            targets)
                    .thenCompose(results -> {
                        results.forEach(result -> ConsistencyTokenValidator.requireWrite(consistency.token(), result));
                        isWriteMissing = false;
                        return awaitPositions(results, catchUpDeadline(deadlineNanos));
                    })
                    .thenComposeAsync(
                            caughtUp -> {
                                for (int segment : targets) {
                                    if (!caughtUp.contains(segment) || !replicas.isIntact(segment)) {
                                        throw replicaBehind(segment);
                                    }
                                    caughtUpAt.put(segment, now);
                                }
                                return nextRound();
                            },
                            executor);
        }

        private static RuntimeException replicaBehind(int segment) {
            return Problem.retry(
                            Reason.STALE_READ,
                            RETRY_AFTER,
                            "This node's replica of segment %d is behind its leader or is being replaced."
                                    + " Retry in a second, or use another node.",
                            segment)
                    .exception();
        }
    }

    /** One call of {@link #bestEffort}. It also runs in rounds, and tries each segment once. */
    private final class BestEffortBarrier {
        private final LookupQuery query;
        private final Supplier<Set<Integer>> segments;
        private final long untilNanos;
        private final Set<Integer> tried = new TreeSet<>();
        private final Map<Integer, Long> caughtUpAt = new TreeMap<>();

        private BestEffortBarrier(LookupQuery query, Supplier<Set<Integer>> segments, long untilNanos) {
            this.query = query;
            this.segments = segments;
            this.untilNanos = untilNanos;
        }

        private CompletableFuture<Map<Integer, Long>> nextRound() {
            Set<Integer> remaining = new TreeSet<>(segments.get());
            remaining.add(META_SEGMENT);
            remaining.removeAll(tried);
            long now = System.nanoTime();
            if (remaining.isEmpty() || untilNanos - now <= 0) {
                return CompletableFuture.completedFuture(caughtUpAt);
            }
            tried.addAll(remaining);
            return tryCatchUp(query, remaining, this::isDispensable, untilNanos)
                    .thenComposeAsync(
                            caughtUp -> {
                                // A corrupt replica can be at the leader's position too, so only intact ones count.
                                caughtUp.stream()
                                        .filter(replicas::isIntact)
                                        .forEach(segment -> caughtUpAt.put(segment, now));
                                if (caughtUp.contains(META_SEGMENT) && replicas.isIntact(META_SEGMENT)) {
                                    remaining.stream()
                                            .filter(segment -> !caughtUp.contains(segment) && isDispensable(segment))
                                            .forEach(segment -> caughtUpAt.put(segment, now));
                                }
                                return nextRound();
                            },
                            executor);
        }

        /**
         * The local replica of an unused segment has the whole history of each pool that it knows, because it has seen
         * that pool sealed. An added segment may be too new to have a leader. One of the first
         * segments is still awaited, since its leader returns without the operator's help.
         */
        private boolean isDispensable(int segment) {
            return cluster.plan().isAdded(segment) && directory.isUnused(segment);
        }
    }
}
