package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.bench.rivals.client.ExchangeLoop;
import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.HttpJobs;
import io.nexus.cli.bench.rivals.login.LoginJob;
import io.nexus.cli.bench.rivals.login.NexusBackend;
import io.nexus.cli.bench.rivals.login.ProxySettings;
import io.nexus.cli.bench.rivals.login.SqlIpPoolBackend;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.Version;
import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.local.LoopbackRadiusClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures RADIUS logins: on the HTTP route, through FreeRADIUS with Nexus or PostgreSQL, and through the proxy. */
final class RadiusComparison {
    static final String HTTP_ALLOCATE = "http allocate";
    static final String HTTP_ACCESS = "http radius access";
    static final String LOGIN_NEXUS = "login nexus";
    static final String LOGIN_PROXY = "login proxy";
    static final String LOGIN_SQLIPPOOL = "login sqlippool";
    static final String LOGIN_SQLIPPOOL_BEST = "login sqlippool best";
    static final String LOGIN_COLD = "login cold";
    static final String LOGIN_RECONNECT = "login reconnect";
    static final String LOGIN_OVERLOAD = "login overload";

    /** Jobs that share a cluster take turns of at most this length during the warm-up. */
    private static final Duration WARMUP_TURN = Duration.ofSeconds(10);

    private static final int PROXY_PORT_OFFSET = 30;
    private static final int RADIUS_PORT_OFFSET = 38;
    /** More threads and connections only slow FreeRADIUS and PostgreSQL down. */
    private static final int THREADS_MAX = 64;
    /** rlm_sqlippool is also measured with these numbers of logins in flight, to find its best rate. */
    private static final List<Integer> SQL_CONCURRENCIES = List.of(8, 16, 32, THREADS_MAX);

    private static final int OVERLOAD_FACTOR = 3;
    private static final int OVERLOAD_IN_FLIGHT_MAX = 200_000;
    private static final Duration RECONNECT_TIME_MAX = Duration.ofHours(2);
    private static final String NEXUS_DURABILITY = "3 copies, fsync";

    private final PeersOptions options;
    private final RoundRunner runner;

    /** A job with the labels of its row, and the CPU clock of the servers that it uses. */
    private record Subject(String name, String version, String durability, Job job, DoubleSupplier cpuSeconds) {
        Comparison.Row row(String system, String detail, Round round) {
            return new Comparison.Row(system, version + detail, durability, round.result(), round.cpuMicros(), null, 0);
        }
    }

    RadiusComparison(PeersOptions options, RoundRunner runner) {
        this.options = options;
        this.runner = runner;
    }

    /** Measures the two HTTP routes, and on the same cluster the logins if they are selected and can run. */
    List<Comparison.Row> httpRoutes() throws InterruptedException {
        FreeRadius.Installation installation;
        try {
            installation =
                    options.systems().contains(ComparedSystem.login_nexus) ? NexusBackend.requireFreeRadius() : null;
        } catch (CommandException e) {
            installation = null; // nexusLogins reports what is missing.
        }
        return onNexus(true, installation);
    }

    List<Comparison.Row> nexusLogins() throws InterruptedException {
        FreeRadius.Installation installation = NexusBackend.requireFreeRadius();
        return options.systems().contains(ComparedSystem.radius_http) ? List.of() : onNexus(false, installation);
    }

    private List<Comparison.Row> onNexus(boolean withHttp, FreeRadius.@Nullable Installation installation)
            throws InterruptedException {
        int warmupCalls = Comparison.WARMUP_ADDRESS_FACTOR * options.addresses();
        Subscribers subscribers = new Subscribers(options.pools(), warmupCalls + options.addresses());
        String version = "Nexus " + Version.number();
        Path dir = runner.prepare("nexus radius");
        List<Comparison.Row> rows;
        try (NexusBackend nexus = new NexusBackend(
                        options, dir, subscribers, node -> NodeEnvironment.forWarmup(options, System.getenv()));
                FreeRadius radius =
                        installation == null ? null : startFreeRadius(installation, nexus, dir, options.inFlight());
                LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET);
                ExchangeLoop loop = new ExchangeLoop()) {
            List<Subject> subjects = new ArrayList<>();
            if (withHttp) {
                HttpJobs jobs = new HttpJobs(nexus, subscribers, loop, options.inFlight());
                subjects.add(new Subject(
                        HTTP_ALLOCATE,
                        version + ", HTTP allocate",
                        NEXUS_DURABILITY,
                        jobs.allocate(),
                        nexus::cpuSeconds));
                subjects.add(new Subject(
                        HTTP_ACCESS,
                        version + ", HTTP RADIUS access",
                        NEXUS_DURABILITY,
                        jobs.access(),
                        nexus::cpuSeconds));
            }
            if (radius != null) {
                subjects.add(new Subject(
                        LOGIN_NEXUS,
                        "Login, " + radius.version() + ", " + version,
                        NEXUS_DURABILITY,
                        new LoginJob(List.of(radius.ports()), subscribers, client),
                        () -> radius.cpuSeconds() + nexus.cpuSeconds()));
            }
            warmUp(subjects, options.warmup(), warmupCalls);
            rows = measure(subjects, options.addresses());
        }
        return finish(rows, subscribers, dir);
    }

    /** Measures logins that go to the nodes, which forward them to a FreeRADIUS without pools. */
    List<Comparison.Row> proxyLogins(Duration coldStart) throws InterruptedException {
        FreeRadius.Installation installation = FreeRadius.requireInstalled("rlm_pap", "freeradius");
        int measuredPhases = isSelected(ComparedSystem.login_overload) ? 2 : 1;
        Subscribers subscribers = new Subscribers(
                options.pools(), (Comparison.WARMUP_ADDRESS_FACTOR + measuredPhases) * options.addresses());
        Map<String, String> common = isSelected(ComparedSystem.login_cold)
                ? NodeEnvironment.withDefaultCompiler(options, System.getenv())
                : NodeEnvironment.forWarmup(options, System.getenv());
        Path dir = runner.prepare(LOGIN_PROXY);
        List<Comparison.Row> rows;
        try (FreeRadius radius = startFreeRadius(installation, FreeRadius.Backend.NONE, dir, threads())) {
            ProxySettings proxy = new ProxySettings(dir, options.basePort() + PROXY_PORT_OFFSET, radius.ports());
            try (NexusBackend nexus =
                            new NexusBackend(options, dir, subscribers, node -> proxy.environment(node, common));
                    LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET)) {
                LoginJob logins = new LoginJob(proxy.ports(), subscribers, client);
                Subject subject = new Subject(
                        LOGIN_PROXY,
                        "Login, Nexus " + Version.number() + " as proxy, " + radius.version(),
                        NEXUS_DURABILITY,
                        logins,
                        () -> radius.cpuSeconds() + nexus.cpuSeconds());
                rows = measureProxy(subject, logins.reconnect(), subscribers, coldStart);
            }
        }
        return finish(rows, subscribers, dir);
    }

    private List<Comparison.Row> measureProxy(
            Subject subject, Job reconnect, Subscribers subscribers, Duration coldStart) throws InterruptedException {
        List<Comparison.Row> rows = new ArrayList<>();
        int warmupCalls = Comparison.WARMUP_ADDRESS_FACTOR * options.addresses();
        Round cold =
                runner.round(LOGIN_COLD, subject.cpuSeconds(), subject.job(), loadModel(), coldStart, warmupCalls - 1);
        if (isSelected(ComparedSystem.login_cold)) {
            rows.add(subject.row(LOGIN_COLD, ", first " + coldStart.toSeconds() + " s", cold));
        }
        runner.run(
                LOGIN_PROXY + ": warm up",
                subject.job(),
                loadModel(),
                options.warmup().minus(coldStart),
                warmupCalls - subscribers.started());
        Comparison.Row warm = measure(List.of(subject), options.addresses()).get(0);
        rows.add(warm);
        if (isSelected(ComparedSystem.login_reconnect)) {
            int offline = options.addresses() - subscribers.started();
            if (offline > 0) {
                runner.run(LOGIN_RECONNECT + ": first logins", subject.job(), loadModel(), RECONNECT_TIME_MAX, offline);
            }
            Round round = runner.round(
                    LOGIN_RECONNECT,
                    subject.cpuSeconds(),
                    reconnect,
                    loadModel(),
                    RECONNECT_TIME_MAX,
                    options.addresses());
            rows.add(subject.row(LOGIN_RECONNECT, ", reconnect", round));
        }
        if (isSelected(ComparedSystem.login_overload)) {
            rows.add(measureOverload(subject, warm.allocate().perSecond()));
        }
        return rows;
    }

    /** Counts only the logins that complete while the overload lasts. It leaves calls in flight, so it must run last. */
    private Comparison.Row measureOverload(Subject subject, double capacity) throws InterruptedException {
        double offered = Math.max(1, OVERLOAD_FACTOR * capacity);
        long millis = Math.min(
                options.duration().toMillis() * options.rounds(), (long) (1_000.0 * options.addresses() / offered));
        RunLimits limits = new RunLimits(Duration.ofMillis(Math.max(1, millis)), options.addresses(), Duration.ZERO);
        Round round = runner.round(
                LOGIN_OVERLOAD,
                subject.cpuSeconds(),
                subject.job(),
                new LoadModel.Open(offered, OVERLOAD_IN_FLIGHT_MAX),
                limits);
        return subject.row(
                LOGIN_OVERLOAD, ", " + Math.round(offered) + "/s offered for " + millis / 1_000 + " s", round);
    }

    private boolean isSelected(ComparedSystem system) {
        return options.systems().contains(system);
    }

    List<Comparison.Row> sqlIpPoolLogins(Duration warmup) throws InterruptedException {
        FreeRadius.Installation installation = SqlIpPoolBackend.requireInstalled();
        Subscribers subscribers = new Subscribers(options.pools(), options.addresses());
        Path dir = runner.prepare(LOGIN_SQLIPPOOL);
        List<Comparison.Row> rows;
        try (SqlIpPoolBackend database = new SqlIpPoolBackend(dir, options.basePort(), threads(), subscribers);
                FreeRadius radius = startFreeRadius(installation, database, dir, threads());
                LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET)) {
            Subject subject = new Subject(
                    LOGIN_SQLIPPOOL,
                    "Login, " + radius.version() + ", " + database.version(),
                    "2 copies, fsync",
                    new LoginJob(List.of(radius.ports()), subscribers, client),
                    () -> radius.cpuSeconds() + database.cpuSeconds());
            warmUp(List.of(subject), warmup, options.addresses() / 3);
            rows = measureConcurrencies(subject, options.addresses() * 2L / 3);
        }
        return finish(rows, subscribers, dir);
    }

    /** Returns the row for {@code --in-flight}, and the best row up to that concurrency. */
    private List<Comparison.Row> measureConcurrencies(Subject subject, long callsMax) throws InterruptedException {
        List<Integer> concurrencies = Stream.concat(
                        Stream.of(options.inFlight()),
                        SQL_CONCURRENCIES.stream().filter(inFlight -> inFlight < options.inFlight()))
                .toList();
        List<Round> medians = new ArrayList<>();
        for (int inFlight : concurrencies) {
            List<Round> rounds = new ArrayList<>();
            for (int i = 0; i < options.rounds(); i++) {
                rounds.add(runner.round(
                        subject.name() + ": " + inFlight + " in flight",
                        subject.cpuSeconds(),
                        subject.job(),
                        new LoadModel.Closed(inFlight),
                        options.duration(),
                        callsMax / concurrencies.size() / options.rounds()));
            }
            medians.add(Round.median(rounds));
        }
        Round best = Collections.max(
                medians, Comparator.comparingDouble(round -> round.result().perSecond()));
        return List.of(
                subject.row(LOGIN_SQLIPPOOL, "", medians.get(0)),
                subject.row(
                        LOGIN_SQLIPPOOL_BEST,
                        ", best: " + best.result().loadModel().inFlight() + " in flight",
                        best));
    }

    private int threads() {
        return Math.min(THREADS_MAX, options.inFlight());
    }

    private FreeRadius startFreeRadius(
            FreeRadius.Installation installation, FreeRadius.Backend backend, Path dir, int threads) {
        return new FreeRadius(installation, backend, dir, options.basePort() + RADIUS_PORT_OFFSET, threads);
    }

    /** Runs the jobs in turn, so that the JIT compiler sees all of them before it optimizes their common code. */
    private void warmUp(List<Subject> subjects, Duration time, long callsMax) throws InterruptedException {
        int turns = subjects.size()
                * (int) Math.max(1, Math.ceil((double) time.toMillis() / WARMUP_TURN.toMillis() / subjects.size()));
        for (int turn = 0; turn < turns; turn++) {
            Subject subject = subjects.get(turn % subjects.size());
            runner.run(
                    subject.name() + ": warm up", subject.job(), loadModel(), time.dividedBy(turns), callsMax / turns);
        }
    }

    /** Alternates the jobs' rounds, so that a change in the machine's speed affects all jobs alike. */
    private List<Comparison.Row> measure(List<Subject> subjects, long callsMax) throws InterruptedException {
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

    private LoadModel loadModel() {
        return new LoadModel.Closed(options.inFlight());
    }

    /** Keeps the logs if calls failed, except under overload, where most must. */
    private static List<Comparison.Row> finish(List<Comparison.Row> rows, Subscribers subscribers, Path dir) {
        subscribers.requireNoViolations();
        if (rows.stream()
                .allMatch(row -> row.allocate().failed() == 0 || row.system().equals(LOGIN_OVERLOAD))) {
            DataDirectories.remove(dir);
        }
        return rows;
    }
}
