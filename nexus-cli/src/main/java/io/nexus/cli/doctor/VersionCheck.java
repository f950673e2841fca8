package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.VERSIONS;

import io.nexus.api.v1.NodeReport;
import io.nexus.cli.common.ServedLevel;
import io.nexus.cluster.common.Warning.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that the nodes run one version, and that the last upgrade was finalized. */
final class VersionCheck {
    private VersionCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        Map<String, List<String>> builds = Phrases.namesBy(
                survey.reporting(),
                node -> Stream.of(node.requireStatus().getVersion() + " (feature level "
                        + node.requireReport().getSupportedFeatureLevel() + ")"));
        if (builds.size() > 1) {
            findings.add(Finding.warning(
                    VERSIONS,
                    Phrases.outliers(builds),
                    "The nodes run different versions: " + Phrases.distribution(builds) + ".",
                    "Finish the upgrade, as in docs/operations/upgrade.md."));
        }

        List<NodeReport> members = survey.reporting().stream()
                .filter(NodeSurvey::isInCluster)
                .map(NodeSurvey::requireReport)
                .toList();
        int level = members.stream().mapToInt(NodeReport::getFeatureLevel).max().orElse(0);
        int supported = members.stream()
                .mapToInt(NodeReport::getSupportedFeatureLevel)
                .max()
                .orElse(0);
        if (level < supported) {
            findings.add(notFinalized(level, supported).covering(Kind.UPGRADE_NOT_FINALIZED));
        }
        return findings;
    }

    private static Finding notFinalized(int level, int supported) {
        String problem =
                "The upgrade is not finalized: the cluster is at feature level " + level + " of " + supported + ".";
        String action =
                "Once every node is upgraded, run `nexus upgrade finalize`. No node can be rolled back after that.";
        return ServedLevel.refusesWrites(level, supported)
                ? Finding.failure(VERSIONS, List.of(), problem + " " + ServedLevel.refusalNotice(), action)
                : Finding.warning(VERSIONS, List.of(), problem, action);
    }
}
