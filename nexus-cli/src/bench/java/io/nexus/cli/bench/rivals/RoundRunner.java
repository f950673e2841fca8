package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.fleet.CompilerClock;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.workload.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** Runs the timed phases of a comparison, and provides the systems' directories. Not thread-safe. */
final class RoundRunner {
    /** Covers the retransmissions of a login and of its Start. */
    private static final Duration DRAIN = Duration.ofSeconds(25);

    private static final Duration TIME_MIN = Duration.ofMillis(100);

    /** Jobs that share a cluster take turns of at most this length during the warm-up. */
    private static final Duration WARMUP_TURN = Duration.ofSeconds(10);
    /** The compiler threads of all servers together are nearly idle below this share of one core. */
    private static final double IDLE_COMPILER_PERCENT = 5;

    private final Path workDir;
    private final ProgressListener progress;
    private final List<String> notes = new ArrayList<>();
    private final Map<String, CompilerUse> compilerUseByPhase = new LinkedHashMap<>();
    private CompilerClock compiler = new CompilerClock();

    private record CompilerUse(double cpuSeconds, double elapsedSeconds) {
        CompilerUse plus(CompilerUse other) {
            return new CompilerUse(cpuSeconds + other.cpuSeconds, elapsedSeconds + other.elapsedSeconds);
        }

        double percent() {
            return 100 * cpuSeconds / Math.max(1e-9, elapsedSeconds);
        }
    }

    /** A job of a warm-up, and the number of calls that it may make in all. */
    record WarmupJob(Job job, long callsMax) {}

    /** The result of one round, and the CPU time of the system's own processes per call. */
    record Round(LoadResult result, double cpuMicros) {
        /** Returns the round with the median throughput, which discards rounds that other load disturbed. */
        static Round median(List<Round> rounds) {
            return rounds.stream()
                    .sorted(Comparator.comparingDouble(round -> round.result().perSecond()))
                    .toList()
                    .get((rounds.size() - 1) / 2);
        }
    }

    RoundRunner(Path workDir, ProgressListener progress) {
        this.workDir = workDir;
        this.progress = progress;
    }

    /** Announces the start of a system and returns its directory. */
    Path prepare(String name) {
        progress.step(name + ": start");
        compiler = new CompilerClock();
        try {
            return Files.createDirectories(workDir.resolve(name.replace(' ', '-')));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Round round(String phase, DoubleSupplier cpuSeconds, Job job, LoadModel loadModel, Duration time, long count)
            throws InterruptedException {
        return round(phase, cpuSeconds, job, loadModel, limits(time, count));
    }

    Round round(String phase, DoubleSupplier cpuSeconds, Job job, LoadModel loadModel, RunLimits limits)
            throws InterruptedException {
        double compilerBefore = compiler.seconds();
        double before = cpuSeconds.getAsDouble();
        LoadResult result = run(phase, job, loadModel, limits);
        double used = cpuSeconds.getAsDouble() - before;
        CompilerUse use = new CompilerUse(compiler.seconds() - compilerBefore, result.seconds());
        if (compiler.hasFoundCompiler()) {
            compilerUseByPhase.merge(phase, use, CompilerUse::plus);
        }
        return new Round(result, used * 1e6 / Math.max(1, result.succeeded()));
    }

    /** Returns the median of {@code rounds} rounds, each of at most {@code count} calls. */
    Round median(
            int rounds,
            String phase,
            DoubleSupplier cpuSeconds,
            Job job,
            LoadModel loadModel,
            Duration time,
            long count)
            throws InterruptedException {
        List<Round> all = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            all.add(round(phase, cpuSeconds, job, loadModel, time, count));
        }
        return Round.median(all);
    }

    /**
     * Runs the jobs until the servers' JIT compilers have been nearly idle for a turn of each job, and at least for two
     * turns. The jobs alternate, so that the compiler sees all of them before it optimizes their common code. A server
     * without a compiler gets the whole time.
     */
    void warmUp(String name, List<WarmupJob> jobs, LoadModel loadModel, Duration timeMax) throws InterruptedException {
        int turns = jobs.size()
                * (int) Math.max(1, Math.ceil((double) timeMax.toMillis() / WARMUP_TURN.toMillis() / jobs.size()));
        long[] callsLeft = jobs.stream().mapToLong(WarmupJob::callsMax).toArray();
        String end = "at its time limit";
        double seconds = 0;
        int idleTurns = 0;
        for (int turn = 0; turn < turns; turn++) {
            int index = turn % jobs.size();
            double before = compiler.seconds();
            LoadResult result = run(
                    name + ": warm up", jobs.get(index).job(), loadModel, timeMax.dividedBy(turns), callsLeft[index]);
            double percent = new CompilerUse(compiler.seconds() - before, result.seconds()).percent();
            seconds += result.seconds();
            callsLeft[index] -= result.succeeded() + result.failed();
            if (compiler.hasFoundCompiler()) {
                progress.step(String.format(
                        Locale.ROOT, "%s: JIT compiler at %.0f %% of a core after %.0f s", name, percent, seconds));
                idleTurns = percent < IDLE_COMPILER_PERCENT ? idleTurns + 1 : 0;
            }
            if (idleTurns >= Math.max(2, jobs.size()) || callsLeft[index] <= 0) {
                end = callsLeft[index] <= 0 ? "for lack of addresses" : "with a nearly idle JIT compiler";
                break;
            }
        }
        if (compiler.hasFoundCompiler()) {
            note(String.format(Locale.ROOT, "%s: the warm-up ended after %.0f s, %s", name, seconds, end));
        }
    }

    /** Returns the CPU time that the JIT compiler threads of the current system have used. */
    double compilerSeconds() {
        return compiler.seconds();
    }

    void note(String text) {
        notes.add(text);
    }

    /** Returns the notes for the report, and then the compiler's share in each measured phase. */
    List<String> notes() {
        List<String> all = new ArrayList<>(notes);
        compilerUseByPhase.forEach((phase, use) -> all.add(String.format(
                Locale.ROOT,
                "%s: the JIT compiler used %.0f %% of a core during the measurement",
                phase,
                use.percent())));
        return all;
    }

    LoadResult run(String phase, Job job, LoadModel loadModel, Duration time, long count) throws InterruptedException {
        return run(phase, job, loadModel, limits(time, count));
    }

    private static RunLimits limits(Duration time, long count) {
        return new RunLimits(time.compareTo(TIME_MIN) < 0 ? TIME_MIN : time, Math.max(1, count), DRAIN);
    }

    private LoadResult run(String phase, Job job, LoadModel loadModel, RunLimits limits) throws InterruptedException {
        progress.step(phase);
        return new LoadRun(job, loadModel, limits, (tick, done, failed) -> progress.tick(phase, tick, done, failed))
                .run();
    }
}
