package io.nexus.cli.doctor;

import io.nexus.api.v1.WarningDetail;
import io.nexus.cli.doctor.Finding.Check;
import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.cluster.common.Warning.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Quotes the nodes' own warnings, each under the check that its kind belongs to. It omits a warning that repeats another
 * finding: if n3 is down, its peers' NODE_UNREACHABLE warnings about n3 are omitted, but those about n2 are not.
 */
final class WarningCheck {
    /** The checks by the name of a kind. Any other kind, such as a newer node's, belongs to {@link Check#WARNINGS}. */
    private static final Map<String, Check> CHECKS = Map.ofEntries(
            Map.entry(Kind.NO_MAJORITY.name(), Check.QUORUM),
            Map.entry(Kind.NODE_UNREACHABLE.name(), Check.NODES),
            Map.entry(Kind.CLOCK_OFFSET.name(), Check.CLOCKS),
            Map.entry(Kind.CLOCK_UNCONFIRMED.name(), Check.CLOCKS),
            Map.entry(Kind.LOG_AHEAD.name(), Check.CLOCKS),
            Map.entry(Kind.UPGRADE_NOT_FINALIZED.name(), Check.VERSIONS),
            Map.entry(Kind.LINK_BROKEN.name(), Check.PORTS),
            Map.entry(Kind.PEER_TLS_FAILED.name(), Check.PORTS),
            Map.entry(Kind.CERTIFICATE_EXPIRY.name(), Check.CERTIFICATES),
            Map.entry(Kind.TLS_FILES.name(), Check.CERTIFICATES),
            Map.entry(Kind.CREDENTIAL_EXPIRY.name(), Check.SECURITY),
            Map.entry(Kind.INSECURE_CONFIGURATION.name(), Check.SECURITY),
            Map.entry(Kind.RADIUS_CLIENTS.name(), Check.RADIUS),
            Map.entry(Kind.RADIUS_UPSTREAM_SILENT.name(), Check.RADIUS));

    private WarningCheck() {}

    /** Nodes that report the same text share one finding. */
    private record Quote(Severity severity, Check check, String summary, String remedy) {
        static Quote of(WarningDetail warning) {
            Check check = warning.getUnavailableSegmentsCount() > 0
                    ? Check.QUORUM
                    : CHECKS.getOrDefault(warning.getKind(), Check.WARNINGS);
            return new Quote(
                    warning.getCritical() || check == Check.QUORUM ? Severity.FAILURE : Severity.WARNING,
                    check,
                    warning.getSummary().isEmpty()
                            ? warning.getMessage()
                            : warning.getSummary(), // 0.5.0 sends no summary
                    warning.getRemedy());
        }

        Finding finding(List<String> reporters) {
            return new Finding(
                    severity,
                    check,
                    reporters,
                    "Reported by " + Phrases.list(reporters) + ": " + Phrases.sentence(summary),
                    remedy);
        }
    }

    static List<Finding> findings(Survey survey, List<Finding> others) {
        List<Finding> findings = new ArrayList<>();
        Phrases.namesBy(
                        survey.responding(),
                        node -> node.requireStatus().getWarningDetailsList().stream()
                                .filter(warning -> others.stream().noneMatch(other -> covers(other, warning, survey)))
                                .map(Quote::of))
                .forEach((quote, reporters) -> findings.add(quote.finding(reporters)));
        return findings;
    }

    private static boolean covers(Finding finding, WarningDetail warning, Survey survey) {
        Kind kind = finding.covers();
        return kind != null
                && !warning.getCritical()
                && kind.name().equals(warning.getKind())
                && (warning.getNodeId().isEmpty()
                        || survey.byId(warning.getNodeId())
                                .filter(node -> finding.nodes().contains(node.name()))
                                .isPresent());
    }
}
