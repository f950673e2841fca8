package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.QUORUM;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.server.service.cluster.ClusterService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the Raft groups for which no node names a running leader. The nodes themselves warn of a group without a quorum,
 * and an unused single-replica segment needs no leader.
 */
final class QuorumCheck {
    private QuorumCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        survey.responding().stream()
                .filter(NodeSurvey::isInCluster)
                .map(NodeSurvey::requireStatus)
                .collect(groupingBy(StatusResponse::getClusterId, TreeMap::new, toList()))
                .values()
                .forEach(statuses -> checkCluster(survey, statuses, findings));
        return findings;
    }

    private static void checkCluster(Survey survey, List<StatusResponse> statuses, List<Finding> findings) {
        Map<Integer, List<SegmentStatus>> viewsBySegment = statuses.stream()
                .flatMap(status -> status.getSegmentsList().stream())
                .collect(groupingBy(SegmentStatus::getSegment, TreeMap::new, toList()));
        Set<Integer> withoutQuorum = statuses.stream()
                .flatMap(status -> status.getWarningDetailsList().stream())
                .flatMap(warning -> warning.getUnavailableSegmentsList().stream())
                .collect(toSet());
        List<String> withoutLeader = new ArrayList<>();
        viewsBySegment.forEach((segment, views) -> {
            if (!withoutQuorum.contains(segment)
                    && views.stream()
                            .noneMatch(view -> view.getCondition().equals(ClusterService.UNUSED)
                                    || isRunning(survey, view.getOwner()))) {
                withoutLeader.add(segment == 0 ? "meta" : segment.toString());
            }
        });
        if (!withoutLeader.isEmpty()) {
            findings.add(
                    Finding.failure(
                            QUORUM,
                            List.of(),
                            "Writes fail, because " + segments(withoutLeader, viewsBySegment.size()) + " no leader.",
                            "An election takes a few seconds. If this lasts, start the nodes that are down, open the Raft ports between the nodes, and read their logs."));
        }
    }

    static boolean isRunning(Survey survey, String nodeId) {
        return survey.byId(nodeId)
                .filter(node -> node.responded() ? node.isInCluster() : !survey.isDown(node))
                .isPresent();
    }

    private static String segments(List<String> labels, int total) {
        if (labels.size() == 1) {
            return "segment " + labels.get(0) + " has";
        }
        return labels.size() == total ? "all segments have" : "segments " + Phrases.list(labels) + " have";
    }
}
