package io.nexus.cli.demo;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Alert;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.doctor.ClusterSurveyor;
import io.nexus.cli.doctor.Diagnosis;
import io.nexus.cli.doctor.Finding;
import java.time.Duration;
import java.util.List;

/**
 * Checks that the demo leaves no alert and no failed check of {@code nexus doctor}, except for the sample faults and the
 * reminder to take a first backup.
 */
final class HealthCheck {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** The time that the nodes get to notice that an earlier problem has ended. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<String> servers;
    private final Ledger ledger;
    private final StepPrinter printer;

    HealthCheck(List<String> servers, Ledger ledger, StepPrinter printer) {
        this.servers = servers;
        this.ledger = ledger;
        this.printer = printer;
    }

    void run(boolean hasSampleFaults) throws InterruptedException {
        printer.heading("Check the health of the cluster");
        checkAlerts(hasSampleFaults);
        checkDiagnosis();
    }

    private void checkAlerts(boolean hasSampleFaults) throws InterruptedException {
        try (NexusClient client = new NexusClient(servers, CALL_TIMEOUT)) {
            List<Alert> alerts = Polling.until(
                    TIMEOUT,
                    () -> client.listAlerts().join().getAlertsList(),
                    found -> areExpected(found, hasSampleFaults));
            printer.line("nexus alerts lists %s", Plurals.count(alerts.size(), "alert"));
            alerts.forEach(alert -> printer.line("  %s", alert.getSummary()));
            if (!areExpected(alerts, hasSampleFaults)) {
                ledger.violation(hasSampleFaults ? "the sample duplicate raised no alert" : "the cluster has alerts");
            }
        }
    }

    private static boolean areExpected(List<Alert> alerts, boolean hasSampleFaults) {
        return hasSampleFaults
                ? alerts.stream().anyMatch(alert -> alert.getKind().equals("ADDRESS_CONFLICT"))
                : alerts.stream().allMatch(alert -> alert.getKind().equals("BACKUP_MISSING"));
    }

    /** A warning is no violation, because it can be about the user's machine, such as a disk that is nearly full. */
    private void checkDiagnosis() throws InterruptedException {
        ClusterSurveyor surveyor = new ClusterSurveyor(ClientSecurity.plaintext(), CALL_TIMEOUT);
        List<Finding> findings = Polling.until(
                TIMEOUT, () -> Diagnosis.of(surveyor.survey(servers)).findings(), found -> !hasFailure(found));
        printer.line("nexus doctor finds %s", Plurals.count(findings.size(), "problem"));
        findings.forEach(finding -> printer.line("  %s", finding.problem()));
        if (hasFailure(findings)) {
            ledger.violation("a check of nexus doctor failed");
        }
    }

    private static boolean hasFailure(List<Finding> findings) {
        return findings.stream().anyMatch(finding -> finding.severity() == Finding.Severity.FAILURE);
    }
}
