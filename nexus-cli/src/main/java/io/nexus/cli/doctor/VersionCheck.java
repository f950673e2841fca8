package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.SECURITY;
import static io.nexus.cli.doctor.Finding.Check.VERSIONS;

import io.nexus.api.common.Warning.Kind;
import io.nexus.api.v1.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that the nodes run one version, and that the last upgrade was finalized. */
final class VersionCheck {
    private VersionCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        List<NodeSurvey> old =
                survey.nodes().stream().filter(NodeSurvey::isTooOld).toList();
        if (!old.isEmpty()) {
            List<String> names = Phrases.names(old);
            findings.add(Finding.warning(
                    VERSIONS,
                    names,
                    "The version on " + Phrases.list(names)
                            + " is too old to report on itself, so its disk, clock, settings"
                            + " and connections to other nodes were not checked.",
                    "Upgrade one node at a time, as in docs/operations/upgrade.md."));
        }
        // Newer nodes warn about this themselves.
        List<String> exposed = Phrases.names(old.stream()
                .filter(node -> survey.plaintext()
                        && !ClusterSurveyor.isLoopback(node.member().getGrpcAddr()))
                .toList());
        if (!exposed.isEmpty()) {
            findings.add(Finding.warning(
                    SECURITY,
                    exposed,
                    "Anyone who reaches " + Phrases.list(exposed) + " can call it without TLS or authentication.",
                    "Restrict the ports with a firewall. After the upgrade, follow docs/operations/security.md."));
        }

        Map<String, List<String>> builds = Phrases.namesBy(
                survey.reporting(),
                node -> Stream.of(node.requireStatus().getVersion() + " (feature level "
                        + node.requireReport().getSupportedFeatureLevel() + ")"));
        if (builds.size() > 1) {
            findings.add(Finding.warning(
                    VERSIONS,
                    Phrases.outliers(builds),
                    "The nodes run different versions: " + Phrases.distribution(builds) + ".",
                    "Finish the rolling upgrade, as in docs/operations/upgrade.md."));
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
            findings.add(Finding.warning(
                            VERSIONS,
                            List.of(),
                            "The upgrade is not finalized: the cluster is at feature level " + level + " of "
                                    + supported + ".",
                            "Once every node is upgraded, run `nexus upgrade finalize`. No node can be rolled back after that.")
                    .covering(Kind.UPGRADE_NOT_FINALIZED));
        }
        return findings;
    }
}
