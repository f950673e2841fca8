package io.nexus.statemachine.model;

import java.util.List;

/** A member of the cluster: the node id from its data directory, its name, and its addresses as {@code host:port}. */
public record NodeEntry(
        String nodeId, String name, String peerAddr, String raftAddr, String grpcAddr, String httpAddr) {
    /** True if both entries have the same peer address and Raft address, the two that other nodes dial. */
    public boolean hasSameInternalAddresses(NodeEntry other) {
        return peerAddr.equals(other.peerAddr) && raftAddr.equals(other.raftAddr);
    }

    /** True if only processes on the same machine can reach the node. */
    public boolean onLoopback() {
        return raftAddr.startsWith("127.") || raftAddr.startsWith("localhost:") || raftAddr.startsWith("[::1]");
    }

    /** Returns the name of the node with this id, or the id itself if the list has no such node. */
    public static String nameOf(String nodeId, List<NodeEntry> nodes) {
        for (NodeEntry node : nodes) {
            if (node.nodeId.equals(nodeId)) {
                return node.name;
            }
        }
        return nodeId;
    }
}
