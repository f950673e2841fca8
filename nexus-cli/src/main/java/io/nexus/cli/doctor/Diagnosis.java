package io.nexus.cli.doctor;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.doctor.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The result of all checks.
 *
 * @param findings failures first, each severity in the order of the checks
 */
public record Diagnosis(Survey survey, List<Finding> findings) {
    public static Diagnosis of(Survey survey) {
        List<Finding> findings = new ArrayList<>(NodeCheck.findings(survey));
        findings.addAll(PortCheck.findings(survey));
        findings.addAll(QuorumCheck.findings(survey));
        findings.addAll(DiskCheck.findings(survey));
        findings.addAll(ClockCheck.findings(survey));
        findings.addAll(CertificateCheck.findings(survey));
        findings.addAll(VersionCheck.findings(survey));
        findings.addAll(SettingsCheck.findings(survey));
        findings.addAll(RadiusCheck.findings(survey));
        findings.addAll(DropCheck.findings(survey));
        findings.addAll(WarningCheck.findings(survey, findings));
        findings.addAll(AlertCheck.findings(survey));
        findings.sort(Comparator.comparing(Finding::severity).thenComparing(Finding::check));
        return new Diagnosis(survey, List.copyOf(findings));
    }

    long count(Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }

    /**
     * Returns the command's exit code.
     *
     * @param strict whether a warning counts as a failure
     */
    public ExitCode exitCode(boolean strict) {
        if (!survey.anyResponded()) {
            return ExitCode.UNAVAILABLE;
        }
        return count(Severity.FAILURE) > 0 || (strict && !findings.isEmpty()) ? ExitCode.VIOLATED : ExitCode.OK;
    }
}
