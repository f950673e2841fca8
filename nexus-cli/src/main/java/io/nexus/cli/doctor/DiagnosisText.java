package io.nexus.cli.doctor;

import static java.util.stream.Collectors.joining;

import io.nexus.api.v1.CertificateSummary;
import io.nexus.api.v1.DiskProbe;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.doctor.Finding.Check;
import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.cli.doctor.NodeSurvey.ClockOffset;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints a diagnosis for people: one row per node, the findings, and a verdict. */
public final class DiagnosisText {
    private static final String UNKNOWN = "-";
    private static final long CLOCK_ERROR_SHOWN_MILLIS = 50;

    private DiagnosisText() {}

    public static void print(Diagnosis diagnosis, PrintWriter out, Colors colors) {
        table(diagnosis.survey()).print(out, colors);
        for (Finding finding : diagnosis.findings()) {
            String label = finding.severity() == Severity.FAILURE ? colors.red("FAIL") : colors.bold("WARN");
            out.println();
            out.println(label + " " + name(finding.check()) + ": " + TerminalText.escape(finding.problem()));
            if (!finding.action().isEmpty()) {
                out.println("     " + TerminalText.escape(finding.action()));
            }
        }
        out.println();
        FaultTolerance tolerance = FaultTolerance.of(diagnosis.survey());
        if (tolerance != null) {
            out.println(tolerance.summary());
            if (!tolerance.advice().isEmpty()) {
                out.println(tolerance.advice());
            }
        }
        out.println(verdict(diagnosis, colors));
        out.flush();
    }

    private static String verdict(Diagnosis diagnosis, Colors colors) {
        if (diagnosis.findings().isEmpty()) {
            return colors.green("Healthy.") + " Checked "
                    + Stream.of(Check.values()).map(DiagnosisText::name).collect(joining(", ")) + ".";
        }
        Survey survey = diagnosis.survey();
        int reports = survey.reporting().size();
        return Plurals.count(diagnosis.count(Severity.FAILURE), "failure") + ", "
                + Plurals.count(diagnosis.count(Severity.WARNING), "warning") + "."
                + (reports == survey.nodes().size()
                        ? ""
                        : " Checked " + reports + " of "
                                + Plurals.count(survey.nodes().size(), "node") + " in full.");
    }

    private static Table table(Survey survey) {
        Table table = new Table("NODE", "STATE", "VERSION", "CLOCK", "FSYNC", "FREE", "CERTIFICATE");
        long medianMillis = ClockCheck.median(survey).map(ClockOffset::millis).orElse(0L);
        for (NodeSurvey node : survey.nodes()) {
            StatusResponse status = node.status();
            NodeReport report = node.report();
            ClockOffset clock = node.clock();
            DiskProbe disk = report == null ? DiskProbe.getDefaultInstance() : report.getDisk();
            table.row(
                    node.name(),
                    state(survey, node),
                    status == null ? UNKNOWN : status.getVersion(),
                    clock == null ? UNKNOWN : offset(clock, medianMillis),
                    report == null || !disk.getFailure().isEmpty()
                            ? UNKNOWN
                            : Phrases.micros(disk.getFsyncMedianMicros()),
                    disk.getTotalBytes() == 0 ? UNKNOWN : Phrases.bytes(disk.getFreeBytes()),
                    report == null ? UNKNOWN : certificate(report));
        }
        return table;
    }

    private static String offset(ClockOffset clock, long medianMillis) {
        String error = clock.errorMillis() > CLOCK_ERROR_SHOWN_MILLIS ? " +/- " + clock.errorMillis() : "";
        return (clock.millis() - medianMillis) + error + " ms";
    }

    static String state(Survey survey, NodeSurvey node) {
        if (!node.responded()) {
            return survey.isDown(node) ? "down" : "unknown";
        }
        if (node.requireStatus().getReady()) {
            return "ready";
        }
        return node.isInCluster() ? "not-ready" : "waiting";
    }

    private static String certificate(NodeReport report) {
        return report.getCertificatesList().stream()
                .map(CertificateSummary::getExpiresAtMs)
                .min(Long::compare)
                .map(millis -> "until " + LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC))
                .orElse("none (plaintext)");
    }

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
