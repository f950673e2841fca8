package io.nexus.statemachine.model;

import java.util.List;
import java.util.Optional;

/**
 * Checks the new name and addresses of a node against the other nodes of its cluster. The meta group applies these
 * rules, so changing them needs a new command type.
 */
public final class AddressChangeValidator {
    private AddressChangeValidator() {}

    /** Returns the reason why the plan cannot take the changed entry, or empty if it can. */
    public static Optional<String> conflict(ClusterPlan plan, NodeEntry changed) {
        // A cluster on one machine must be able to leave loopback one node at a time.
        boolean movesToLoopback = changed.onLoopback()
                && !plan.node(changed.nodeId()).map(NodeEntry::onLoopback).orElse(false);
        for (NodeEntry other : plan.nodes()) {
            if (other.nodeId().equals(changed.nodeId())) {
                continue;
            }
            for (String address : List.of(changed.peerAddr(), changed.raftAddr())) {
                if (address.equals(other.peerAddr()) || address.equals(other.raftAddr())) {
                    return Optional.of("the address " + address + " belongs to node " + other.name()
                            + "; choose another address, or move or remove that node first");
                }
            }
            if (other.name().equals(changed.name())) {
                return Optional.of("another node is named " + changed.name() + "; choose another cluster.peer_id");
            }
            if (movesToLoopback && !other.onLoopback()) {
                return Optional.of("node " + other.name() + " cannot reach the loopback address " + changed.raftAddr()
                        + "; set cluster.advertise_host");
            }
        }
        return Optional.empty();
    }
}
