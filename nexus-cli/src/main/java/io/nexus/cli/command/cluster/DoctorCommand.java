package io.nexus.cli.command.cluster;

import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.doctor.ClusterSurveyor;
import io.nexus.cli.doctor.Diagnosis;
import io.nexus.cli.doctor.DiagnosisJson;
import io.nexus.cli.doctor.DiagnosisText;
import io.nexus.cli.doctor.Survey;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.JsonOutput;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus doctor}, which checks every node of a cluster and says how to fix each problem. */
@Command(
        name = "doctor",
        description = {
            "Check every node and say how to fix each problem.",
            "Checks ports, quorum, disks, clocks, certificates, versions, settings and alerts, also before bootstrap and without"
                    + " a quorum. Needs the admin role. Exits with code 8 if a check fails, and with 5 if no node responds."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus doctor", "  nexus doctor --server n1.example.net:9000 --strict -o json"})
public final class DoctorCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(names = "--strict", description = "Exit with code 8 after a warning too.")
    boolean strict;

    @Override
    public Integer call() {
        Survey survey = new ClusterSurveyor(server.security(), Duration.ofMillis(server.timeoutMillis()))
                .survey(server.servers());
        survey.denial().ifPresent(refusal -> {
            throw new CommandException(ExitCode.DENIED, refusal);
        });
        Diagnosis diagnosis = Diagnosis.of(survey);
        if (server.json()) {
            server.print(JsonOutput.write(DiagnosisJson.of(diagnosis)));
        } else {
            DiagnosisText.print(diagnosis, server.out(), Colors.detect());
        }
        return diagnosis.exitCode(strict).code();
    }
}
