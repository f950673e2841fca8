package io.nexus.cli.doctor;

import io.nexus.api.v1.Alert;
import io.nexus.cli.doctor.Finding.Check;
import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.server.service.check.ConfigurationProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Quotes the critical alerts about addresses, pools and pool groups, and the alerts about backups and the configuration; other checks cover
 * nodes, segments and BNGs. Only a collision is a failure, because the cluster itself gave the address out twice.
 */
final class AlertCheck {
    private static final Pattern KINDS = Pattern.compile("(ADDRESS|POOL|GROUP)_.*");
    private static final int QUOTED_MAX = 10;

    private AlertCheck() {}

    static List<Finding> findings(Survey survey) {
        List<ClusterFacts> facts = survey.facts();
        if (!facts.isEmpty() && facts.stream().noneMatch(each -> each.failure().isEmpty())) {
            return List.of(Finding.warning(
                    Check.ALERTS,
                    List.of(),
                    "No node listed its alerts: "
                            + Phrases.sentence(facts.get(0).failure()),
                    "Run `nexus alerts`."));
        }
        Map<String, Alert> bySummary = new LinkedHashMap<>();
        facts.stream()
                .flatMap(each -> each.alerts().getAlertsList().stream())
                .filter(AlertCheck::isQuoted)
                .forEach(alert -> bySummary.putIfAbsent(alert.getSummary(), alert));
        List<Finding> findings = new ArrayList<>(bySummary.values().stream()
                .map(AlertCheck::finding)
                .sorted(Comparator.comparing(Finding::severity))
                .limit(QUOTED_MAX)
                .toList());
        if (bySummary.size() > QUOTED_MAX) {
            findings.add(Finding.warning(Check.ALERTS, List.of(), "There are more alerts.", "Run `nexus alerts`."));
        }
        return findings;
    }

    private static boolean isQuoted(Alert alert) {
        return alert.getKind().startsWith("BACKUP_")
                || Stream.of(ConfigurationProblem.Kind.values())
                        .anyMatch(kind -> kind.name().equals(alert.getKind()))
                || (alert.getSeverity().equals("CRITICAL")
                        && KINDS.matcher(alert.getKind()).matches());
    }

    private static Finding finding(Alert alert) {
        String commands = alert.getCommandsCount() == 0
                ? ""
                : " Run `" + String.join("`, then `", alert.getCommandsList()) + "`.";
        return new Finding(
                alert.getKind().equals("ADDRESS_COLLISION") ? Severity.FAILURE : Severity.WARNING,
                Check.ALERTS,
                List.of(),
                Phrases.sentence(alert.getSummary()),
                alert.getAdvice() + commands);
    }
}
