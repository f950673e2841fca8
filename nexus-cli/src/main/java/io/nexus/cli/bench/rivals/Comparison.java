package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.RivalBenchmarks.ComparedSystem;
import io.nexus.cli.bench.RivalBenchmarks.PeersOptions;
import io.nexus.cli.bench.fleet.CallMode;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.workload.ProgressListener;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.DataDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Measures one system at a time with the same job on the same machine: allocations for unique subscribers in a closed
 * loop, then lookups of those subscribers. Not thread-safe.
 */
public final class Comparison {
    private static final Duration DRAIN = Duration.ofSeconds(12);
    private static final int ECHO_CONNECTIONS = 4;
    private static final int NODES = 3;
    /** A native program reaches its full speed within this time. */
    private static final Duration NATIVE_WARMUP = Duration.ofSeconds(20);
    /** The echo server has little code, so the JIT compiler is done within this time. */
    private static final Duration ECHO_WARMUP = Duration.ofSeconds(60);
    /** Three nodes on two cores need this much warm-up before C2 compilation pays off. */
    private static final Duration C2_WARMUP = Duration.ofSeconds(200);
    /** Nexus warms up for longer, so it gets this multiple of the measured addresses in addition. */
    private static final int WARMUP_ADDRESS_FACTOR = 2;

    private static final int STREAMED_IN_FLIGHT = 1_024;

    /**
     * The results of one system.
     *
     * @param allocateCpuMicros the CPU time of the system's own processes per allocation
     */
    public record Row(
            String system,
            String version,
            String durability,
            LoadResult allocate,
            double allocateCpuMicros,
            LoadResult lookup,
            double lookupCpuMicros) {}

    private final PeersOptions options;
    private final Path workDir;
    private final ProgressListener progress;

    /** @param workDir the directory for logs and data; a system's files are removed unless it fails */
    public Comparison(PeersOptions options, Path workDir, ProgressListener progress) {
        this.options = options;
        this.workDir = workDir;
        this.progress = progress;
    }

    private interface RivalFactory {
        Rival start(Path dir);
    }

    /** Measures a system and returns one row for each of its durability settings. */
    public List<Row> run(ComparedSystem system) throws InterruptedException {
        return switch (system) {
            case echo -> List.of(echo("echo", 1, CallMode.unary, options.inFlight()));
            case echo_three -> List.of(echo("echo three", NODES, CallMode.unary, options.inFlight()));
            case echo_streamed -> List.of(echo("echo streamed", 1, CallMode.streamed, streamedInFlight()));
            case nexus -> List.of(nexus("nexus", CallMode.unary, options.inFlight()));
            case nexus_streamed -> List.of(nexus("nexus streamed", CallMode.streamed, streamedInFlight()));
            case etcd -> {
                Path program = requireProgram("etcd", "etcd-server", List.of());
                yield List.of(
                        measureNative("etcd", dir -> new Etcd(program, dir, options.basePort(), options.addresses())));
            }
            case redis -> redis(requireProgram("redis-server", "redis-server", List.of()));
            case postgresql -> {
                Path initdb = requireProgram("initdb", "postgresql", Postgres.debianBinDirs());
                yield List.of(measureNative(
                        "postgresql",
                        dir -> new Postgres(initdb, dir, options.basePort(), options.addresses(), options.inFlight())));
            }
        };
    }

    private Row echo(String name, int processes, CallMode callMode, int inFlight) throws InterruptedException {
        int connections = Math.max(ECHO_CONNECTIONS, 2 * processes);
        RivalFactory factory =
                dir -> new Echo(options.launcher(), dir, options.basePort(), processes, connections, callMode);
        return measure(name, factory, inFlight, warmup(ECHO_WARMUP), Long.MAX_VALUE);
    }

    private Row nexus(String name, CallMode callMode, int inFlight) throws InterruptedException {
        int warmupAddresses = WARMUP_ADDRESS_FACTOR * options.addresses();
        int addresses = warmupAddresses + options.addresses();
        boolean useC2 = options.warmup().compareTo(C2_WARMUP) >= 0;
        RivalFactory factory = dir -> new NexusSystem(options, dir, addresses, callMode, useC2);
        return measure(name, factory, inFlight, options.warmup(), warmupAddresses);
    }

    /** Measures a native program, which needs no JIT warm-up. */
    private Row measureNative(String name, RivalFactory factory) throws InterruptedException {
        return measure(name, factory, options.inFlight(), warmup(NATIVE_WARMUP), options.addresses() / 3);
    }

    private Duration warmup(Duration limit) {
        return options.warmup().compareTo(limit) < 0 ? options.warmup() : limit;
    }

    private List<Row> redis(Path program) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (String fsync : List.of("always", "everysec")) {
            rows.add(measureNative(
                    "redis " + fsync, dir -> new Redis(program, dir, options.basePort(), fsync, options.addresses())));
        }
        return rows;
    }

    private static Path requireProgram(String name, String debianPackage, List<Path> extraDirs) {
        return ServerProcess.find(name, extraDirs)
                .orElseThrow(() -> new CommandException(
                        ExitCode.REFUSED,
                        name + " is not installed. Run `scripts/bench-peers --install` to install Debian's "
                                + debianPackage + " package."));
    }

    /** Returns the calls in flight for streamed runs, because batching only pays off with many of them. */
    private int streamedInFlight() {
        return Math.max(STREAMED_IN_FLIGHT, options.inFlight());
    }

    /**
     * @param warmupCallsMax the maximum number of allocations during the warm-up
     */
    private Row measure(String name, RivalFactory factory, int inFlight, Duration warmup, long warmupCallsMax)
            throws InterruptedException {
        LoadModel loadModel = new LoadModel.Closed(inFlight);
        progress.step(name + ": start");
        Path dir = directory(name);
        Row row;
        try (Rival rival = factory.start(dir)) {
            Job allocate = rival.allocate();
            run(name + ": warm up", allocate, loadModel, warmup, warmupCallsMax);
            Round allocated = median(
                    name + ": allocate", rival, allocate, loadModel, options.addresses() * 2L / 3 / options.rounds());
            Job lookup = rival.lookup();
            run(name + ": warm up", lookup, loadModel, warmup.dividedBy(3), Long.MAX_VALUE);
            Round found = median(name + ": look up", rival, lookup, loadModel, Long.MAX_VALUE);
            row = new Row(
                    name,
                    rival.version() + (inFlight == options.inFlight() ? "" : ", streamed, " + inFlight + " in flight"),
                    rival.durability(),
                    allocated.result(),
                    allocated.cpuMicros(),
                    found.result(),
                    found.cpuMicros());
        }
        DataDirectories.remove(dir); // Not reached after a failure, so the logs stay.
        return row;
    }

    /** The result of one round, and the CPU time of the system's own processes per call. */
    private record Round(LoadResult result, double cpuMicros) {}

    /**
     * Runs all rounds and returns the one with the median throughput, which discards rounds that other load disturbed.
     */
    private Round median(String phase, Rival rival, Job job, LoadModel loadModel, long countEach)
            throws InterruptedException {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < options.rounds(); i++) {
            double before = rival.cpuSeconds();
            LoadResult result = run(phase, job, loadModel, options.duration(), countEach);
            double used = rival.cpuSeconds() - before;
            rounds.add(new Round(result, used * 1e6 / Math.max(1, result.succeeded())));
        }
        rounds.sort(Comparator.comparingDouble(round -> round.result().perSecond()));
        return rounds.get((rounds.size() - 1) / 2);
    }

    private LoadResult run(String phase, Job job, LoadModel loadModel, Duration time, long count)
            throws InterruptedException {
        progress.step(phase);
        Duration atLeast = time.compareTo(Duration.ofMillis(100)) < 0 ? Duration.ofMillis(100) : time;
        return new LoadRun(
                        job,
                        loadModel,
                        new RunLimits(atLeast, count, DRAIN),
                        (tick, done, failed) -> progress.tick(phase, tick, done, failed))
                .run();
    }

    private Path directory(String name) {
        try {
            return Files.createDirectories(workDir.resolve(name.replace(' ', '-')));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
