package io.nexus.cli.bench.rivals;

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
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Runs the timed phases of a comparison, and provides the systems' directories. Not thread-safe. */
final class RoundRunner {
    /** Covers the retransmissions of a login and of its Start. */
    private static final Duration DRAIN = Duration.ofSeconds(25);

    private static final Duration TIME_MIN = Duration.ofMillis(100);

    private final Path workDir;
    private final ProgressListener progress;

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
        double before = cpuSeconds.getAsDouble();
        LoadResult result = run(phase, job, loadModel, limits);
        double used = cpuSeconds.getAsDouble() - before;
        return new Round(result, used * 1e6 / Math.max(1, result.succeeded()));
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
