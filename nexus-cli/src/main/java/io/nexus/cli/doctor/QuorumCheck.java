package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.QUORUM;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.server.service.cluster.ClusterService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that each Raft group has a running majority of its voting replicas, and a leader. An unused single-replica
 * segment needs neither. */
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
        List<String> withoutQuorum = new ArrayList<>();
        List<String> withoutLeader = new ArrayList<>();
        Set<String> missing = new TreeSet<>();
        viewsBySegment.forEach((segment, views) -> {
            if (views.stream().anyMatch(view -> view.getCondition().equals(ClusterService.UNUSED))) {
                return;
            }
            String label = segment == 0 ? "meta" : segment.toString();
            List<String> voters = views.stream()
                    .max(Comparator.comparingLong(SegmentStatus::getTerm))
                    .orElseThrow()
                    .getMembersList();
            List<String> absent =
                    voters.stream().filter(id -> !isRunning(survey, id)).toList();
            if (!absent.isEmpty() && absent.size() * 2 >= voters.size()) {
                withoutQuorum.add(label);
                absent.forEach(
                        id -> missing.add(survey.byId(id).map(NodeSurvey::name).orElse(id)));
            } else if (views.stream().noneMatch(view -> isRunning(survey, view.getOwner()))) {
                withoutLeader.add(label);
            }
        });
        if (!withoutQuorum.isEmpty()) {
            findings.add(Finding.failure(
                            QUORUM,
                            List.copyOf(missing),
                            "Writes fail, because " + segments(withoutQuorum, viewsBySegment.size())
                                    + " no quorum without " + Phrases.list(List.copyOf(missing)) + ".",
                            "Bring the missing nodes back. Only if their data is lost for good, follow"
                                    + " docs/operations/disaster-recovery.md.")
                    .covering(Kind.NO_MAJORITY));
        }
        if (!withoutLeader.isEmpty()) {
            findings.add(
                    Finding.failure(
                            QUORUM,
                            List.of(),
                            "Writes fail, because " + segments(withoutLeader, viewsBySegment.size()) + " no leader.",
                            "An election takes a few seconds. If this lasts, open the Raft ports between the nodes and read their logs."));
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
