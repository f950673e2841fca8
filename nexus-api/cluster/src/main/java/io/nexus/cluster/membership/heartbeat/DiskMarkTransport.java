package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Adds rollback detection to heartbeats. Each request carries the receiver's latest known {@link DiskMarks mark}, and
 * each reply carries its new one. A peer whose disk lacks the mark is told to stop after a short delay. The delay lets
 * the other peers reply first, because {@link RolledBackPeers} may decide that this node must stop instead.
 *
 * @param delayedExecutor runs a task after that delay
 * @param stopLocalNode called if this node must stop
 */
public record DiskMarkTransport(
        HeartbeatTransport next,
        DiskMarks marks,
        RolledBackPeers rolledBackPeers,
        Supplier<ClusterPlan> plan,
        Executor delayedExecutor,
        Consumer<DataDirectoryException> stopLocalNode)
        implements HeartbeatTransport {
    @Override
    public CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request) {
        HeartbeatRequest query = request.toBuilder()
                .setTold(marks.peerMark(nodeId))
                .setAsks(true)
                .build();
        return next.send(nodeId, query).thenApply(reply -> {
            rolledBackPeers.record(nodeId, reply.getForgot());
            if (reply.getForgot()) {
                delayedExecutor.execute(() -> stopPeerOrSelf(nodeId, query));
                throw new IllegalStateException("the data directory of the node was rolled back");
            }
            if (reply.getMark().getNodeId().equals(nodeId)) {
                marks.recordPeerMark(reply.getMark());
            }
            return reply;
        });
    }

    /**
     * Stops the peer or this node. The reply is ignored: if the request is lost, the next heartbeat detects the
     * rollback again.
     */
    private void stopPeerOrSelf(String nodeId, HeartbeatRequest query) {
        rolledBackPeers.checkMajority(plan.get()).ifPresentOrElse(stopLocalNode, () -> {
            var unused = next.send(nodeId, query.toBuilder().setAsks(false).build());
        });
    }
}
