package io.nexus.cli.bench;

import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.report.ReportHtml;
import io.nexus.cli.bench.report.ReportJson;
import io.nexus.cli.bench.report.ReportText;
import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.Workloads;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Carries out {@code nexus bench WORKLOAD}: it starts a cluster if asked to, runs the workload and prints the report. */
public final class WorkloadRunner {
    /**
     * gRPC can close a connection for lack of buffers without logging it, so the JVM itself must reveal such an error.
     */
    private static final String EXIT_ON_MEMORY_ERRORS =
            "-XX:+UnlockDiagnosticVMOptions -XX:AbortVMOnException=MemoryError -XX:-CreateCoredumpOnCrash";

    private WorkloadRunner() {}

    /** Returns the exit code, which is a failure if a response was wrong or a phase had no successful call. */
    public static ExitCode run(Workloads workload, BenchCommand options, ProgressLine progress)
            throws InterruptedException {
        BenchReport report = measure(workload, options, progress);
        progress.clear();
        if (options.cluster > 0 && NodeProcess.omitsC2()) {
            report.note("On this small machine, the nodes ran without the C2 compiler, at about half their warm speed."
                    + " For full speed, set NEXUS_COMPILER=full and use --warmup 240.");
        }
        show(report, options);
        boolean everyPhaseSucceeded =
                report.phases().stream().allMatch(phase -> phase.result().succeeded() > 0);
        boolean verified = report.verification().violations() == 0;
        return everyPhaseSucceeded && verified ? ExitCode.OK : ExitCode.FAILED;
    }

    private static BenchReport measure(Workloads workload, BenchCommand options, ProgressLine progress)
            throws InterruptedException {
        WorkloadPlan plan = WorkloadPlan.of(workload, options);
        if (options.cluster == 0) {
            ServerOptions server = options.server;
            return new BenchRun(
                            workload,
                            plan,
                            server.servers(),
                            server.security(),
                            options.connections,
                            options.keep,
                            true)
                    .run(progress, null);
        }
        progress.step("start " + Plurals.count(options.cluster, "node"));
        try (BenchCluster started = BenchCluster.start(
                options.cluster,
                options.dir,
                options.basePort,
                DemoCommand.launcher(),
                options.keep,
                nodeEnvironment(workload, options),
                options.secure)) {
            return new BenchRun(
                            workload,
                            plan,
                            started.servers(),
                            started.security(),
                            options.connections,
                            options.keep,
                            false)
                    .run(progress, started);
        }
    }

    private static Map<String, String> nodeEnvironment(Workloads workload, BenchCommand options) {
        Map<String, String> environment = new HashMap<>(BenchCluster.segmentsEnvironment(options.segments));
        if (options.voters > 0) {
            environment.put("NEXUS_REPLICATION", Integer.toString(options.voters));
        }
        if (workload == Workloads.OUTAGE) {
            environment.put("NEXUS_NODES_PER_MACHINE", Long.toString(BenchCluster.sharesOf2GiB(options.cluster)));
            environment.put("JDK_JAVA_OPTIONS", EXIT_ON_MEMORY_ERRORS);
        }
        return environment;
    }

    private static void show(BenchReport report, BenchCommand options) {
        Path html = options.html;
        if (html != null) {
            try {
                Files.writeString(html, ReportHtml.write(report));
            } catch (IOException e) {
                throw new CommandException(ExitCode.FAILED, "Cannot write " + html + ": " + e);
            }
        }
        if (options.server.json()) {
            options.server.print(ReportJson.write(report));
        } else {
            ReportText.print(report, options.server.out(), Colors.detect());
        }
    }
}
