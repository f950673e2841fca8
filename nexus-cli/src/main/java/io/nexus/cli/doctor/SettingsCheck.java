package io.nexus.cli.doctor;

import io.nexus.cli.doctor.Finding.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds configuration drift. A node reports only the settings that should agree, and only those that its version has. */
final class SettingsCheck {
    private SettingsCheck() {}

    static List<Finding> findings(Survey survey) {
        Set<String> keys = new TreeSet<>();
        survey.reporting()
                .forEach(node ->
                        keys.addAll(node.requireReport().getSettingsMap().keySet()));
        List<Finding> findings = new ArrayList<>();
        for (String key : keys) {
            Map<String, List<String>> values = Phrases.namesBy(
                    survey.reporting(),
                    node -> Stream.ofNullable(
                            node.requireReport().getSettingsMap().get(key)));
            if (values.size() > 1) {
                findings.add(
                        Finding.warning(
                                Check.SETTINGS,
                                Phrases.outliers(values),
                                key + " differs: " + Phrases.distribution(values) + ".",
                                "Set one value on all nodes, and restart the changed ones one at a time. A NEXUS_ variable overrides the file."));
            }
        }
        Phrases.namesBy(survey.reporting(), node -> node.requireReport().getUnlistedPeersList().stream())
                .forEach((address, names) -> findings.add(Finding.warning(
                        Check.SETTINGS,
                        names,
                        "cluster.peers lacks the member " + address + " on " + Phrases.list(names) + ".",
                        "List all members on every node, and restart the changed ones one at a time. Otherwise the nodes do not"
                                + " form one cluster again when you empty them for a restore.")));
        return findings;
    }
}
