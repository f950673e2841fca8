package io.nexus.cli.command.bench;

import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.bench.BenchRun;
import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.bench.fleet.CallMode;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.report.ReportHtml;
import io.nexus.cli.bench.report.ReportJson;
import io.nexus.cli.bench.report.ReportText;
import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.bench.workload.Workloads;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus bench}, which runs one workload against a cluster and prints the report. */
@Command(
        name = "bench",
        description = {
            "Benchmark a cluster and verify its responses.",
            "Creates its own pools and deletes them afterwards. --timeout applies to each call. The"
                    + " exit code is 1 if a response was wrong or a phase had no successful call.",
            "See docs/development/benchmarking.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bench allocate --cluster 3",
            "  nexus bench allocate --cluster 3 --secure",
            "  nexus bench lookup --rate 5000 --duration 30 --html lookup.html"
        })
public final class BenchCommand implements Callable<Integer> {
    private static final long DEFAULT_COUNT = 1_000_000;
    private static final long NEARLY_FULL_COUNT = 4_000;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(arity = "0..1", paramLabel = "WORKLOAD", description = "One of: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Workloads workload;

    @Option(
            names = "--target",
            paramLabel = "any|owner|client|NODE",
            description = "Where to send calls: to all nodes round robin (any), to the segment leader (owner),"
                    + " through the Java client with its routing and retries (client), or to one node. Default:"
                    + " ${DEFAULT-VALUE}")
    String target = "any";

    @Option(
            names = "--calls",
            paramLabel = "unary|streamed",
            description = "Send one gRPC call per request, or batch requests on streams. Default: ${DEFAULT-VALUE}")
    CallMode callMode = CallMode.unary;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Number of concurrent calls. Default: ${DEFAULT-VALUE}")
    int inFlight = 64;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Start calls at this fixed rate and measure latency from each scheduled start. --in-flight"
                    + " then is a limit, of at least 1024. Default: start a call whenever one completes")
    double rate;

    @Option(
            names = "--duration",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Maximum length of each phase. Default: 10, or 900 for storm")
    double durationSeconds;

    @Option(
            names = "--warmup",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Warm-up time, which is not reported. Default: ${DEFAULT-VALUE}")
    double warmupSeconds = 5;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Maximum number of calls per phase. Default: 1000000, or 4000 for nearly-full")
    long count;

    @Option(
            names = "--pools",
            paramLabel = "N",
            description = "Number of pools, spread over the segments. Default: ${DEFAULT-VALUE}")
    int pools = 1;

    @Option(
            names = "--subscribers",
            paramLabel = "N",
            description =
                    "Number of subscribers per pool to prepare before measuring. Default: depends on the workload")
    int subscribers;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Number of connections to each node. Default: ${DEFAULT-VALUE}")
    int connections = 2;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Node that the catchup workload stops. Default: one that does not lead the pool's segment")
    String node = "";

    @Option(names = "--keep", description = "Keep the pools after the run or, with --cluster, the data directories.")
    boolean keep;

    @Option(names = "--html", paramLabel = "FILE", description = "Also write an HTML report with charts to FILE.")
    @Nullable
    Path html;

    @Option(
            names = "--cluster",
            paramLabel = "N",
            description = "Start a temporary cluster of N nodes on this machine.")
    int cluster;

    @Option(names = "--secure", description = "Start --cluster with TLS on all ports and an API key.")
    boolean secure;

    @Option(
            names = "--segments",
            paramLabel = "N",
            description = "Number of segments for --cluster. Default: a node's default")
    int segments;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "First port for --cluster. Default: ${DEFAULT-VALUE}")
    int basePort = 9700;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Data directory for --cluster. Default: a temporary directory")
    @Nullable
    Path dir;

    @Override
    public Integer call() throws InterruptedException {
        if (workload == null) {
            throw new CommandException(
                    ExitCode.USAGE, "Name one of these workloads: " + List.of(Workloads.values()) + ".");
        }
        WorkloadPlan plan = plan(workload);
        ProgressLine progress =
                new ProgressLine(server.rawErr(), Colors.detect().on());
        BenchReport report = measure(workload, plan, progress);
        progress.clear();
        show(report);
        boolean everyPhaseSucceeded =
                report.phases().stream().allMatch(phase -> phase.result().succeeded() > 0);
        boolean verified = report.verification().violations() == 0;
        return (everyPhaseSucceeded && verified ? ExitCode.OK : ExitCode.FAILED).code();
    }

    public WorkloadPlan plan(Workloads chosen) {
        require(durationSeconds >= 0 && durationSeconds <= 86_400, "--duration must be between 0 and 86400 seconds.");
        require(warmupSeconds >= 0 && warmupSeconds <= 3_600, "--warmup must be between 0 and 3600 seconds.");
        require(count >= 0 && count <= 10_000_000, "--count must be between 0 and 10000000.");
        require(inFlight >= 1 && inFlight <= 100_000, "--in-flight must be between 1 and 100000.");
        require(pools >= 1 && pools <= 256, "--pools must be between 1 and 256.");
        require(rate >= 0 && rate <= 10_000_000, "--rate must be between 0 and 10000000.");
        require(connections >= 1 && connections <= 1_000, "--connections must be between 1 and 1000.");
        require(subscribers >= 0 && subscribers <= 10_000_000, "--subscribers must be between 0 and 10000000.");
        require(cluster >= 0 && cluster <= 9, "--cluster must be between 1 and 9.");
        require(segments >= 0 && segments <= 64, "--segments must be between 1 and 64.");
        require(segments == 0 || cluster > 0, "--segments requires --cluster.");
        require(!secure || cluster > 0, "--secure requires --cluster. For a running cluster, use --profile.");
        LoadModel loadModel =
                rate > 0 ? new LoadModel.Open(rate, Math.max(1_024, inFlight)) : new LoadModel.Closed(inFlight);
        long calls = count > 0 ? count : chosen == Workloads.NEARLY_FULL ? NEARLY_FULL_COUNT : DEFAULT_COUNT;
        return new WorkloadPlan(
                target,
                callMode,
                loadModel,
                durationSeconds > 0 ? millis(durationSeconds) : chosen.duration(),
                millis(warmupSeconds),
                calls,
                pools,
                subscribers > 0 ? subscribers : chosen.subscribers(),
                millis(server.timeoutSeconds),
                node);
    }

    private BenchReport measure(Workloads chosen, WorkloadPlan plan, ProgressLine progress)
            throws InterruptedException {
        if (cluster == 0) {
            return new BenchRun(chosen, plan, server.servers(), server.security(), connections, keep, true)
                    .run(progress, null);
        }
        progress.step("start " + Plurals.count(cluster, "node"));
        try (BenchCluster started = BenchCluster.start(
                cluster,
                dir,
                basePort,
                DemoCommand.launcher(),
                keep,
                BenchCluster.segmentsEnvironment(segments),
                secure)) {
            return new BenchRun(chosen, plan, started.servers(), started.security(), connections, keep, false)
                    .run(progress, started);
        }
    }

    private void show(BenchReport report) {
        if (html != null) {
            try {
                Files.writeString(html, ReportHtml.write(report));
            } catch (IOException e) {
                throw new CommandException(ExitCode.FAILED, "Cannot write " + html + ": " + e);
            }
        }
        if (server.json()) {
            server.print(ReportJson.write(report));
        } else {
            PrintWriter out = server.out();
            ReportText.print(report, out, Colors.detect());
        }
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException(ExitCode.USAGE, message);
        }
    }

    static Duration millis(double seconds) {
        return Duration.ofMillis((long) (seconds * 1_000));
    }
}
