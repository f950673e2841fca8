package io.nexus.server.service.cluster;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the other nodes can all serve without one node. For that, each replicated Raft group needs a possible
 * leader: a running voter that reaches every other running node, in a group with a running majority.
 */
final class NodeAbsenceCheck {
    private final ClusterView cluster;
    private final ClusterPlan plan;
    private final String absent;
    private final List<String> others;
    private final List<String> running;
    private final List<BrokenLink> brokenLinks;

    NodeAbsenceCheck(ClusterView cluster, String absent) {
        this.cluster = cluster;
        this.plan = cluster.plan();
        this.absent = absent;
        this.others = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(id -> !id.equals(absent) && cluster.changes().membershipState(id) != MembershipState.REMOVED)
                .toList();
        this.running = others.stream().filter(id -> isRunning(cluster, id)).toList();
        this.brokenLinks = cluster.brokenLinks().stream()
                .filter(link -> running.containsAll(link.ends()))
                .toList();
    }

    /** A node at the end of a broken link is running, although this node may not reach it. */
    static boolean isRunning(ClusterView cluster, String nodeId) {
        return cluster.liveness(nodeId).state() == ClusterView.State.UP
                || cluster.brokenLinks().stream().anyMatch(link -> link.ends().contains(nodeId));
    }

    /**
     * Returns why the node must not be stopped. A group of one or two voters never survives a stop, so a refusal would
     * only forbid every restart of such a cluster, and those groups do not count.
     */
    Optional<String> obstacleToStop() {
        return obstacle(
                replicatedGroups().stream().filter(voters -> voters.size() > 2).allMatch(this::hasPossibleLeader));
    }

    /** Returns why the node must not leave. A running node that is no voter yet takes its place, if there is one. */
    Optional<String> obstacleToLeave() {
        return obstacle(replicatedGroups().stream().map(this::afterLeave).allMatch(this::hasPossibleLeader));
    }

    private List<List<String>> replicatedGroups() {
        return plan.groups()
                .filter(segment -> !plan.isSingleReplica(segment))
                .mapToObj(plan::voters)
                .toList();
    }

    private List<String> afterLeave(List<String> voters) {
        List<String> after = new ArrayList<>(voters);
        if (after.remove(absent)) {
            running.stream()
                    .filter(id -> !voters.contains(id)
                            && cluster.changes().membershipState(id).keepsReplicas())
                    .findFirst()
                    .ifPresent(after::add);
        }
        return after;
    }

    private boolean hasPossibleLeader(List<String> voters) {
        List<String> candidates = voters.stream().filter(running::contains).toList();
        return 2 * candidates.size() > voters.size()
                && candidates.stream()
                        .anyMatch(id -> brokenLinks.stream()
                                .noneMatch(link -> link.ends().contains(id)));
    }

    /** Without a fault to name, the node is the last one, and the meta group has its own refusal for that. */
    private Optional<String> obstacle(boolean othersServe) {
        List<String> faults = new ArrayList<>();
        others.stream()
                .filter(id -> !running.contains(id))
                .forEach(id -> faults.add("node " + NodeEntry.nameOf(id, plan.nodes()) + " does not answer"));
        brokenLinks.forEach(
                link -> faults.add("the link between nodes " + link.describeEnds(plan.nodes()) + " is broken"));
        return othersServe || faults.isEmpty() ? Optional.empty() : Optional.of(String.join(", and ", faults));
    }
}
