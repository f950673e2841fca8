package io.nexus.cluster.membership;

import io.nexus.cluster.peer.v1.Reach;
import java.util.Set;

/**
 * The peers whose ports a running node cannot call.
 *
 * @param peerPortFailures the nodes that do not answer its heartbeats
 * @param raftPortFailures the nodes whose Raft port does not answer its probes
 */
public record NodeReach(String nodeId, Set<String> peerPortFailures, Set<String> raftPortFailures) {
    static NodeReach of(Reach message) {
        return new NodeReach(
                message.getNodeId(),
                Set.copyOf(message.getPeerPortFailuresList()),
                Set.copyOf(message.getRaftPortFailuresList()));
    }

    public Reach toMessage() {
        return Reach.newBuilder()
                .setNodeId(nodeId)
                .addAllPeerPortFailures(peerPortFailures)
                .addAllRaftPortFailures(raftPortFailures)
                .build();
    }
}
