package io.nexus.cluster.peer.tls;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster as this node knows them at one time. A node in the state REMOVED is no member, although
 * the topology lists it until its replicas have moved.
 *
 * @param plan null while this node is blank
 */
public record Members(@Nullable ClusterPlan plan, ClusterChanges changes) {
    /** Part of the peer protocol: a removed node finds this text in the refusals of its heartbeats. */
    public static final String REMOVED = " was removed from the cluster";

    /** Returns the nodes of the topology, including removed ones. */
    public List<NodeEntry> listed() {
        return plan == null ? List.of() : plan.nodes();
    }

    public Optional<NodeEntry> byId(String nodeId) {
        return plan == null ? Optional.empty() : plan.node(nodeId);
    }

    public Optional<NodeEntry> byPeerAddress(String address) {
        return listed().stream().filter(node -> node.peerAddr().equals(address)).findFirst();
    }

    /** Returns why the holder of the certificate may not act as the node with this id, or null if it may. */
    public @Nullable String refusal(NodeCertificate certificate, String nodeId) {
        NodeEntry node = byId(nodeId).orElse(null);
        if (node == null) {
            return "the holder of " + certificate + " is not a known member";
        }
        String problem = certificate.identityProblem(node);
        if (problem != null) {
            return problem;
        }
        return changes.membershipState(nodeId) == MembershipState.REMOVED ? "node " + node.name() + REMOVED : null;
    }

    /** Returns whether the topology lists the node, and not as removed. */
    public boolean contains(String nodeId) {
        return byId(nodeId).isPresent() && changes.membershipState(nodeId) != MembershipState.REMOVED;
    }

    public boolean anyIdentifiedBy(NodeCertificate certificate) {
        return listed().stream().anyMatch(node -> refusal(certificate, node.nodeId()) == null);
    }

    /** A test for an unchanged membership that is cheap enough for every message. */
    @SuppressWarnings("ReferenceEquality")
    boolean isSameAs(Members other) {
        return plan == other.plan && changes == other.changes;
    }
}
