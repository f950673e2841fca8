package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.rivals.RadiusSteps.Subject;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Measures the nodes' CPU time per Interim-Update in bursts, which are a closed loop, and at an even rate. The time
 * excludes FreeRADIUS, the JIT compiler threads, and what the nodes use when they are idle.
 */
record AccountingCost(PeersOptions options, RoundRunner runner, Subject updates, DoubleSupplier nodeCpuSeconds) {
    private static final String BURSTS = "accounting bursts";
    private static final String EVEN = "accounting even";
    private static final int EVEN_PER_SECOND = 300;
    /** The limit on calls in flight is high, so that slow responses do not lower the rate. */
    private static final LoadModel EVEN_LOAD = new LoadModel.Open(EVEN_PER_SECOND, 4_096);
    /** The nodes finish their deferred writes within this time. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(3);

    List<Comparison.Row> measure() throws InterruptedException {
        List<Round> burstRounds = rounds(BURSTS, new LoadModel.Closed(options.inFlight()));
        // Work that the bursts have left, such as a compaction, must not count for the even rate.
        runner.run(EVEN + ": settle", updates.job(), EVEN_LOAD, options.duration(), Long.MAX_VALUE);
        List<Round> evenRounds = rounds(EVEN, EVEN_LOAD);
        double idleCores = idleCores();
        Round bursts = medianAboveIdle(burstRounds, idleCores);
        Round even = medianAboveIdle(evenRounds, idleCores);
        runner.note(String.format(
                Locale.ROOT,
                "CPU time per Interim-Update above idle (%.0f %% of a core): %.2f ms at %d/s, %.2f ms in bursts, ratio %.2f",
                100 * idleCores,
                even.cpuMicros() / 1e3,
                EVEN_PER_SECOND,
                bursts.cpuMicros() / 1e3,
                even.cpuMicros() / bursts.cpuMicros()));
        return List.of(
                updates.row(BURSTS, ", bursts, above idle", bursts),
                updates.row(EVEN, ", " + EVEN_PER_SECOND + "/s, above idle", even));
    }

    private List<Round> rounds(String phase, LoadModel loadModel) throws InterruptedException {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < options.rounds(); i++) {
            rounds.add(runner.round(
                    phase, this::cpuSeconds, updates.job(), loadModel, options.duration(), Long.MAX_VALUE));
        }
        return rounds;
    }

    private double idleCores() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(SETTLING_TIME.toNanos());
        double[] cores = new double[options.rounds()];
        for (int i = 0; i < cores.length; i++) {
            double before = cpuSeconds();
            long beginNanos = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(options.duration().toNanos());
            cores[i] = (cpuSeconds() - before) * 1e9 / (System.nanoTime() - beginNanos);
        }
        Arrays.sort(cores);
        return cores[(cores.length - 1) / 2];
    }

    private double cpuSeconds() {
        return nodeCpuSeconds.getAsDouble() - runner.compilerSeconds();
    }

    private static Round medianAboveIdle(List<Round> rounds, double idleCores) {
        return rounds.stream()
                .map(round -> new Round(
                        round.result(),
                        round.cpuMicros()
                                - idleCores * 1e6 / Math.max(1, round.result().perSecond())))
                .sorted(Comparator.comparingDouble(Round::cpuMicros))
                .toList()
                .get((rounds.size() - 1) / 2);
    }
}
