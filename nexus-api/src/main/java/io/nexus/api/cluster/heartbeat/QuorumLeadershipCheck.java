package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.HeartbeatTransport;
import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.common.concurrent.EventThread;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import io.nexus.api.raft.RaftGroupView.GroupState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Confirms leadership by asking the voting replicas of a Raft group for their current term. This is the exchange with a
 * majority that section 8 of the Raft paper requires before a read-only request. Ratis's read index is not used,
 * because it relies on acknowledgements received before the request.
 *
 * <p><b>Safety.</b> Suppose that this node leads term T, and that a majority reports term T in a round that began after
 * the request. A leader of a later term T' needs the votes of a majority, and a replica raises its term to T' before it
 * votes. The two majorities share a replica. Terms never decrease, so that replica voted after it reported T, and hence
 * after the request. No later leader therefore existed at the time of the request.
 *
 * <p>This node has then applied every write acknowledged before the request: it counts as a ready leader only after
 * applying all entries of earlier terms, and it applies its own entries before acknowledging them. A leader that was
 * replaced while partitioned or paused can never be confirmed again, because the majority that elected its successor
 * has persisted a higher term.
 *
 * <p>During a configuration change, {@link GroupState#members} is the union of the old and new configurations. A
 * majority of the union intersects every majority of either, provided that a change adds, removes or replaces only one
 * replica.
 *
 * <p><b>Batching.</b> Waiting requests share the next round, and a reply counts for a request only if its round began
 * after the request. A round begins once the previous one has its majorities, or {@value #SPACING_MILLIS} ms after the
 * previous one began, so an unresponsive replica delays no request. Periodic heartbeats count as rounds too.
 *
 * <p>Threads: {@link #confirm} and {@link #proof} may be called from any thread. Everything else is confined to the
 * cluster thread.
 */
public final class QuorumLeadershipCheck implements LeadershipCheck {
    private static final long LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(950);
    private static final long SPACING_MILLIS = 5;
    private static final long RETRY_MILLIS = 50;
    private static final int OUTSTANDING_MAX = 8;

    private final LocalState self;
    private final HeartbeatTransport wire;
    private final EventThread thread;
    private final Executor answers;
    private final Proven listener;
    private final Map<Integer, Proof> proofs = new ConcurrentHashMap<>();
    private final Map<Integer, List<Question>> questions = new TreeMap<>();
    private final Map<String, Integer> outstanding = new HashMap<>();
    private long rounds;
    private @Nullable QuorumRound youngest;
    private boolean opening;
    private boolean sweeping;
    private boolean stopped;

    /**
     * @param answers completes the futures, so that callers' dependent actions do not run on the cluster thread
     * @param listener receives each confirmation, on the cluster thread
     */
    public QuorumLeadershipCheck(
            LocalState self, HeartbeatTransport wire, EventThread thread, Executor answers, Proven listener) {
        this.self = self;
        this.wire = wire;
        this.thread = thread;
        this.answers = answers;
        this.listener = listener;
    }

    /** Evidence that at {@code asOfNanos} this node led the segment in {@code term} and no later term had a leader. */
    public record Proof(long term, long asOfNanos) {}

    @FunctionalInterface
    public interface Proven {
        void proven(int segment, Proof proof);
    }

    /**
     * A waiting call to {@link #confirm}.
     *
     * @param firstRound the first round whose replies count for it
     */
    private record Question(long firstRound, long askedNanos, CompletableFuture<Boolean> answer) {}

    /** Returns the latest confirmation for a segment; null if there has been none since this node started. */
    @Nullable
    Proof proof(int segment) {
        return proofs.get(segment);
    }

    @Override
    public CompletableFuture<Boolean> confirm(int segment) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        if (!thread.run(() -> ask(segment, answer))) {
            answer.complete(false);
        }
        return answer;
    }

    private void ask(int segment, CompletableFuture<Boolean> answer) {
        Question question = new Question(rounds + 1, self.nanos().getAsLong(), answer);
        if (stopped || !self.groups().group(segment).leaderReady()) {
            reply(question, false);
            return;
        }
        questions.computeIfAbsent(segment, number -> new ArrayList<>()).add(question);
        openWhenDue();
        if (!sweeping) {
            sweeping = true;
            thread.after(RETRY_MILLIS, this::sweepAgain);
        }
    }

    private void sweepAgain() {
        try {
            sweep();
        } finally {
            sweeping = !questions.isEmpty();
            if (sweeping) {
                thread.after(RETRY_MILLIS, this::sweepAgain);
            }
        }
    }

    /** Completes all waiting and future requests with false. */
    public void stop() {
        stopped = true;
        questions.values().forEach(open -> open.forEach(question -> reply(question, false)));
        questions.clear();
    }

    /**
     * Fails the requests that have timed out or whose segment this node no longer leads, and starts a new round for the
     * rest.
     */
    private void sweep() {
        long now = self.nanos().getAsLong();
        questions.forEach((segment, open) -> {
            boolean leads = self.groups().group(segment).leaderReady();
            for (Iterator<Question> each = open.iterator(); each.hasNext(); ) {
                Question question = each.next();
                if (!leads || now - question.askedNanos > LIMIT_NANOS) {
                    each.remove();
                    reply(question, false);
                }
            }
        });
        questions.values().removeIf(List::isEmpty);
        if (!questions.isEmpty()) {
            open();
        }
    }

    private void reply(Question question, boolean proven) {
        answers.execute(() -> question.answer.complete(proven));
    }

    private void openWhenDue() {
        QuorumRound last = youngest;
        long age = last == null ? Long.MAX_VALUE : self.nanos().getAsLong() - last.sentNanos();
        if (last == null || last.decided() || age > TimeUnit.MILLISECONDS.toNanos(SPACING_MILLIS)) {
            open();
        } else if (!opening) {
            opening = true;
            thread.after(SPACING_MILLIS, () -> {
                opening = false;
                openIfAsked();
            });
        }
    }

    /** Starts a round if a request has arrived since the latest round began. */
    private void openIfAsked() {
        boolean asked =
                questions.values().stream().flatMap(List::stream).anyMatch(question -> question.firstRound > rounds);
        if (asked) {
            openWhenDue();
        }
    }

    private void open() {
        QuorumRound round = begin(Set.copyOf(questions.keySet()));
        youngest = round;
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .addAllClaims(round.wire())
                .setProofOnly(true)
                .build();
        for (String node : round.voters(self.selfId())) {
            if (outstanding.getOrDefault(node, 0) < OUTSTANDING_MAX) {
                outstanding.merge(node, 1, Integer::sum);
                thread.when(wire.send(node, request), (reply, failure) -> answered(round, node, reply));
            }
        }
    }

    private void answered(QuorumRound round, String node, @Nullable HeartbeatReply reply) {
        outstanding.merge(node, -1, Integer::sum);
        if (reply != null) {
            agreed(round, node, reply.getConfirmedList());
        }
        if (round == youngest && round.decided()) {
            openIfAsked();
        }
    }

    /**
     * Begins a round for those of the given segments that this node leads. The caller must send the claims immediately.
     */
    QuorumRound begin(Collection<Integer> segments) {
        QuorumRound round = new QuorumRound(++rounds, self.nanos().getAsLong());
        for (int segment : segments) {
            GroupState state = self.groups().group(segment);
            if (state.leaderReady()) {
                QuorumRound.Claim claim = round.claim(state, self.selfId());
                if (claim.hasMajority()) {
                    majority(round, claim);
                }
            }
        }
        return round;
    }

    /** Records the segments for which a peer confirmed this node's term in the given round. */
    void agreed(QuorumRound round, String nodeId, Collection<Integer> segments) {
        round.agreed(nodeId, segments).forEach(claim -> majority(round, claim));
    }

    private void majority(QuorumRound round, QuorumRound.Claim claim) {
        if (!claim.stillHolds(self.groups().group(claim.segment()))) {
            return;
        }
        Proof proof = new Proof(claim.term(), round.sentNanos());
        proofs.merge(claim.segment(), proof, (a, b) -> a.asOfNanos - b.asOfNanos > 0 ? a : b);
        listener.proven(claim.segment(), proof);
        List<Question> open = questions.getOrDefault(claim.segment(), List.of());
        for (Iterator<Question> each = open.iterator(); each.hasNext(); ) {
            Question question = each.next();
            if (question.firstRound <= round.number()) {
                each.remove();
                reply(question, true);
            }
        }
        if (open.isEmpty()) {
            questions.remove(claim.segment());
        }
    }
}
