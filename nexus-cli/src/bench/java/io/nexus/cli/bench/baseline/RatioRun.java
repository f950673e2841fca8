package io.nexus.cli.bench.baseline;

import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.bench.BenchRun;
import io.nexus.cli.bench.fleet.CpuClock;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.rivals.Echo;
import io.nexus.cli.bench.workload.ProgressListener;
import io.nexus.cli.bench.workload.RepeatableLoad;
import io.nexus.cli.bench.workload.Workload;
import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.command.bench.Workloads;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.DataDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * Measures the {@link Ratio}s in about five minutes. It benchmarks a temporary three-node cluster first and the gRPC echo
 * server last, when the JIT compiler has warmed up this client.
 */
public final class RatioRun {
    private static final int NODES = 3;
    private static final int IN_FLIGHT = 64;
    private static final int STREAMED_IN_FLIGHT = 1_024;
    private static final int CONNECTIONS = 2;
    private static final int SECURITY_ROUNDS = 5;

    /** Without C2, a node is warm after seconds instead of minutes, whatever the number of cores. */
    private static final Map<String, String> C1_ONLY = Map.of("NEXUS_COMPILER", "quick");

    /** A node uses four of its ten ports, so a second cluster fits between the nodes of the first. */
    private static final int PORTS_PER_NODE = 4;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final double VISIBILITY_CALLS_PER_SECOND = 200;

    private final Path launcher;
    private final int basePort;
    private final double scale;
    private final ProgressListener progress;
    private final Map<Ratio, Double> ratios = new EnumMap<>(Ratio.class);

    /**
     * @param scale a factor for all durations: 1 gives meaningful results, and less gives a smoke test
     */
    public RatioRun(Path launcher, int basePort, double scale, ProgressListener progress) {
        this.launcher = launcher;
        this.basePort = basePort;
        this.scale = scale;
        this.progress = progress;
    }

    /** The throughput, and the servers' CPU time per call. */
    private record Throughput(double perSecond, double cpuMicros) {}

    public Map<Ratio, Double> run(boolean withEcho) throws InterruptedException {
        progress.step("start " + NODES + " nodes");
        Throughput allocate;
        Throughput lookup;
        double mixed;
        try (BenchCluster cluster = BenchCluster.start(NODES, null, basePort, launcher, false, C1_ONLY, false)) {
            allocate = throughput(runAllocations(cluster).phases().get(0));
            lookup = measureLookups(cluster);
            measureSecurityOverhead(cluster);
            mixed = withEcho ? rate(run(cluster, Workloads.MIXED, new LoadModel.Closed(IN_FLIGHT), 2, 5, 5_000), 0) : 0;
            double storm = rate(run(cluster, Workloads.STORM, new LoadModel.Closed(IN_FLIGHT), 0, 10, 10_000), 0);
            ratios.put(Ratio.storm_of_allocate, storm / allocate.perSecond());
            measureNearlyFull(cluster);
            measureVisibility(cluster);
        }
        if (!withEcho) {
            return ratios;
        }
        Throughput echo = measureEcho();
        ratios.put(Ratio.allocate_of_echo, allocate.perSecond() / echo.perSecond());
        ratios.put(Ratio.allocate_cpu_of_echo, allocate.cpuMicros() / echo.cpuMicros());
        ratios.put(Ratio.lookup_of_echo, lookup.perSecond() / echo.perSecond());
        ratios.put(Ratio.lookup_cpu_of_echo, lookup.cpuMicros() / echo.cpuMicros());
        ratios.put(Ratio.mixed_of_echo, mixed / echo.perSecond());
        return ratios;
    }

    private Throughput measureEcho() throws InterruptedException {
        progress.step("echo");
        Path dir = temporaryDirectory();
        try (Echo echo = new Echo(launcher, dir, basePort, 1, NODES * CONNECTIONS, CallMode.unary)) {
            Job job = echo.allocate();
            load(job, 20);
            double before = echo.cpuSeconds();
            LoadResult result = load(job, 8);
            double used = echo.cpuSeconds() - before;
            return new Throughput(result.perSecond(), used * 1e6 / Math.max(1, result.succeeded()));
        } finally {
            DataDirectories.remove(dir);
        }
    }

    private LoadResult load(Job job, double seconds) throws InterruptedException {
        RunLimits limits = new RunLimits(scaled(seconds), Long.MAX_VALUE, TIMEOUT);
        return new LoadRun(
                        job,
                        new LoadModel.Closed(IN_FLIGHT),
                        limits,
                        (tick, done, failed) -> progress.tick("echo", tick, done, failed))
                .run();
    }

    private BenchReport runAllocations(BenchCluster cluster) throws InterruptedException {
        return run(cluster, Workloads.ALLOCATE, new LoadModel.Closed(IN_FLIGHT), 15, 8, 0);
    }

    /** Starts a secured cluster, warms it up, and compares it with the plaintext one. */
    private void measureSecurityOverhead(BenchCluster plaintext) throws InterruptedException {
        progress.step("start " + NODES + " nodes with TLS");
        try (BenchCluster secure =
                BenchCluster.start(NODES, null, basePort + PORTS_PER_NODE, launcher, false, C1_ONLY, true)) {
            runAllocations(secure);
            compare(Ratio.secure_allocate_of_plain, Workloads.ALLOCATE, plaintext, secure);
            compare(Ratio.secure_lookup_of_plain, Workloads.LOOKUP, plaintext, secure);
        }
    }

    private void compare(Ratio ratio, Workloads workload, BenchCluster plaintext, BenchCluster secure)
            throws InterruptedException {
        WorkloadPlan plan = plan(workload, CallMode.unary, new LoadModel.Closed(IN_FLIGHT), 4, 1, 5_000);
        run(
                plaintext,
                workload,
                plan,
                plaintextContext -> run(secure, workload, plan, secureContext -> {
                    SecurityOverhead overhead = new SecurityOverhead(
                            RepeatableLoad.prepare(workload, plaintextContext),
                            RepeatableLoad.prepare(workload, secureContext),
                            scale < 1 ? 1 : SECURITY_ROUNDS);
                    ratios.put(ratio, overhead.ratio());
                }));
    }

    private Throughput measureLookups(BenchCluster cluster) throws InterruptedException {
        BenchReport report = run(cluster, Workloads.LOOKUP, new LoadModel.Closed(IN_FLIGHT), 5, 3, 5_000);
        Throughput bySubscriber = throughput(report.phases().get(0));
        ratios.put(Ratio.address_of_lookup, rate(report, 1) / bySubscriber.perSecond());
        ratios.put(Ratio.miss_of_lookup, rate(report, 2) / bySubscriber.perSecond());
        WorkloadPlan streamed =
                plan(Workloads.LOOKUP, CallMode.streamed, new LoadModel.Closed(STREAMED_IN_FLIGHT), 4, 3, 5_000);
        BenchReport busy = run(cluster, Workloads.LOOKUP, streamed, Workload.create(Workloads.LOOKUP));
        ratios.put(Ratio.streamed_miss_of_lookup, (rate(busy, 2) + rate(busy, 3)) / (rate(busy, 0) + rate(busy, 1)));
        return bySubscriber;
    }

    private static double rate(BenchReport report, int phase) {
        return report.phases().get(phase).result().perSecond();
    }

    private void measureNearlyFull(BenchCluster cluster) throws InterruptedException {
        BenchReport report = run(cluster, Workloads.NEARLY_FULL, new LoadModel.Closed(IN_FLIGHT), 2, 3, 32_000);
        LoadResult.Kind tenPercentFull = report.phases().get(0).result().kinds().get(0);
        LoadResult.Kind full = report.phases().get(4).result().kinds().get(0);
        ratios.put(Ratio.full_p50, full.millis(50) / tenPercentFull.millis(50));
        ratios.put(Ratio.full_p99, full.millis(99) / tenPercentFull.millis(99));
    }

    private void measureVisibility(BenchCluster cluster) throws InterruptedException {
        BenchReport report =
                run(cluster, Workloads.SYNC, new LoadModel.Open(VISIBILITY_CALLS_PER_SECOND, 1_024), 2, 6, 0);
        double slowest = report.visibility().stream()
                .mapToDouble(BenchReport.Visibility::p50Millis)
                .max()
                .orElseThrow();
        ratios.put(
                Ratio.visible_p50_of_allocate,
                slowest / report.phases().get(0).result().all().millis(50));
    }

    private BenchReport run(
            BenchCluster cluster,
            Workloads workload,
            LoadModel loadModel,
            double warmup,
            double duration,
            int subscribers)
            throws InterruptedException {
        return run(
                cluster,
                workload,
                plan(workload, CallMode.unary, loadModel, warmup, duration, subscribers),
                Workload.create(workload));
    }

    private WorkloadPlan plan(
            Workloads workload,
            CallMode callMode,
            LoadModel loadModel,
            double warmup,
            double duration,
            int subscribers) {
        return new WorkloadPlan(
                "any",
                callMode,
                loadModel,
                scaled(duration),
                warmup == 0 ? Duration.ZERO : scaled(warmup),
                workload == Workloads.NEARLY_FULL ? 4_000 : 1_000_000,
                1,
                Math.max(100, (int) (subscribers * scale)),
                TIMEOUT,
                "",
                0,
                0);
    }

    private BenchReport run(BenchCluster cluster, Workloads workload, WorkloadPlan plan, Workload steps)
            throws InterruptedException {
        BenchReport report = new BenchRun(
                        workload, plan, cluster.servers(), cluster.security(), CONNECTIONS, true, false)
                .run(steps, progress, null);
        if (report.verification().violations() > 0) {
            throw new CommandException(
                    ExitCode.FAILED,
                    report.verification() + ": " + report.verification().firstViolations());
        }
        return report;
    }

    private static Throughput throughput(BenchReport.Phase phase) {
        double nodes = phase.cpuSeconds().entrySet().stream()
                .filter(used -> !used.getKey().equals(CpuClock.CLIENT))
                .mapToDouble(Map.Entry::getValue)
                .sum();
        LoadResult result = phase.result();
        return new Throughput(result.perSecond(), nodes * 1e6 / Math.max(1, result.succeeded()));
    }

    private Duration scaled(double seconds) {
        return Duration.ofMillis(Math.max(500, (long) (seconds * scale * 1_000)));
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("nexus-bench-echo");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
