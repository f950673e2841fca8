package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.OwnerAnswer;
import io.nexus.cluster.peer.v1.OwnerQuestion;
import io.nexus.cluster.peer.v1.OwnerReply;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.service.read.LinearizableReader.LeaderResult;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends a query to the leaders of several segments in parallel; the leader may be this node.
 *
 * <p>If a segment has no responsive leader, for example during an election, the query is retried every
 * {@value #RETRY_DELAY_MILLIS} ms, for at most four seconds and within the caller's deadline. In a
 * long outage, a read gives up as early as a command does. Thread-safe; never blocks.
 */
final class LeaderReads {
    private static final int RETRY_DELAY_MILLIS = 150;
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MILLIS);
    private static final long TOTAL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long CALL_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);
    /** Retries end this long before the caller's deadline, so that the caller still receives the reason. */
    private static final long DEADLINE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int ATTEMPTS_MAX = 30;
    /** The maximum number of retries that wait at once. A read beyond that fails immediately. */
    private static final int WAITING_RETRIES_MAX = 1_024;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Peers peers;
    private final RaftGroupView raftGroups;
    private final LinearizableReader localReader;
    private final LeaderReadBatcher batcher;
    private final IntToLongFunction outageTimeoutNanos;
    private final Executor executor;
    private final AtomicInteger waitingRetries = new AtomicInteger();

    /**
     * @param executor runs the retries; if it rejects one, the read fails with that exception
     */
    LeaderReads(
            Peers peers,
            RaftGroupView raftGroups,
            LinearizableReader localReader,
            LeaderReadBatcher batcher,
            IntToLongFunction outageTimeoutNanos,
            Executor executor) {
        this.peers = peers;
        this.raftGroups = raftGroups;
        this.localReader = localReader;
        this.batcher = batcher;
        this.outageTimeoutNanos = outageTimeoutNanos;
        this.executor = executor;
    }

    /**
     * @param failureReason the reason to fail with if a leader is unreachable
     * @param isDispensable selects the segments that are not retried. If the leader of such a segment does not respond,
     *     the read asks the meta group's leader instead, and returns that result in place of the segment's.
     */
    record Request(LookupQuery query, Reason failureReason, long deadlineNanos, IntPredicate isDispensable) {}

    /** Returns a confirmed result for each segment or its substitute, or fails with the request's failure reason. */
    CompletableFuture<List<LeaderResult>> readAll(Request request, Set<Integer> segments) {
        return new Operation(request, false).attempt(segments, 1);
    }

    /** Like {@link #readAll}, but omits the segments whose leaders are unreachable. */
    CompletableFuture<List<LeaderResult>> readAvailable(Request request, Set<Integer> segments) {
        return new Operation(request, true).attempt(segments, 1);
    }

    /**
     * The response of one node.
     *
     * @param hints by segment, the leader that the node knows
     * @param failureCause the explanation for any unconfirmed result, as a clause for an error message
     */
    private record NodeResponse(List<LeaderResult> results, Map<Integer, String> hints, String failureCause) {
        static NodeResponse unconfirmed(Set<Integer> segments, String failureCause) {
            return new NodeResponse(
                    segments.stream().map(LeaderResult::unconfirmed).toList(), Map.of(), failureCause);
        }
    }

    /** One read in flight. Each of its segments, except the meta group, is in only one attempt at a time. */
    private final class Operation {
        private final Request request;
        private final boolean allowsPartialResult;
        private final long startNanos = System.nanoTime();
        private final long timeoutNanos;

        private Operation(Request request, boolean allowsPartialResult) {
            this.request = request;
            this.allowsPartialResult = allowsPartialResult;
            this.timeoutNanos =
                    Math.min(TOTAL_TIMEOUT_NANOS, request.deadlineNanos - startNanos - DEADLINE_MARGIN_NANOS);
        }

        private CompletableFuture<List<LeaderResult>> attempt(Set<Integer> segments, int attempt) {
            Map<Integer, String> leaders = new TreeMap<>();
            Set<Integer> remaining = new TreeSet<>();
            for (int segment : segments) {
                @Nullable String leader = raftGroups.leader(segment);
                if (leader == null) {
                    remaining.add(segment);
                } else {
                    leaders.put(segment, leader);
                }
            }
            CompletableFuture<List<LeaderResult>> results = sendToNodes(leaders, true, attempt);
            return remaining.isEmpty()
                    ? results
                    : combine(
                            results, retryOrSubstitute(remaining, "the segment has no leader at the moment", attempt));
        }

        /**
         * @param followHints whether to follow a leader hint in the response without a delay
         */
        private CompletableFuture<List<LeaderResult>> sendToNodes(
                Map<Integer, String> leaders, boolean followHints, int attempt) {
            Map<String, Set<Integer>> byNode = new TreeMap<>();
            leaders.forEach((segment, node) ->
                    byNode.computeIfAbsent(node, n -> new TreeSet<>()).add(segment));
            CompletableFuture<List<LeaderResult>> all = CompletableFuture.completedFuture(List.of());
            for (Map.Entry<String, Set<Integer>> entry : byNode.entrySet()) {
                CompletableFuture<List<LeaderResult>> results = sendToNode(request, entry.getKey(), entry.getValue())
                        .thenCompose(reply -> onResponse(entry.getKey(), reply, followHints, attempt));
                all = combine(all, results);
            }
            return all;
        }

        /**
         * Keeps the confirmed results and retries the others: at once if another leader is known, else after a delay.
         */
        private CompletableFuture<List<LeaderResult>> onResponse(
                String node, NodeResponse reply, boolean followHints, int attempt) {
            List<LeaderResult> confirmed = new ArrayList<>();
            Map<Integer, String> redirected = new TreeMap<>();
            Set<Integer> remaining = new TreeSet<>();
            for (LeaderResult result : reply.results) {
                @Nullable String next = reply.hints.getOrDefault(result.segment(), raftGroups.leader(result.segment()));
                if (result.confirmed()) {
                    confirmed.add(result);
                } else if (followHints && next != null && !next.equals(node)) {
                    redirected.put(result.segment(), next);
                } else {
                    remaining.add(result.segment());
                }
            }
            CompletableFuture<List<LeaderResult>> all = CompletableFuture.completedFuture(confirmed);
            if (!redirected.isEmpty()) {
                all = combine(all, sendToNodes(redirected, false, attempt));
            }
            return remaining.isEmpty() ? all : combine(all, retryOrSubstitute(remaining, reply.failureCause, attempt));
        }

        private CompletableFuture<List<LeaderResult>> combine(
                CompletableFuture<List<LeaderResult>> results, CompletableFuture<List<LeaderResult>> more) {
            if (allowsPartialResult) {
                return results.exceptionally(failure -> List.of())
                        .thenCombine(more.exceptionally(failure -> List.of()), LeaderReads::concat);
            }
            // thenCombine alone would hold back a failure until the other part has ended too.
            CompletableFuture<List<LeaderResult>> all = results.thenCombine(more, LeaderReads::concat);
            for (CompletableFuture<List<LeaderResult>> part : List.of(results, more)) {
                var unused = part.whenComplete((value, failure) -> {
                    if (failure != null) {
                        all.completeExceptionally(failure);
                    }
                });
            }
            return all;
        }

        /** Continues with the segments whose leaders have not confirmed a result. */
        private CompletableFuture<List<LeaderResult>> retryOrSubstitute(
                Set<Integer> failed, String failureCause, int attempt) {
            Set<Integer> required = new TreeSet<>(failed);
            if (!required.removeIf(segment -> segment != META_SEGMENT && request.isDispensable.test(segment))) {
                return retryLater(required, failureCause, attempt);
            }
            CompletableFuture<List<LeaderResult>> catalogue = attempt(Set.of(META_SEGMENT), attempt);
            required.remove(META_SEGMENT);
            return required.isEmpty() ? catalogue : combine(catalogue, retryLater(required, failureCause, attempt));
        }

        private CompletableFuture<List<LeaderResult>> retryLater(
                Set<Integer> remaining, String failureCause, int attempt) {
            long limitNanos = Math.min(timeoutNanos, shortestOutageTimeoutNanos(remaining));
            boolean inTime = System.nanoTime() - startNanos + RETRY_DELAY_NANOS <= limitNanos && attempt < ATTEMPTS_MAX;
            if (!inTime
                    || waitingRetries.getAndUpdate(n -> Math.min(n + 1, WAITING_RETRIES_MAX)) == WAITING_RETRIES_MAX) {
                int segment = remaining.iterator().next();
                return CompletableFuture.failedFuture(unreachable(request, segment, failureCause));
            }
            return new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, RETRY_DELAY_NANOS, TimeUnit.NANOSECONDS)
                    .whenComplete((elapsed, failure) -> waitingRetries.decrementAndGet())
                    .thenComposeAsync(elapsed -> attempt(remaining, attempt + 1), executor);
        }
    }

    private CompletableFuture<NodeResponse> sendToNode(Request request, String node, Set<Integer> segments) {
        String unconfirmedCause =
                "node " + node + " could not confirm its leadership, or the segment is still recovering";
        if (node.equals(peers.selfId())) {
            return localReader
                    .read(request.query, segments)
                    .thenApply(results -> new NodeResponse(results, Map.of(), unconfirmedCause));
        }
        OwnerQuestion.Builder message = OwnerQuestion.newBuilder().addAllSegments(segments);
        LeaderReadMapper.writeQuery(request.query, message);
        long timeoutNanos = Math.min(
                callTimeoutNanos(request.deadlineNanos - System.nanoTime()), shortestOutageTimeoutNanos(segments));
        return batcher.send(node, message.build(), timeoutNanos).thenApply(outcome -> {
            if (outcome.isPermanent()) {
                throw unreachable(request, segments.iterator().next(), outcome.failure());
            }
            if (outcome.reply() == null) {
                return NodeResponse.unconfirmed(segments, outcome.failure());
            }
            try {
                return decode(outcome.reply(), request, segments, unconfirmedCause);
            } catch (RuntimeException e) {
                return NodeResponse.unconfirmed(segments, "the response of node " + node + " is malformed");
            }
        });
    }

    /** Decodes a reply. A segment that it omits counts as unconfirmed. */
    private static NodeResponse decode(
            OwnerReply reply, Request request, Set<Integer> segments, String unconfirmedCause) {
        Map<Integer, LeaderResult> results = new TreeMap<>();
        Map<Integer, String> hints = new TreeMap<>();
        segments.forEach(segment -> results.put(segment, LeaderResult.unconfirmed(segment)));
        for (OwnerAnswer answer : reply.getAnswersList()) {
            List<Allocation> allocations = LeaderReadMapper.allocations(answer).stream()
                    .filter(request.query::matchesPool)
                    .toList();
            results.replace(
                    answer.getSegment(),
                    new LeaderResult(
                            answer.getSegment(),
                            answer.getConfirmed(),
                            allocations,
                            answer.getIncarnation(),
                            answer.getSeq(),
                            answer.getPoolOpen(),
                            LeaderReadMapper.coverage(answer.getCoverage())));
            if (!answer.getLeaderHint().isEmpty()) {
                hints.put(answer.getSegment(), answer.getLeaderHint());
            }
        }
        return new NodeResponse(List.copyOf(results.values()), hints, unconfirmedCause);
    }

    private long shortestOutageTimeoutNanos(Set<Integer> segments) {
        long shortest = Long.MAX_VALUE;
        for (int segment : segments) {
            shortest = Math.min(shortest, outageTimeoutNanos.applyAsLong(segment));
        }
        return shortest;
    }

    private static long callTimeoutNanos(long remainingNanos) {
        long usableNanos =
                remainingNanos > 2 * DEADLINE_MARGIN_NANOS ? remainingNanos - DEADLINE_MARGIN_NANOS : remainingNanos;
        return Math.max(1, Math.min(CALL_TIMEOUT_NANOS, usableNanos));
    }

    private static List<LeaderResult> concat(List<LeaderResult> first, List<LeaderResult> second) {
        List<LeaderResult> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    private static ProblemException unreachable(Request request, int segment, String failureCause) {
        return Problem.retry(
                        request.failureReason,
                        RETRY_AFTER,
                        "Only the leader of segment %d can answer this read, and it is unavailable: %s. Retry in a"
                                + " second, or use another node.",
                        segment,
                        failureCause)
                .exception();
    }
}
