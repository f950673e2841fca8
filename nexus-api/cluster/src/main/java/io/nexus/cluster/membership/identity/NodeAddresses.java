package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.model.NodeEntry;

/**
 * A node's configured name and the addresses ({@code host:port}) that it advertises. The peer address is in the normal
 * form of {@code PeerAddresses}.
 */
public record NodeAddresses(String name, String peerAddr, String raftAddr, String grpcAddr, String httpAddr) {
    public NodeEntry entry(String nodeId) {
        return new NodeEntry(nodeId, name, peerAddr, raftAddr, grpcAddr, httpAddr);
    }
}
