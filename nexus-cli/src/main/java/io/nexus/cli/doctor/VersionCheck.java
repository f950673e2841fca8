package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.VERSIONS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that the nodes run one version. Each node warns of an upgrade that is not finalized. */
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

        return findings;
    }
}
