package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** Measures RADIUS logins: on the HTTP route, through FreeRADIUS with Nexus or PostgreSQL, and through the proxy. */
final class RadiusComparison {
    static final String HTTP_ALLOCATE = "http allocate";
    static final String HTTP_ACCESS = "http radius access";
    static final String LOGIN_NEXUS = "login nexus";
    static final String LOGIN_PROXY = "login proxy";
    static final String LOGIN_SQLIPPOOL = "login sqlippool";

    /** Jobs that share a cluster take turns of at most this length during the warm-up. */
    private static final Duration WARMUP_TURN = Duration.ofSeconds(10);

    private static final int PROXY_PORT_OFFSET = 30;
    private static final int RADIUS_PORT_OFFSET = 38;
    private static final String NEXUS_DURABILITY = "3 copies, fsync";

    private final PeersOptions options;
    private final RoundRunner runner;

    /** A job with the labels of its row, and the CPU clock of the servers that it uses. */
    private record Subject(String name, String version, String durability, Job job, DoubleSupplier cpuSeconds) {}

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
                FreeRadius radius = installation == null ? null : startFreeRadius(installation, nexus, dir);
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
                        new LoginJob(List.of(radius.ports()), subscribers, loop, options.inFlight()),
                        () -> radius.cpuSeconds() + nexus.cpuSeconds()));
            }
            warmUp(subjects, options.warmup(), warmupCalls);
            rows = measure(subjects, options.addresses());
        }
        return finish(rows, subscribers, dir);
    }

    /** Measures logins that go to the nodes, which forward them to a FreeRADIUS without pools. */
    List<Comparison.Row> proxyLogins() throws InterruptedException {
        FreeRadius.Installation installation = FreeRadius.requireInstalled("rlm_pap", "freeradius");
        int warmupCalls = Comparison.WARMUP_ADDRESS_FACTOR * options.addresses();
        Subscribers subscribers = new Subscribers(options.pools(), warmupCalls + options.addresses());
        Map<String, String> common = NodeEnvironment.forWarmup(options, System.getenv());
        Path dir = runner.prepare(LOGIN_PROXY);
        List<Comparison.Row> rows;
        try (FreeRadius radius = startFreeRadius(installation, FreeRadius.Backend.NONE, dir)) {
            ProxySettings proxy = new ProxySettings(dir, options.basePort() + PROXY_PORT_OFFSET, radius.ports());
            try (NexusBackend nexus =
                            new NexusBackend(options, dir, subscribers, node -> proxy.environment(node, common));
                    ExchangeLoop loop = new ExchangeLoop()) {
                List<Subject> subjects = List.of(new Subject(
                        LOGIN_PROXY,
                        "Login, Nexus " + Version.number() + " as proxy, " + radius.version(),
                        NEXUS_DURABILITY,
                        new LoginJob(proxy.ports(), subscribers, loop, options.inFlight()),
                        () -> radius.cpuSeconds() + nexus.cpuSeconds()));
                warmUp(subjects, options.warmup(), warmupCalls);
                rows = measure(subjects, options.addresses());
            }
        }
        return finish(rows, subscribers, dir);
    }

    List<Comparison.Row> sqlIpPoolLogins(Duration warmup) throws InterruptedException {
        FreeRadius.Installation installation = SqlIpPoolBackend.requireInstalled();
        Subscribers subscribers = new Subscribers(options.pools(), options.addresses());
        Path dir = runner.prepare(LOGIN_SQLIPPOOL);
        List<Comparison.Row> rows;
        try (SqlIpPoolBackend database =
                        new SqlIpPoolBackend(dir, options.basePort(), options.inFlight(), subscribers);
                FreeRadius radius = startFreeRadius(installation, database, dir);
                ExchangeLoop loop = new ExchangeLoop()) {
            List<Subject> subjects = List.of(new Subject(
                    LOGIN_SQLIPPOOL,
                    "Login, " + radius.version() + ", " + database.version(),
                    "2 copies, fsync",
                    new LoginJob(List.of(radius.ports()), subscribers, loop, options.inFlight()),
                    () -> radius.cpuSeconds() + database.cpuSeconds()));
            warmUp(subjects, warmup, options.addresses() / 3);
            rows = measure(subjects, options.addresses() * 2L / 3);
        }
        return finish(rows, subscribers, dir);
    }

    private FreeRadius startFreeRadius(FreeRadius.Installation installation, FreeRadius.Backend backend, Path dir) {
        return new FreeRadius(installation, backend, dir, options.basePort() + RADIUS_PORT_OFFSET, options.inFlight());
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
        rounds.forEach((subject, all) -> {
            Round median = Round.median(all);
            rows.add(new Comparison.Row(
                    subject.name(),
                    subject.version(),
                    subject.durability(),
                    median.result(),
                    median.cpuMicros(),
                    null,
                    0));
        });
        return rows;
    }

    private LoadModel loadModel() {
        return new LoadModel.Closed(options.inFlight());
    }

    /** Keeps the logs if calls failed. */
    private static List<Comparison.Row> finish(List<Comparison.Row> rows, Subscribers subscribers, Path dir) {
        subscribers.requireNoViolations();
        if (rows.stream().allMatch(row -> row.allocate().failed() == 0)) {
            DataDirectories.remove(dir);
        }
        return rows;
    }
}
