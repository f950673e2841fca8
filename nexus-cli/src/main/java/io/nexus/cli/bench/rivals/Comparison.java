package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.RivalBenchmarks.ComparedSystem;
import io.nexus.cli.bench.RivalBenchmarks.PeersOptions;
import io.nexus.cli.bench.fleet.CallMode;
import io.nexus.cli.bench.load.Bounds;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.Pace;
import io.nexus.cli.bench.workload.Watching;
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
    private static final Duration COMPILED = Duration.ofSeconds(200);
    /** Nexus warms up for longer, so it gets this multiple of the measured addresses in addition. */
    private static final int SPARE = 2;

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
    private final Watching watching;

    /** @param workDir the directory for logs and data; a system's files are removed unless it fails */
    public Comparison(PeersOptions options, Path workDir, Watching watching) {
        this.options = options;
        this.workDir = workDir;
        this.watching = watching;
    }

    private interface Start {
        Rival in(Path dir);
    }

    /** Measures a system and returns one row for each of its durability settings. */
    public List<Row> run(ComparedSystem system) throws InterruptedException {
        return switch (system) {
            case echo -> List.of(echo("echo", 1, CallMode.unary, options.inFlight()));
            case echo_three -> List.of(echo("echo three", NODES, CallMode.unary, options.inFlight()));
            case echo_streamed -> List.of(echo("echo streamed", 1, CallMode.streamed, streamed()));
            case nexus -> List.of(nexus("nexus", CallMode.unary, options.inFlight()));
            case nexus_streamed -> List.of(nexus("nexus streamed", CallMode.streamed, streamed()));
            case etcd -> {
                Path program = program("etcd", "etcd-server", List.of());
                yield List.of(ready("etcd", dir -> new Etcd(program, dir, options.basePort(), options.addresses())));
            }
            case redis -> redis(program("redis-server", "redis-server", List.of()));
            case postgresql -> {
                Path initdb = program("initdb", "postgresql", Postgres.places());
                yield List.of(ready(
                        "postgresql",
                        dir -> new Postgres(initdb, dir, options.basePort(), options.addresses(), options.inFlight())));
            }
        };
    }

    private Row echo(String name, int processes, CallMode carriage, int inFlight) throws InterruptedException {
        int connections = Math.max(ECHO_CONNECTIONS, 2 * processes);
        Start start = dir -> new Echo(options.launcher(), dir, options.basePort(), processes, connections, carriage);
        return measure(name, start, inFlight, warmup(ECHO_WARMUP), Long.MAX_VALUE);
    }

    private Row nexus(String name, CallMode carriage, int inFlight) throws InterruptedException {
        int spare = SPARE * options.addresses();
        int addresses = spare + options.addresses();
        boolean isPatient = options.warmup().compareTo(COMPILED) >= 0;
        Start start = dir -> new NexusSystem(options, dir, addresses, carriage, isPatient);
        return measure(name, start, inFlight, options.warmup(), spare);
    }

    /** Measures a native program, which needs no JIT warm-up. */
    private Row ready(String name, Start start) throws InterruptedException {
        return measure(name, start, options.inFlight(), warmup(NATIVE_WARMUP), options.addresses() / 3);
    }

    private Duration warmup(Duration most) {
        return options.warmup().compareTo(most) < 0 ? options.warmup() : most;
    }

    private List<Row> redis(Path program) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (String fsync : List.of("always", "everysec")) {
            rows.add(ready(
                    "redis " + fsync, dir -> new Redis(program, dir, options.basePort(), fsync, options.addresses())));
        }
        return rows;
    }

    private static Path program(String name, String debianPackage, List<Path> further) {
        return ServerProcess.find(name, further)
                .orElseThrow(() -> new CommandException(
                        ExitCode.REFUSED,
                        name + " is not installed. Run `scripts/bench-peers --install` to install Debian's "
                                + debianPackage + " package."));
    }

    /** Returns the calls in flight for streamed runs, because batching only pays off with many of them. */
    private int streamed() {
        return Math.max(STREAMED_IN_FLIGHT, options.inFlight());
    }

    /**
     * @param cold the maximum number of allocations during the warm-up
     */
    private Row measure(String name, Start start, int inFlight, Duration warmup, long cold)
            throws InterruptedException {
        Pace pace = new Pace.Closed(inFlight);
        watching.step(name + ": start");
        Path dir = directory(name);
        Row row;
        try (Rival rival = start.in(dir)) {
            Job allocate = rival.allocate();
            run(name + ": warm up", allocate, pace, warmup, cold);
            Window allocated =
                    median(name + ": allocate", rival, allocate, pace, options.addresses() * 2L / 3 / options.rounds());
            Job lookup = rival.lookup();
            run(name + ": warm up", lookup, pace, warmup.dividedBy(3), Long.MAX_VALUE);
            Window found = median(name + ": look up", rival, lookup, pace, Long.MAX_VALUE);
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
    private record Window(LoadResult result, double cpuMicros) {}

    /**
     * Runs all rounds and returns the one with the median throughput, which discards rounds that other load disturbed.
     */
    private Window median(String phase, Rival rival, Job job, Pace pace, long countEach) throws InterruptedException {
        List<Window> windows = new ArrayList<>();
        for (int i = 0; i < options.rounds(); i++) {
            double before = rival.cpuSeconds();
            LoadResult result = run(phase, job, pace, options.duration(), countEach);
            double used = rival.cpuSeconds() - before;
            windows.add(new Window(result, used * 1e6 / Math.max(1, result.succeeded())));
        }
        windows.sort(Comparator.comparingDouble(window -> window.result().perSecond()));
        return windows.get((windows.size() - 1) / 2);
    }

    private LoadResult run(String phase, Job job, Pace pace, Duration time, long count) throws InterruptedException {
        watching.step(phase);
        Duration atLeast = time.compareTo(Duration.ofMillis(100)) < 0 ? Duration.ofMillis(100) : time;
        return new LoadRun(
                        job,
                        pace,
                        new Bounds(atLeast, count, DRAIN),
                        (tick, done, failed) -> watching.tick(phase, tick, done, failed))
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
