package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.local.DataDirectories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** The steps that the RADIUS comparisons have in common. */
record RadiusSteps(PeersOptions options, RoundRunner runner) {
    static final String NEXUS_DURABILITY = "3 copies, fsync";
    /** More threads and connections only slow FreeRADIUS and PostgreSQL down. */
    static final int THREADS_MAX = 64;
    /** Limits a phase in which every subscriber logs in. */
    static final Duration ALL_LOGINS_TIME_MAX = Duration.ofHours(2);

    private static final int RADIUS_PORT_OFFSET = 38;

    /** A job with the labels of its row, and the CPU clock of the servers that it uses. */
    record Subject(String name, String version, String durability, Job job, DoubleSupplier cpuSeconds) {
        Comparison.Row row(String system, String detail, Round round) {
            return new Comparison.Row(system, version + detail, durability, round.result(), round.cpuMicros(), null, 0);
        }
    }

    boolean isSelected(ComparedSystem system) {
        return options.systems().contains(system);
    }

    int threads() {
        return Math.min(THREADS_MAX, options.inFlight());
    }

    FreeRadius startFreeRadius(
            FreeRadius.Installation installation, FreeRadius.Backend backend, Path dir, int threads) {
        return new FreeRadius(installation, backend, dir, options.basePort() + RADIUS_PORT_OFFSET, threads);
    }

    /** Logs in new subscribers until {@code --addresses} of them have tried. */
    void fill(Subject logins, Subscribers subscribers, LoadModel loadModel) throws InterruptedException {
        int offline = options.addresses() - subscribers.started();
        if (offline > 0) {
            LoadResult result =
                    runner.run(logins.name() + ": fill", logins.job(), loadModel, ALL_LOGINS_TIME_MAX, offline);
            if (result.failed() > 0) {
                runner.note(logins.name() + " had failed logins before the measurement: " + result.failures());
            }
        }
    }

    /** Alternates the jobs' rounds, so that a change in the machine's speed affects all jobs alike. */
    List<Comparison.Row> measure(List<Subject> subjects, long callsMax) throws InterruptedException {
        long callsEach = callsMax / subjects.size() / options.rounds();
        Map<Subject, List<Round>> rounds = new LinkedHashMap<>();
        for (int i = 0; i < options.rounds(); i++) {
            for (Subject subject : subjects) {
                rounds.computeIfAbsent(subject, key -> new ArrayList<>())
                        .add(runner.round(
                                subject.name(),
                                subject.cpuSeconds(),
                                subject.job(),
                                loadModel(),
                                options.duration(),
                                callsEach));
            }
        }
        List<Comparison.Row> rows = new ArrayList<>();
        rounds.forEach((subject, all) -> rows.add(subject.row(subject.name(), "", Round.median(all))));
        return rows;
    }

    LoadModel loadModel() {
        return new LoadModel.Closed(options.inFlight());
    }

    /** Keeps the logs if calls failed, except under overload, where most must. */
    static List<Comparison.Row> finish(List<Comparison.Row> rows, Subscribers subscribers, Path dir) {
        subscribers.requireNoViolations();
        if (rows.stream()
                .allMatch(row -> row.allocate().failed() == 0 || row.system().equals(ProxyComparison.LOGIN_OVERLOAD))) {
            DataDirectories.remove(dir);
        }
        return rows;
    }
}
