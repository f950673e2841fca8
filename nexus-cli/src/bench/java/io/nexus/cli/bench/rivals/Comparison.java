package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.bench.rivals.RoundRunner.WarmupJob;
import io.nexus.cli.bench.rivals.process.PostgresServer;
import io.nexus.cli.bench.rivals.process.ServerProcess;
import io.nexus.cli.bench.workload.ProgressListener;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.local.DataDirectories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures one system at a time with the same job on the same machine: allocations for unique subscribers in a closed
 * loop, then lookups of those subscribers. Not thread-safe.
 */
public final class Comparison {
    private static final int ECHO_CONNECTIONS = 4;
    private static final int NODES = 3;
    /** A native program reaches its full speed within this time. */
    private static final Duration NATIVE_WARMUP = Duration.ofSeconds(20);
    /** The echo server has little code, so the JIT compiler is done within this time. */
    private static final Duration ECHO_WARMUP = Duration.ofSeconds(60);
    /** The part of the warm-up that counts as the cold start. */
    private static final Duration COLD_START = Duration.ofSeconds(60);
    /** Nexus warms up for longer, so it gets this multiple of the measured addresses in addition. */
    static final int WARMUP_ADDRESS_FACTOR = 2;

    private static final int STREAMED_IN_FLIGHT = 1_024;
    private static final List<Integer> BATCHED_IN_FLIGHT = List.of(1_024, 4_096, 16_384);
    private static final Duration BATCHED_WARMUP = Duration.ofSeconds(3);
    private static final int LIGHT_CALLS_PER_SECOND = 300;

    /**
     * The results of one system.
     *
     * @param allocateCpuMicros the CPU time of the system's own processes per allocation
     * @param lookup null if only allocations were measured
     */
    public record Row(
            String system,
            String version,
            String durability,
            LoadResult allocate,
            double allocateCpuMicros,
            @Nullable LoadResult lookup,
            double lookupCpuMicros) {}

    private final PeersOptions options;
    private final RoundRunner runner;
    private final RadiusComparison radius;
    private final ProxyComparison proxy;
    private final SqlIpPoolComparison sqlIpPool;

    /** @param workDir the directory for logs and data; a system's files are removed unless it fails */
    public Comparison(PeersOptions options, Path workDir, ProgressListener progress) {
        this.options = options;
        this.runner = new RoundRunner(workDir, progress);
        this.radius = new RadiusComparison(options, runner);
        this.proxy = new ProxyComparison(options, runner);
        this.sqlIpPool = new SqlIpPoolComparison(options, runner);
    }

    /** Returns the notes on the systems that have run. */
    List<String> notes() {
        return runner.notes();
    }

    private interface RivalFactory {
        Rival start(Path dir);
    }

    /**
     * Measures a system and returns one row for each of its durability settings. Selected systems that share a cluster
     * are all measured with one of them, and the others return no rows.
     */
    public List<Row> run(ComparedSystem system) throws InterruptedException {
        return switch (system) {
            case echo -> echo("echo", 1, CallMode.unary, options.inFlight());
            case echo_three -> echo("echo three", NODES, CallMode.unary, options.inFlight());
            case echo_streamed -> echo("echo streamed", 1, CallMode.streamed, streamedInFlight());
            case nexus, nexus_cold ->
                isFirstSelected(system, List.of(ComparedSystem.nexus, ComparedSystem.nexus_cold))
                        ? unaryNexus()
                        : List.of();
            case nexus_streamed -> nexus("nexus streamed", CallMode.streamed, streamedInFlight());
            case etcd -> measureNative("etcd", etcd(false));
            case etcd_batched -> batchedEtcd();
            case redis -> redis(ServerProcess.require("redis-server", "redis-server", List.of()));
            case postgresql -> {
                Path initdb = PostgresServer.requireInstalled();
                yield measureNative(
                        "postgresql",
                        dir -> new Postgres(initdb, dir, options.basePort(), options.addresses(), options.inFlight()));
            }
            case radius_http -> radius.httpRoutes();
            case login_nexus -> radius.nexusLogins();
            case login_proxy, login_cold, login_reconnect, login_overload, accounting_proxy, accounting_even ->
                isFirstSelected(system, ProxyComparison.SYSTEMS) ? proxy.run(warmup(COLD_START)) : List.of();
            case login_sqlippool, accounting_sqlippool ->
                isFirstSelected(system, SqlIpPoolComparison.SYSTEMS) ? sqlIpPool.run(warmup(NATIVE_WARMUP)) : List.of();
        };
    }

    private boolean isFirstSelected(ComparedSystem system, List<ComparedSystem> group) {
        return options.systems().stream().filter(group::contains).findFirst().orElseThrow() == system;
    }

    private List<Row> echo(String name, int processes, CallMode callMode, int inFlight) throws InterruptedException {
        int connections = Math.max(ECHO_CONNECTIONS, 2 * processes);
        RivalFactory factory =
                dir -> new Echo(options.launcher(), dir, options.basePort(), processes, connections, callMode);
        return measure(name, factory, inFlight, warmup(ECHO_WARMUP), Long.MAX_VALUE);
    }

    private List<Row> nexus(String name, CallMode callMode, int inFlight) throws InterruptedException {
        int warmupAddresses = WARMUP_ADDRESS_FACTOR * options.addresses();
        int addresses = warmupAddresses + options.addresses();
        Map<String, String> environment = NodeEnvironment.forWarmup(options, System.getenv());
        RivalFactory factory = dir -> new NexusSystem(options, dir, addresses, callMode, environment);
        return measure(name, factory, inFlight, options.warmup(), warmupAddresses);
    }

    /** Measures the cold start, the warm cluster or both. The cold start is the first part of the warm-up. */
    private List<Row> unaryNexus() throws InterruptedException {
        if (!options.systems().contains(ComparedSystem.nexus_cold)) {
            return nexus("nexus", CallMode.unary, options.inFlight());
        }
        int warmupAddresses = WARMUP_ADDRESS_FACTOR * options.addresses();
        Map<String, String> environment = NodeEnvironment.withDefaultCompiler(options.segments(), System.getenv());
        Duration coldStart = warmup(COLD_START);
        Path dir = runner.prepare("nexus");
        List<Row> rows = new ArrayList<>();
        try (Rival nexus =
                new NexusSystem(options, dir, warmupAddresses + options.addresses(), CallMode.unary, environment)) {
            LoadModel loadModel = new LoadModel.Closed(options.inFlight());
            Round cold = runner.round(
                    "nexus: cold start", nexus::cpuSeconds, nexus.allocate(), loadModel, coldStart, warmupAddresses);
            String version =
                    nexus.version() + ", first " + Math.round(cold.result().seconds()) + " s";
            rows.add(new Row("nexus cold", version, nexus.durability(), cold.result(), cold.cpuMicros(), null, 0));
            if (options.systems().contains(ComparedSystem.nexus)) {
                long remaining = Math.max(
                        1,
                        warmupAddresses
                                - cold.result().succeeded()
                                - cold.result().failed());
                rows.addAll(measure(
                        "nexus",
                        nexus,
                        options.inFlight(),
                        options.warmup().minus(coldStart),
                        options.warmup().dividedBy(3),
                        remaining));
            }
        }
        DataDirectories.remove(dir);
        return rows;
    }

    /** Measures a native program, which needs no JIT warm-up. */
    private List<Row> measureNative(String name, RivalFactory factory) throws InterruptedException {
        return measure(name, factory, options.inFlight(), warmup(NATIVE_WARMUP), options.addresses() / 3);
    }

    private Duration warmup(Duration limit) {
        return options.warmup().compareTo(limit) < 0 ? options.warmup() : limit;
    }

    private RivalFactory etcd(boolean isBatched) {
        Path program = ServerProcess.require("etcd", "etcd-server", List.of());
        return dir -> new Etcd(program, dir, options.basePort(), options.addresses(), isBatched);
    }

    /** Measures each concurrency on an empty store, and reports the best allocations and the best lookups. */
    private List<Row> batchedEtcd() throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (int inFlight : BATCHED_IN_FLIGHT) {
            rows.addAll(measure("etcd batched", etcd(true), inFlight, warmup(BATCHED_WARMUP), options.addresses() / 3));
        }
        Row writes = Collections.max(
                rows, Comparator.comparingDouble(row -> row.allocate().perSecond()));
        Row reads = Collections.max(
                rows,
                Comparator.comparingDouble(
                        row -> Objects.requireNonNull(row.lookup()).perSecond()));
        runner.note("The fastest batched lookups were those of " + reads.version());
        return List.of(new Row(
                writes.system(),
                writes.version(),
                writes.durability(),
                writes.allocate(),
                writes.allocateCpuMicros(),
                reads.lookup(),
                reads.lookupCpuMicros()));
    }

    private List<Row> redis(Path program) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (String fsync : List.of("always", "everysec")) {
            rows.addAll(measureNative(
                    "redis " + fsync, dir -> new Redis(program, dir, options.basePort(), fsync, options.addresses())));
        }
        return rows;
    }

    /** Returns the calls in flight for streamed runs, because batching only pays off with many of them. */
    private int streamedInFlight() {
        return Math.max(STREAMED_IN_FLIGHT, options.inFlight());
    }

    /**
     * @param warmupCallsMax the maximum number of allocations during the warm-up
     */
    private List<Row> measure(String name, RivalFactory factory, int inFlight, Duration warmup, long warmupCallsMax)
            throws InterruptedException {
        Path dir = runner.prepare(name);
        List<Row> rows;
        try (Rival rival = factory.start(dir)) {
            rows = measure(name, rival, inFlight, warmup, warmup.dividedBy(3), warmupCallsMax);
        }
        DataDirectories.remove(dir); // Not reached after a failure, so the logs stay.
        return rows;
    }

    private List<Row> measure(
            String name, Rival rival, int inFlight, Duration warmup, Duration lookupWarmup, long warmupCallsMax)
            throws InterruptedException {
        LoadModel loadModel = new LoadModel.Closed(inFlight);
        Job allocate = rival.allocate();
        runner.warmUp(name + ": allocate", List.of(new WarmupJob(allocate, warmupCallsMax)), loadModel, warmup);
        long callsEach = options.addresses() * 2L / 3 / options.rounds() / (options.lightLoad() ? 2 : 1);
        Round allocated = median(name + ": allocate", rival, allocate, loadModel, callsEach);
        List<Row> rows = new ArrayList<>();
        if (options.lightLoad() && rival.sendsAtOnce()) {
            rows.add(measureLightLoad(name, "one caller", rival, new LoadModel.Closed(1), callsEach / 2));
            rows.add(measureLightLoad(
                    name,
                    LIGHT_CALLS_PER_SECOND + "/s",
                    rival,
                    new LoadModel.Open(LIGHT_CALLS_PER_SECOND, inFlight),
                    callsEach / 2));
        }
        Job lookup = rival.lookup();
        runner.warmUp(name + ": look up", List.of(new WarmupJob(lookup, Long.MAX_VALUE)), loadModel, lookupWarmup);
        Round found = median(name + ": look up", rival, lookup, loadModel, Long.MAX_VALUE);
        rows.add(
                0,
                new Row(
                        name,
                        rival.version()
                                + (inFlight == options.inFlight()
                                        ? ""
                                        : (rival.sendsAtOnce() ? ", streamed, " : ", batched, ") + inFlight
                                                + " in flight"),
                        rival.durability(),
                        allocated.result(),
                        allocated.cpuMicros(),
                        found.result(),
                        found.cpuMicros()));
        return rows;
    }

    private Row measureLightLoad(String name, String load, Rival rival, LoadModel loadModel, long callsEach)
            throws InterruptedException {
        Round round = median(name + ": " + load, rival, rival.allocate(), loadModel, callsEach);
        return new Row(
                name + " " + load,
                rival.version() + (name.endsWith("streamed") ? ", streamed, " : ", ") + load,
                rival.durability(),
                round.result(),
                round.cpuMicros(),
                null,
                0);
    }

    private Round median(String phase, Rival rival, Job job, LoadModel loadModel, long countEach)
            throws InterruptedException {
        return runner.median(options.rounds(), phase, rival::cpuSeconds, job, loadModel, options.duration(), countEach);
    }
}
