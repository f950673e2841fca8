package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.NodeEntry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node certificates may make the calls that precede membership. Pure.
 *
 * @param committed whether this node's topology is committed; until then it trusts the hosts in {@code cluster.peers}
 * @param autoJoin whether the holder of a member's certificate may join at a new address without a token
 */
record BootstrapCallPolicy(
        String selfId, boolean committed, Members members, PeerAddresses configuredPeers, boolean autoJoin) {
    static final String OTHER_SENDER = "the request names another sender than the call";
    private static final String JOIN_ADVICE = "; a new node needs a join token and `nexus join`";

    /** Returns the reason to refuse the request of a caller that claims the node id, or null. */
    @Nullable
    String refusal(NodeCertificate caller, String nodeId, Object request) {
        if (request instanceof HelloRequest hello) {
            return hello(caller, nodeId, hello);
        }
        if (request instanceof FoundRequest proposal) {
            return members.plan() == null ? proposal(caller, nodeId, proposal) : members.refusal(caller, nodeId);
        }
        if (request instanceof ReplaceRequest replace) {
            return replace(caller, nodeId, TopologyMapper.fromWire(replace.getNode()));
        }
        return null; // JoinAuthorizer checks the only other call.
    }

    /** A member that lost its disk calls with its certificate and a new id. */
    private @Nullable String hello(NodeCertificate caller, String nodeId, HelloRequest request) {
        if (request.hasFrom() && !request.getFrom().getNodeId().equals(nodeId)) {
            return OTHER_SENDER;
        }
        if (members.byId(nodeId).isPresent()) {
            return members.refusal(caller, nodeId);
        }
        // A mark that this node's disk lacks stops this node.
        if (request.getToldList().stream().anyMatch(mark -> mark.getNodeId().equals(selfId))) {
            return members.refusal(caller, nodeId);
        }
        if (members.anyIdentifiedBy(caller)) {
            return null;
        }
        if (committed) {
            return caller + " identifies no member" + JOIN_ADVICE;
        }
        return configuredPeers.others().stream().anyMatch(caller::covers)
                ? null
                : caller + " is valid for no host in cluster.peers";
    }

    private @Nullable String proposal(NodeCertificate caller, String nodeId, FoundRequest request) {
        String proposer = configuredPeers.founder();
        Optional<NodeEntry> entry = request.getPlan().getNodesList().stream()
                .map(TopologyMapper::fromWire)
                .filter(node ->
                        node.peerAddr().equals(proposer) && node.nodeId().equals(nodeId))
                .findFirst();
        return entry.isEmpty()
                ? "only the node at " + proposer + " may propose the initial topology"
                : caller.servingProblem(entry.get());
    }

    /** A member calls to fetch the topology, and a blank node to replace its predecessor or to join. */
    private @Nullable String replace(NodeCertificate caller, String nodeId, NodeEntry node) {
        if (!node.nodeId().equals(nodeId)) {
            return OTHER_SENDER;
        }
        if (members.byId(nodeId).isPresent()) {
            return members.refusal(caller, nodeId);
        }
        Optional<NodeEntry> predecessor = members.byPeerAddress(node.peerAddr());
        if (predecessor.isEmpty()) {
            return autoJoin && members.anyIdentifiedBy(caller)
                    ? caller.servingProblem(node)
                    : "it knows no member at the caller's address" + JOIN_ADVICE;
        }
        String refusal = members.refusal(caller, predecessor.get().nodeId());
        return refusal == null ? caller.servingProblem(node) : refusal;
    }
}
