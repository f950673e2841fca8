package io.nexus.server.service.access;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Waits briefly until every node has applied a write. It learns the positions of the other nodes from their heartbeat
 * replies. Thread-safe; never blocks.
 */
public final class ReplicationConfirmation {
    /** Four heartbeat intervals. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The longest wait after a revocation or a change of an expiry. It has a margin for different clock rates. */
    public static final Duration FENCE_WAIT = RevocationFence.CURRENT.plusMillis(100);

    /** After this time, a former member either has stopped serving or knows that its catalogue is stale. */
    private static final Duration DEPARTURE_NOTICE = RevocationFence.CURRENT.multipliedBy(3);

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(25, TimeUnit.MILLISECONDS, Runnable::run);

    private final ClusterView cluster;
    private final NodeStore store;
    private final Function<String, @Nullable PeerReport> reports;

    /** Guarded by this, like {@link #lastEndNanos}. */
    private @Nullable Credential lastChanged;

    private long lastEndNanos;

    /** @param reports returns the latest report of the peer with the given node id */
    public ReplicationConfirmation(
            ClusterView cluster, NodeStore store, Function<String, @Nullable PeerReport> reports) {
        this.cluster = cluster;
        this.store = store;
        this.reports = reports;
    }

    /**
     * Returns the names of the nodes that have not confirmed the write. It does not wait for a node that is down,
     * and leaves a quarter of the caller's remaining time for the response.
     */
    public CompletableFuture<List<String>> unconfirmedNodes(Token write, long deadlineNanos) {
        long now = System.nanoTime();
        return poll(write, now + Math.min(TIMEOUT_NANOS, (deadlineNanos - now) / 4 * 3), false);
    }

    /**
     * Like {@link #unconfirmedNodes}, for a write that may end a credential. It waits for every node, whatever the
     * caller's deadline, until a node that lacks the write must know that it is stale; see {@link RevocationFence}.
     * A member that has just left confirms nothing but may still serve, so it takes the whole wait as well.
     *
     * <p>A repeated revocation continues the wait of the first. Otherwise a client with a shorter timeout for each attempt
     * would never get a response while a node is down.
     */
    CompletableFuture<List<String>> fence(Token write, Credential changed) {
        return poll(write, endOfWait(changed, System.nanoTime()), true);
    }

    synchronized long endOfWait(Credential changed, long nowNanos) {
        // Only a revocation is final. An equal expiry may belong to a later change, which needs its own wait.
        if (!changed.isRevoked() || !changed.equals(lastChanged)) {
            lastChanged = changed;
            lastEndNanos = nowNanos + FENCE_WAIT.toNanos();
        }
        return lastEndNanos;
    }

    private CompletableFuture<List<String>> poll(Token write, long untilNanos, boolean awaitsDownNodes) {
        List<NodeEntry> behind = cluster.plan().nodes().stream()
                .filter(node -> cluster.changes().membershipState(node.nodeId()) != MembershipState.REMOVED)
                .filter(node -> !hasApplied(node.nodeId(), write))
                .toList();
        boolean mayConfirm = behind.stream()
                .anyMatch(node ->
                        awaitsDownNodes || cluster.liveness(node.nodeId()).state() != ClusterView.State.DOWN);
        boolean awaitsFormerMember = awaitsDownNodes && cluster.lostMemberWithin(DEPARTURE_NOTICE);
        return (mayConfirm || awaitsFormerMember) && System.nanoTime() - untilNanos < 0
                ? CompletableFuture.runAsync(() -> {}, NEXT_POLL)
                        .thenCompose(elapsed -> poll(write, untilNanos, awaitsDownNodes))
                : CompletableFuture.completedFuture(
                        behind.stream().map(NodeEntry::name).toList());
    }

    private boolean hasApplied(String nodeId, Token write) {
        if (nodeId.equals(cluster.selfId())) {
            Position position = store.segment(write.stream()).position();
            return position != null && position.incarnation() == write.incarnation() && position.seq() >= write.seq();
        }
        PeerReport report = reports.apply(nodeId);
        PeerReport.Replica replica = report == null ? null : report.replicas().get(write.stream());
        return replica != null
                && replica.intact()
                && replica.incarnation() == write.incarnation()
                && replica.seq() >= write.seq();
    }
}
