package io.nexus.api.service.read;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.OwnerAnswer;
import io.nexus.api.peer.v1.OwnerQuestion;
import io.nexus.api.peer.v1.OwnerReply;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.read.LinearizableReader.Word;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a query to the leaders of several segments in parallel; the leader may be this node.
 *
 * <p>If a segment has no responsive leader, for example during an election, the query is retried every
 * {@value #PAUSE_MILLIS} ms, for at most four seconds and within the caller's deadline. Thread-safe; never blocks.
 */
final class LeaderReads {
    private static final int PAUSE_MILLIS = 150;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);
    /** Retries end this long before the caller's deadline, so that the caller still receives the reason. */
    private static final long SPARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int ATTEMPTS_MAX = 30;
    /** The maximum number of retries that wait at once. A read beyond that fails immediately. */
    private static final int PAUSES_MAX = 1_024;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Peers peers;
    private final RaftGroupView groups;
    private final LinearizableReader self;
    private final LeaderReadBatcher calls;
    private final Executor executor;
    private final AtomicInteger pauses = new AtomicInteger();

    /**
     * @param executor runs the retries; if it rejects one, the read fails with that exception
     */
    LeaderReads(
            Peers peers, RaftGroupView groups, LinearizableReader self, Supplier<String> clusterId, Executor executor) {
        this.peers = peers;
        this.groups = groups;
        this.self = self;
        this.calls = new LeaderReadBatcher(peers, clusterId, executor);
        this.executor = executor;
    }

    /**
     * @param otherwise the reason to fail with if a leader is unreachable
     */
    record Question(LookupQuery inquiry, Reason otherwise, long deadlineNanos) {}

    /** Returns one confirmed result for each segment, or fails with the request's failure reason. */
    CompletableFuture<List<Word>> ask(Question question, Set<Integer> segments) {
        return new Asking(question, false).askOwners(segments, 1);
    }

    /** Like {@link #ask}, but omits the segments whose leaders are unreachable. */
    CompletableFuture<List<Word>> askWhoAnswers(Question question, Set<Integer> segments) {
        return new Asking(question, true).askOwners(segments, 1);
    }

    /**
     * The response of one node.
     *
     * @param hints by segment, the leader that the node knows
     * @param why the explanation for any unconfirmed result, as a clause for an error message
     */
    private record Reply(List<Word> words, Map<Integer, String> hints, String why) {
        static Reply none(Set<Integer> segments, String why) {
            return new Reply(segments.stream().map(Word::unconfirmed).toList(), Map.of(), why);
        }
    }

    /** One read in flight. Each of its segments is in only one attempt at a time. */
    private final class Asking {
        private final Question question;
        private final boolean isPartEnough;
        private final long untilNanos;

        private Asking(Question question, boolean isPartEnough) {
            long now = System.nanoTime();
            this.question = question;
            this.isPartEnough = isPartEnough;
            this.untilNanos = now + Math.min(PATIENCE_NANOS, question.deadlineNanos - now - SPARE_NANOS);
        }

        private CompletableFuture<List<Word>> askOwners(Set<Integer> segments, int attempt) {
            Map<Integer, String> owners = new TreeMap<>();
            Set<Integer> open = new TreeSet<>();
            for (int segment : segments) {
                @Nullable String owner = groups.leader(segment);
                if (owner == null) {
                    open.add(segment);
                } else {
                    owners.put(segment, owner);
                }
            }
            CompletableFuture<List<Word>> words = askNodes(owners, true, attempt);
            return open.isEmpty()
                    ? words
                    : and(words, askLater(open, "the segment has no leader at the moment", attempt));
        }

        /**
         * @param follow whether to follow a leader hint in the response without a delay
         */
        private CompletableFuture<List<Word>> askNodes(Map<Integer, String> owners, boolean follow, int attempt) {
            Map<String, Set<Integer>> byNode = new TreeMap<>();
            owners.forEach((segment, node) ->
                    byNode.computeIfAbsent(node, n -> new TreeSet<>()).add(segment));
            CompletableFuture<List<Word>> all = CompletableFuture.completedFuture(List.of());
            for (Map.Entry<String, Set<Integer>> one : byNode.entrySet()) {
                CompletableFuture<List<Word>> words = askNode(question, one.getKey(), one.getValue())
                        .thenCompose(reply -> completed(one.getKey(), reply, follow, attempt));
                all = and(all, words);
            }
            return all;
        }

        /**
         * Keeps the confirmed results and retries the others: at once if another leader is known, else after a delay.
         */
        private CompletableFuture<List<Word>> completed(String asked, Reply reply, boolean follow, int attempt) {
            List<Word> confirmed = new ArrayList<>();
            Map<Integer, String> elsewhere = new TreeMap<>();
            Set<Integer> open = new TreeSet<>();
            for (Word word : reply.words) {
                @Nullable String next = reply.hints.getOrDefault(word.segment(), groups.leader(word.segment()));
                if (word.confirmed()) {
                    confirmed.add(word);
                } else if (follow && next != null && !next.equals(asked)) {
                    elsewhere.put(word.segment(), next);
                } else {
                    open.add(word.segment());
                }
            }
            CompletableFuture<List<Word>> all = CompletableFuture.completedFuture(confirmed);
            if (!elsewhere.isEmpty()) {
                all = and(all, askNodes(elsewhere, false, attempt));
            }
            return open.isEmpty() ? all : and(all, askLater(open, reply.why, attempt));
        }

        private CompletableFuture<List<Word>> and(
                CompletableFuture<List<Word>> words, CompletableFuture<List<Word>> further) {
            return words.thenCombine(
                    isPartEnough ? further.exceptionally(failure -> List.of()) : further, LeaderReads::joined);
        }

        private CompletableFuture<List<Word>> askLater(Set<Integer> open, String why, int attempt) {
            boolean inTime = System.nanoTime() + PAUSE_NANOS - untilNanos <= 0 && attempt < ATTEMPTS_MAX;
            if (!inTime || pauses.getAndUpdate(n -> Math.min(n + 1, PAUSES_MAX)) == PAUSES_MAX) {
                int segment = open.iterator().next();
                return CompletableFuture.failedFuture(unreachable(question, segment, why));
            }
            return new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, PAUSE_NANOS, TimeUnit.NANOSECONDS)
                    .whenComplete((over, failure) -> pauses.decrementAndGet())
                    .thenComposeAsync(over -> askOwners(open, attempt + 1), executor);
        }
    }

    private CompletableFuture<Reply> askNode(Question question, String node, Set<Integer> segments) {
        String unproven = "node " + node + " could not confirm its leadership, or the segment is still recovering";
        if (node.equals(peers.selfId())) {
            return self.read(question.inquiry, segments).thenApply(words -> new Reply(words, Map.of(), unproven));
        }
        OwnerQuestion.Builder asked = OwnerQuestion.newBuilder().addAllSegments(segments);
        LeaderReadMapper.put(question.inquiry, asked);
        return calls.ask(node, asked.build(), callNanos(question.deadlineNanos - System.nanoTime()))
                .thenApply(heard -> {
                    if (heard.isFinal()) {
                        throw unreachable(question, segments.iterator().next(), heard.why());
                    }
                    if (heard.reply() == null) {
                        return Reply.none(segments, heard.why());
                    }
                    try {
                        return read(heard.reply(), question, segments, unproven);
                    } catch (RuntimeException e) {
                        return Reply.none(segments, "the response of node " + node + " is malformed");
                    }
                });
    }

    /** Decodes a reply. A segment that it omits counts as unconfirmed. */
    private static Reply read(OwnerReply reply, Question question, Set<Integer> segments, String unproven) {
        Map<Integer, Word> words = new TreeMap<>();
        Map<Integer, String> hints = new TreeMap<>();
        segments.forEach(segment -> words.put(segment, Word.unconfirmed(segment)));
        for (OwnerAnswer answer : reply.getAnswersList()) {
            List<Allocation> allocations = LeaderReadMapper.allocations(answer).stream()
                    .filter(question.inquiry::wants)
                    .toList();
            words.replace(
                    answer.getSegment(),
                    new Word(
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
        return new Reply(List.copyOf(words.values()), hints, unproven);
    }

    private static long callNanos(long leftNanos) {
        long left = leftNanos > 2 * SPARE_NANOS ? leftNanos - SPARE_NANOS : leftNanos;
        return Math.max(1, Math.min(CALL_NANOS, left));
    }

    private static List<Word> joined(List<Word> one, List<Word> other) {
        List<Word> all = new ArrayList<>(one);
        all.addAll(other);
        return all;
    }

    private static ProblemException unreachable(Question question, int segment, String why) {
        return Problem.retry(
                        question.otherwise,
                        RETRY_AFTER,
                        "Only the leader of segment %d can answer this read, and it is unavailable: %s. Retry in a"
                                + " second, or use another node.",
                        segment,
                        why)
                .exception();
    }
}
