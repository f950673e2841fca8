package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.CLOCKS;

import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.cli.doctor.NodeSurvey.ClockOffset;
import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.server.config.ConfigKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Compares each node's clock, and this machine's, with the median of the nodes' clocks. It subtracts the measurement
 * error first, so that a slow network raises no alarm. Unlike a node's own comparison, it works before bootstrap.
 */
final class ClockCheck {
    private static final long CALLER_WARNING_MILLIS = 1_000;

    private ClockCheck() {}

    /** Returns the lower median, which the nodes use too. */
    static Optional<ClockOffset> median(Survey survey) {
        List<ClockOffset> clocks = survey.nodes().stream()
                .map(NodeSurvey::clock)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(ClockOffset::millis))
                .toList();
        return clocks.isEmpty() ? Optional.empty() : Optional.of(clocks.get((clocks.size() - 1) / 2));
    }

    static List<Finding> findings(Survey survey) {
        ClockOffset median = median(survey).orElse(null);
        if (median == null) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        for (NodeSurvey node : survey.reporting()) {
            ClockOffset clock = Objects.requireNonNull(node.clock());
            long offset = clock.millis() - median.millis();
            long certain = Math.abs(offset) - clock.errorMillis() - median.errorMillis();
            if (certain > limitMillis(node, ConfigKey.CLOCK_OFFSET_WARN)) {
                findings.add(new Finding(
                        certain > limitMillis(node, ConfigKey.CLOCK_OFFSET_MAX) ? Severity.FAILURE : Severity.WARNING,
                        CLOCKS,
                        List.of(node.name()),
                        "The clock of " + node.name() + " is " + describe(offset) + " the median of the nodes.",
                        "Synchronize all nodes with NTP, and check with `timedatectl` or `chronyc tracking`.",
                        Kind.CLOCK_OFFSET));
            }
        }
        if (Math.abs(median.millis()) - median.errorMillis() > CALLER_WARNING_MILLIS) {
            findings.add(Finding.warning(
                    CLOCKS,
                    List.of(),
                    "This machine's clock is " + describe(-median.millis()) + " the median of the nodes.",
                    "Synchronize this machine with NTP. If its clock is right, see \"Wrong clocks\" in"
                            + " docs/operations/troubleshooting.md."));
        }
        return findings;
    }

    private static long limitMillis(NodeSurvey node, ConfigKey key) {
        return DurationText.parse(node.requireReport().getSettingsOrDefault(key.path(), ""))
                .or(() -> DurationText.parse(key.defaultText()))
                .orElseThrow()
                .toMillis();
    }

    private static String describe(long offsetMillis) {
        return Math.abs(offsetMillis) + (offsetMillis > 0 ? " ms ahead of" : " ms behind");
    }
}
