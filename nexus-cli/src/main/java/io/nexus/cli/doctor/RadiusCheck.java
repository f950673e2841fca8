package io.nexus.cli.doctor;

import io.nexus.api.v1.RadiusClientSummary;
import io.nexus.cli.doctor.Finding.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the differences between the RADIUS clients files that the nodes have loaded. */
final class RadiusCheck {
    private static final String ACTION =
            "Copy one clients file and its secret files to all nodes. They reload both without a restart.";

    private RadiusCheck() {}

    static List<Finding> findings(Survey survey) {
        List<NodeSurvey> serving = survey.reporting().stream()
                .filter(node ->
                        "set".equals(node.requireReport().getSettingsMap().get("radius.acct_addr")))
                .toList();
        Map<String, Map<String, RadiusClientSummary>> entries = new TreeMap<>();
        for (NodeSurvey node : serving) {
            for (RadiusClientSummary entry : node.requireReport().getRadiusClientsList()) {
                entries.computeIfAbsent(entry.getName(), name -> new LinkedHashMap<>())
                        .put(node.id(), entry);
            }
        }
        List<Finding> findings = new ArrayList<>();
        entries.forEach((name, byNode) -> {
            String subject = "RADIUS client " + name;
            compare(serving, "The " + subject, node -> Stream.of(byNode.containsKey(node.id()) ? "present" : "missing"))
                    .ifPresent(findings::add);
            byNode.values().stream()
                    .flatMap(entry -> entry.getSettingsMap().keySet().stream())
                    .distinct()
                    .sorted()
                    .forEach(key -> compare(
                                    serving,
                                    "The key " + key + " of the " + subject,
                                    node -> Stream.ofNullable(byNode.get(node.id()))
                                            .flatMap(entry -> Stream.ofNullable(
                                                    entry.getSettingsMap().get(key))))
                            .ifPresent(findings::add));
            compareSecrets(survey, subject, byNode).ifPresent(findings::add);
        });
        return findings;
    }

    private static Optional<Finding> compare(
            List<NodeSurvey> nodes, String subject, Function<NodeSurvey, Stream<String>> value) {
        Map<String, List<String>> values = Phrases.namesBy(nodes, value);
        return values.size() < 2
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        Check.RADIUS,
                        Phrases.outliers(values),
                        subject + " differs: " + Phrases.distribution(values) + ".",
                        ACTION));
    }

    /** Names the node that disagrees with the most others. Every BNG of the entry fails on one side of the difference. */
    private static Optional<Finding> compareSecrets(
            Survey survey, String subject, Map<String, RadiusClientSummary> byNode) {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().getOtherSecretNodeIdsCount() > 0)
                .max(Map.Entry.comparingByValue(
                        Comparator.comparingInt(RadiusClientSummary::getOtherSecretNodeIdsCount)))
                .map(node -> Finding.failure(
                        Check.RADIUS,
                        List.of(name(survey, node.getKey())),
                        "The " + subject + " has another secret on " + name(survey, node.getKey()) + " than on "
                                + Phrases.list(node.getValue().getOtherSecretNodeIdsList().stream()
                                        .map(id -> name(survey, id))
                                        .sorted()
                                        .toList())
                                + ".",
                        ACTION));
    }

    private static String name(Survey survey, String nodeId) {
        return survey.byId(nodeId).map(NodeSurvey::name).orElse(nodeId);
    }
}
