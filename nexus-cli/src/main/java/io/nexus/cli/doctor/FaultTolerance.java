package io.nexus.cli.doctor;

import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.Plurals;
import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.server.config.ConfigKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How many of the running nodes may fail, whichever they are, before a Raft group loses its quorum. For example, a group
 * with five voters, of which one is down, outlasts one more. Single-replica segments do not count.
 *
 * @param advice how to raise the number with the present nodes; empty if more voters would not raise it
 */
record FaultTolerance(int nodes, String summary, String advice) {
    /** Returns null unless the nodes form one cluster in which every group has a quorum. Counting voters also needs intact links. */
    static @Nullable FaultTolerance of(Survey survey) {
        List<StatusResponse> statuses = survey.responding().stream()
                .filter(NodeSurvey::isInCluster)
                .map(NodeSurvey::requireStatus)
                .toList();
        Set<Integer> ringSegments = survey.facts().stream()
                .flatMap(facts -> facts.ringSegments().stream())
                .collect(Collectors.toSet());
        Predicate<SegmentStatus> isReplicated =
                group -> group.getSegment() == 0 || ringSegments.contains(group.getSegment());
        if (ringSegments.isEmpty()
                || PortCheck.findsBrokenLink(survey)
                || statuses.stream()
                                .map(StatusResponse::getClusterId)
                                .distinct()
                                .count()
                        != 1) {
            return null;
        }
        Map<Integer, SegmentStatus> newest = new HashMap<>();
        Comparator<SegmentStatus> byAge =
                Comparator.comparingLong(SegmentStatus::getIncarnation).thenComparingLong(SegmentStatus::getTerm);
        statuses.stream()
                .flatMap(status -> status.getSegmentsList().stream())
                .forEach(view -> newest.merge(view.getSegment(), view, BinaryOperator.maxBy(byAge)));
        List<SegmentStatus> groups =
                newest.values().stream().filter(isReplicated).toList();
        int spare = groups.stream()
                .mapToInt(group -> spareVoters(survey, group))
                .min()
                .orElse(-1);
        if (spare < 0) {
            return null;
        }
        boolean hasSingleReplicaPools =
                newest.values().stream().anyMatch(group -> !isReplicated.test(group) && group.getPools() > 0);
        String summary = spare == 0
                ? "The cluster survives no further loss of a node, because that can cost a quorum."
                : "The cluster survives the loss of any " + Plurals.count(spare, "node")
                        + (hasSingleReplicaPools ? ", except for its single-replica pools." : ".");
        return new FaultTolerance(spare, summary, advice(survey, groups));
    }

    private static int spareVoters(Survey survey, SegmentStatus group) {
        long running = group.getMembersList().stream()
                .filter(id -> QuorumCheck.isRunning(survey, id))
                .count();
        return (int) running - (group.getMembersCount() / 2 + 1);
    }

    /** The meta group already has as many voters as the cluster's size allows, so it sets the goal. */
    private static String advice(Survey survey, List<SegmentStatus> groups) {
        int goal = RingPlanner.metaVoters((int)
                survey.nodes().stream().filter(node -> !node.id().isEmpty()).count());
        boolean isConfigured = !survey.reporting().isEmpty()
                && survey.reporting().stream()
                        .allMatch(node -> node.requireReport()
                                .getSettingsOrDefault(ConfigKey.REPLICATION.path(), "")
                                .equals(Integer.toString(goal)));
        if (isConfigured || groups.stream().allMatch(group -> group.getMembersCount() >= goal)) {
            return "";
        }
        return "With hashring.replication: " + goal + " it would survive the loss of " + goal / 2
                + ". Run this on one node after the other: " + "`echo NEXUS_REPLICATION=" + goal
                + " >> /etc/nexus/nexus.env && systemctl restart nexus`. See docs/operations/sites.md.";
    }
}
