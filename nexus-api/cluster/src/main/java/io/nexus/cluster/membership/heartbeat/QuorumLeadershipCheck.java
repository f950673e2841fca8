package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.LeadershipCheck;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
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
 * after the request. A round begins once the previous one has its majorities, or {@value #ROUND_SPACING_MILLIS} ms
 * after the previous one began, so an unresponsive replica delays no request. Periodic heartbeats count as rounds too.
 * A read that another voter sends usually needs no round; see {@link TermReports}.
 *
 * <p>Threads: {@link #confirm} and {@link #latestConfirmation} may be called from any thread. Everything else is
 * confined to the cluster thread.
 */
public final class QuorumLeadershipCheck implements LeadershipCheck {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(950);
    private static final long ROUND_SPACING_MILLIS = 5;
    private static final long RETRY_MILLIS = 50;
    private static final int MAX_IN_FLIGHT_PER_PEER = 8;

    private final LocalState self;
    private final HeartbeatTransport transport;
    private final EventThread thread;
    private final Executor completionExecutor;
    private final Listener listener;
    private final Map<Integer, Confirmation> confirmations = new ConcurrentHashMap<>();
    private final Map<Integer, List<Request>> pendingRequests = new TreeMap<>();
    private final Map<String, Integer> inFlight = new HashMap<>();
    private long roundCount;
    private @Nullable QuorumRound latestRound;
    private boolean roundScheduled;
    private boolean sweepScheduled;
    private boolean stopped;

    /**
     * @param completionExecutor completes the futures, so that callers' dependent actions do not run on the cluster
     *     thread
     * @param listener receives each confirmation, on the cluster thread
     */
    public QuorumLeadershipCheck(
            LocalState self,
            HeartbeatTransport transport,
            EventThread thread,
            Executor completionExecutor,
            Listener listener) {
        this.self = self;
        this.transport = transport;
        this.thread = thread;
        this.completionExecutor = completionExecutor;
        this.listener = listener;
    }

    /** Evidence that at {@code asOfNanos} this node led the segment in {@code term} and no later term had a leader. */
    public record Confirmation(long term, long asOfNanos) {}

    @FunctionalInterface
    public interface Listener {
        void onConfirmed(int segment, Confirmation confirmation);
    }

    /**
     * A waiting call to {@link #confirm}.
     *
     * @param firstRound the first round whose replies count for it
     */
    private record Request(long firstRound, long requestedNanos, CompletableFuture<Boolean> result) {}

    /** Returns the latest confirmation for a segment; null if there has been none since this node started. */
    @Nullable
    Confirmation latestConfirmation(int segment) {
        return confirmations.get(segment);
    }

    @Override
    public CompletableFuture<Boolean> confirm(int segment) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        if (!thread.run(() -> enqueue(segment, result))) {
            result.complete(false);
        }
        return result;
    }

    private void enqueue(int segment, CompletableFuture<Boolean> result) {
        Request pendingRequest = new Request(roundCount + 1, self.nanos().getAsLong(), result);
        if (stopped || !self.groups().group(segment).leaderReady()) {
            complete(pendingRequest, false);
            return;
        }
        pendingRequests.computeIfAbsent(segment, number -> new ArrayList<>()).add(pendingRequest);
        sendRoundWhenDue();
        if (!sweepScheduled) {
            sweepScheduled = true;
            thread.after(RETRY_MILLIS, this::sweepAndReschedule);
        }
    }

    private void sweepAndReschedule() {
        try {
            sweep();
        } finally {
            sweepScheduled = !pendingRequests.isEmpty();
            if (sweepScheduled) {
                thread.after(RETRY_MILLIS, this::sweepAndReschedule);
            }
        }
    }

    /** Completes all waiting and future requests with false. */
    public void stop() {
        stopped = true;
        pendingRequests.values().forEach(waiting -> waiting.forEach(pendingRequest -> complete(pendingRequest, false)));
        pendingRequests.clear();
    }

    /**
     * Fails the requests that have timed out or whose segment this node no longer leads, and starts a new round for the
     * rest.
     */
    private void sweep() {
        long now = self.nanos().getAsLong();
        pendingRequests.forEach((segment, waiting) -> {
            boolean leads = self.groups().group(segment).leaderReady();
            for (Iterator<Request> iterator = waiting.iterator(); iterator.hasNext(); ) {
                Request pendingRequest = iterator.next();
                if (!leads || now - pendingRequest.requestedNanos > REQUEST_TIMEOUT_NANOS) {
                    iterator.remove();
                    complete(pendingRequest, false);
                }
            }
        });
        pendingRequests.values().removeIf(List::isEmpty);
        if (!pendingRequests.isEmpty()) {
            sendRound();
        }
    }

    private void complete(Request pendingRequest, boolean confirmed) {
        completionExecutor.execute(() -> pendingRequest.result.complete(confirmed));
    }

    private void sendRoundWhenDue() {
        QuorumRound last = latestRound;
        long age = last == null ? Long.MAX_VALUE : self.nanos().getAsLong() - last.sentNanos();
        if (last == null || last.isComplete() || age > TimeUnit.MILLISECONDS.toNanos(ROUND_SPACING_MILLIS)) {
            sendRound();
        } else if (!roundScheduled) {
            roundScheduled = true;
            thread.after(ROUND_SPACING_MILLIS, () -> {
                roundScheduled = false;
                sendRoundIfNeeded();
            });
        }
    }

    /** Starts a round if a request has arrived since the latest round began. */
    private void sendRoundIfNeeded() {
        boolean needed = pendingRequests.values().stream()
                .flatMap(List::stream)
                .anyMatch(pendingRequest -> pendingRequest.firstRound > roundCount);
        if (needed) {
            sendRoundWhenDue();
        }
    }

    private void sendRound() {
        QuorumRound round = beginRound(Set.copyOf(pendingRequests.keySet()));
        latestRound = round;
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .addAllClaims(round.toMessages())
                .setProofOnly(true)
                .build();
        for (String node : round.voters(self.selfId())) {
            if (inFlight.getOrDefault(node, 0) < MAX_IN_FLIGHT_PER_PEER) {
                inFlight.merge(node, 1, Integer::sum);
                thread.when(transport.send(node, request), (reply, failure) -> onReply(round, node, reply));
            }
        }
    }

    private void onReply(QuorumRound round, String node, @Nullable HeartbeatReply reply) {
        inFlight.merge(node, -1, Integer::sum);
        if (reply != null) {
            recordAcks(round, node, reply.getConfirmedList());
        }
        if (round == latestRound && round.isComplete()) {
            sendRoundIfNeeded();
        }
    }

    /**
     * Begins a round for those of the given segments that this node leads. The caller must send the claims immediately.
     */
    QuorumRound beginRound(Collection<Integer> segments) {
        QuorumRound round = new QuorumRound(++roundCount, self.nanos().getAsLong());
        for (int segment : segments) {
            GroupState state = self.groups().group(segment);
            if (state.leaderReady()) {
                QuorumRound.Claim claim = round.claim(state, self.selfId());
                if (claim.hasMajority()) {
                    onMajority(round, claim);
                }
            }
        }
        return round;
    }

    /** Records the segments for which a peer confirmed this node's term in the given round. */
    void recordAcks(QuorumRound round, String nodeId, Collection<Integer> segments) {
        round.recordAcks(nodeId, segments).forEach(claim -> onMajority(round, claim));
    }

    private void onMajority(QuorumRound round, QuorumRound.Claim claim) {
        if (!claim.stillHolds(self.groups().group(claim.segment()))) {
            return;
        }
        Confirmation confirmation = new Confirmation(claim.term(), round.sentNanos());
        confirmations.merge(claim.segment(), confirmation, (a, b) -> a.asOfNanos - b.asOfNanos > 0 ? a : b);
        listener.onConfirmed(claim.segment(), confirmation);
        List<Request> waiting = pendingRequests.getOrDefault(claim.segment(), List.of());
        for (Iterator<Request> iterator = waiting.iterator(); iterator.hasNext(); ) {
            Request pendingRequest = iterator.next();
            if (pendingRequest.firstRound <= round.number()) {
                iterator.remove();
                complete(pendingRequest, true);
            }
        }
        if (waiting.isEmpty()) {
            pendingRequests.remove(claim.segment());
        }
    }
}
