package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.MembershipDecision.changed;
import static io.nexus.statemachine.catalogue.MembershipDecision.refused;
import static io.nexus.statemachine.catalogue.MembershipDecision.unchanged;

import io.nexus.statemachine.command.Command.AddSegment;
import io.nexus.statemachine.command.Command.AdmitNode;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.ChangeNodeAddresses;
import io.nexus.statemachine.command.Command.IssueToken;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.command.Command.RaiseFeatureLevel;
import io.nexus.statemachine.model.AddressChangeValidator;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.JoinToken;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the commands that admit, change and remove cluster members. Replica moves are delegated to {@link ReplicaMovePolicy}.
 * Pure.
 *
 * @param plan the topology in {@code state}
 * @param clockMillis the replicated state's clock
 */
record MembershipPolicy(ClusterState state, ClusterPlan plan, long clockMillis) {

    MembershipDecision decide(MembershipCommand command) {
        if (command instanceof IssueToken issue) {
            return issueToken(issue);
        }
        if (command instanceof AdmitNode admit) {
            return admit(admit);
        }
        if (command instanceof MarkNode mark) {
            return changeState(mark);
        }
        if (command instanceof RaiseFeatureLevel raise) {
            return raiseFeatureLevel(raise);
        }
        if (command instanceof ChangeNodeAddresses change) {
            return changeAddresses(change);
        }
        if (command instanceof AddSegment add) {
            return addSegment(add);
        }
        ReplicaMovePolicy moves = new ReplicaMovePolicy(state, plan, clockMillis);
        if (command instanceof BeginMove begin) {
            return moves.begin(begin);
        }
        if (command instanceof AdvanceMove advance) {
            return moves.advance(advance);
        }
        return moves.preferLeader((PreferOwner) command);
    }

    /** The decision does not depend on the level that this build supports: all replicas must decide alike. */
    private MembershipDecision raiseFeatureLevel(RaiseFeatureLevel command) {
        if (command.level() <= plan.featureLevel()) {
            return unchanged(state);
        }
        for (NodeEntry node : plan.nodes()) {
            boolean removed = changes().membershipState(node.nodeId()) == MembershipState.REMOVED;
            if (!removed && !command.confirmedNodeIds().contains(node.nodeId())) {
                return refused(
                        state,
                        "node",
                        "Node %s has not confirmed that it supports feature level %d. Run `nexus upgrade finalize` again.",
                        node.name(),
                        command.level());
            }
        }
        return changed(
                state.with(plan.next(plan.nodes(), plan.votersBySegment()).withFeatureLevel(command.level())));
    }

    private MembershipDecision addSegment(AddSegment command) {
        List<String> voters = command.voters();
        boolean isValid = command.planVersion() == plan.version()
                && plan.featureLevel() >= FeatureLevel.LEVEL_6
                && plan.ringSegments().size() < Math.min(plan.nodes().size(), ClusterPlan.NODES_MAX)
                && !voters.isEmpty()
                && Set.copyOf(voters).size() == voters.size()
                && voters.stream()
                        .allMatch(
                                node -> plan.names(node) && changes().membershipState(node) == MembershipState.ACTIVE);
        return isValid
                ? changed(state.with(plan.withRingSegment(voters)))
                : refused(state, "segment", "The topology has changed since the segment was proposed.");
    }

    private MembershipDecision changeAddresses(ChangeNodeAddresses command) {
        NodeEntry node = command.node();
        if (plan.nodes().contains(node)) {
            return unchanged(state);
        }
        if (!plan.names(node.nodeId())) {
            return refused(state, "node", "Node %s is not in the cluster.", node.nodeId());
        }
        if (command.planVersion() != plan.version()) {
            return refused(
                    state, "node", "The topology is at version %d, not %d.", plan.version(), command.planVersion());
        }
        Optional<String> conflict = AddressChangeValidator.conflict(plan, node);
        if (conflict.isPresent()) {
            return refused(state, "node", "%s", conflict.get());
        }
        List<NodeEntry> nodes = new ArrayList<>(plan.nodes());
        nodes.replaceAll(entry -> entry.nodeId().equals(node.nodeId()) ? node : entry);
        return changed(state.with(plan.next(nodes, plan.votersBySegment())));
    }

    /* Joining */

    private MembershipDecision issueToken(IssueToken command) {
        if (token(command.hash()).isPresent()) {
            return unchanged(state);
        }
        if (command.expiresMillis() <= clockMillis) {
            return refused(
                    state, "ttl_seconds", "The join token would already have expired. Choose a longer lifetime.");
        }
        List<JoinToken> kept = new ArrayList<>(state.tokens());
        kept.removeIf(token -> token.expiresMillis() <= clockMillis);
        if (kept.size() >= JoinToken.TOKENS_MAX) {
            return refused(
                    state,
                    "ttl_seconds",
                    "The cluster has %d join tokens, which is the limit. Wait for one to expire.",
                    kept.size());
        }
        kept.add(new JoinToken(command.hash(), command.expiresMillis(), ""));
        return changed(state.with(kept));
    }

    private MembershipDecision admit(AdmitNode command) {
        NodeEntry node = command.node();
        if (plan.nodes().contains(node)) {
            return unchanged(state);
        }
        JoinToken token = token(command.tokenHash()).orElse(null);
        if (token == null) {
            return refused(
                    state,
                    "token",
                    "The join token is unknown: it is wrong, or it expired and was deleted. Create a new one.");
        }
        if (!token.usedBy().isEmpty() && !token.usedBy().equals(node.nodeId())) {
            return refused(
                    state, "token", "The join token was already used by node %s. Create a new one.", token.usedBy());
        }
        if (token.expiresMillis() <= clockMillis) {
            return refused(state, "token", "The join token has expired. Create a new one.");
        }
        if (plan.nodes().size() >= ClusterPlan.NODES_MAX) {
            return refused(
                    state, "node_id", "The cluster already has %d nodes, which is the limit.", ClusterPlan.NODES_MAX);
        }
        String conflict = findConflict(node);
        if (!conflict.isEmpty()) {
            return refused(state, "node_id", "%s", conflict);
        }
        List<NodeEntry> nodes = new ArrayList<>(plan.nodes());
        nodes.add(node);
        List<JoinToken> tokens = new ArrayList<>(state.tokens());
        tokens.replaceAll(
                each -> each.equals(token) ? new JoinToken(token.hash(), token.expiresMillis(), node.nodeId()) : each);
        return changed(new ClusterState(
                plan.next(nodes, plan.votersBySegment()),
                state.changes().with(node.nodeId(), MembershipState.JOINING),
                tokens));
    }

    /**
     * Describes a conflict with an existing member's id, addresses or name. Returns the empty string if there is none.
     */
    private String findConflict(NodeEntry node) {
        for (NodeEntry other : plan.nodes()) {
            if (other.nodeId().equals(node.nodeId())) {
                return "Node " + node.nodeId() + " is already in the cluster with other addresses.";
            }
            if (other.peerAddr().equals(node.peerAddr()) || other.raftAddr().equals(node.raftAddr())) {
                return "Node " + other.name() + " is already in the cluster at " + node.peerAddr() + " (Raft "
                        + node.raftAddr()
                        + "). If its disk is lost, start it with an empty data directory and the same cluster.peers"
                        + " as before, or remove it.";
            }
            if (other.name().equals(node.name())) {
                return "Another node is named " + node.name() + ". Give this node a unique cluster.peer_id.";
            }
        }
        return "";
    }

    private Optional<JoinToken> token(String hash) {
        return state.tokens().stream()
                .filter(token -> token.hash().equals(hash))
                .findFirst();
    }

    /* Membership states */

    private MembershipDecision changeState(MarkNode command) {
        String nodeId = command.nodeId();
        MembershipState targetState = command.wanted();
        if (!plan.names(nodeId)) {
            return targetState == null
                    ? unchanged(state)
                    : refused(state, "node", "Node %s is not in the cluster.", nodeId);
        }
        MembershipState currentState = changes().membershipState(nodeId);
        if (currentState == targetState) {
            return unchanged(state);
        }
        if (command.expected() != null && command.expected() != currentState) {
            return refused(state, "node", "Node %s is %s, not %s.", name(nodeId), currentState, command.expected());
        }
        if (targetState == null) {
            return drop(nodeId, currentState);
        }
        if (currentState == MembershipState.REMOVED || targetState == MembershipState.JOINING) {
            return refused(
                    state, "node", "Node %s is %s and cannot become %s.", name(nodeId), currentState, targetState);
        }
        if (currentState == MembershipState.JOINING && targetState == MembershipState.DRAINING) {
            return refused(state, "node", "Node %s is still joining and has nothing to drain.", name(nodeId));
        }
        if (targetState.departs() && !hasOtherRemainingNode(nodeId)) {
            return refused(
                    state,
                    "node",
                    "Node %s cannot leave: it is the last node that can keep voting replicas.",
                    name(nodeId));
        }
        return changed(state.with(changes().with(nodeId, targetState)));
    }

    private boolean hasOtherRemainingNode(String nodeId) {
        return plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .anyMatch(other -> !other.equals(nodeId)
                        && changes().membershipState(other).keepsReplicas());
    }

    private MembershipDecision drop(String nodeId, MembershipState currentState) {
        boolean hasReplica = plan.votersBySegment().stream().anyMatch(members -> members.contains(nodeId));
        boolean hasMove = changes().moves().stream().anyMatch(move -> move.concerns(nodeId));
        if (!currentState.departs() || hasReplica || hasMove) {
            return refused(
                    state,
                    "node",
                    "Node %s (%s) cannot be dropped until it is leaving or removed and has no replica"
                            + " assignments or moves.",
                    name(nodeId),
                    currentState);
        }
        List<NodeEntry> nodes = plan.nodes().stream()
                .filter(node -> !node.nodeId().equals(nodeId))
                .toList();
        return changed(state.with(plan.next(nodes, plan.votersBySegment()))
                .with(changes().without(nodeId)));
    }

    private ClusterChanges changes() {
        return state.changes();
    }

    private String name(String nodeId) {
        return plan.nodes().stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .map(NodeEntry::name)
                .findFirst()
                .orElse(nodeId);
    }
}
