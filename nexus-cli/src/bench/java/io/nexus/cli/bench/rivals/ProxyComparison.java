package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.rivals.RadiusSteps.Subject;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.bench.rivals.RoundRunner.WarmupJob;
import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.InterimUpdateJob;
import io.nexus.cli.bench.rivals.login.LoginJob;
import io.nexus.cli.bench.rivals.login.NexusBackend;
import io.nexus.cli.bench.rivals.login.ProxySettings;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.local.LoopbackRadiusClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Measures logins and Interim-Updates that go to the nodes, which forward them to a FreeRADIUS without pools.
 *
 * <p>{@code login_proxy} also writes session records, and calls all three nodes; run it with {@code --in-flight} 64 and 512. With
 * {@code BENCH_SEPARATE_SECRET=1} in the environment, FreeRADIUS has another secret than the BNG. Its ratios use the best rate of
 * {@code login_sqlippool}.
 *
 * <p>If a run measures both logins and Interim-Updates, they share servers and sessions. They then alternate in the proxy's warm-up, so
 * Nexus holds more sessions than {@code rlm_sqlippool}; the report says how many. In a closed loop, a session sends accounting far more
 * often than on a real BNG.
 */
final class ProxyComparison {
    static final String LOGIN_PROXY = "login proxy";
    static final String LOGIN_COLD = "login cold";
    static final String LOGIN_RECONNECT = "login reconnect";
    static final String LOGIN_OVERLOAD = "login overload";
    static final String ACCOUNTING_PROXY = "accounting proxy";

    private static final List<ComparedSystem> LOGINS = List.of(
            ComparedSystem.login_proxy,
            ComparedSystem.login_cold,
            ComparedSystem.login_reconnect,
            ComparedSystem.login_overload);
    private static final List<ComparedSystem> ACCOUNTING =
            List.of(ComparedSystem.accounting_proxy, ComparedSystem.accounting_even);
    /** These share one cluster. */
    static final List<ComparedSystem> SYSTEMS =
            Stream.concat(LOGINS.stream(), ACCOUNTING.stream()).toList();

    private static final int PROXY_PORT_OFFSET = 30;
    private static final int OVERLOAD_FACTOR = 3;
    private static final int OVERLOAD_IN_FLIGHT_MAX = 200_000;
    /** The pools have room for a warm-up at this rate, so that it does not end for lack of addresses. */
    private static final int WARMUP_LOGINS_PER_SECOND = 2_500;

    private final PeersOptions options;
    private final RoundRunner runner;
    private final RadiusSteps steps;

    ProxyComparison(PeersOptions options, RoundRunner runner) {
        this.options = options;
        this.runner = runner;
        this.steps = new RadiusSteps(options, runner);
    }

    List<Comparison.Row> run(Duration coldStart) throws InterruptedException {
        FreeRadius.Installation installation = FreeRadius.requireInstalled("rlm_pap", "freeradius");
        int measuredPhases = steps.isSelected(ComparedSystem.login_overload) ? 2 : 1;
        Subscribers subscribers =
                new Subscribers(options.pools(), warmupLogins() + measuredPhases * options.addresses());
        Map<String, String> common = steps.isSelected(ComparedSystem.login_cold)
                ? NodeEnvironment.withDefaultCompiler(options.segments(), System.getenv())
                : NodeEnvironment.forWarmup(options, System.getenv());
        Path dir = runner.prepare("proxy");
        List<Comparison.Row> rows = new ArrayList<>();
        try (FreeRadius radius = steps.startFreeRadius(installation, FreeRadius.Backend.NONE, dir, steps.threads())) {
            ProxySettings proxy = new ProxySettings(dir, options.basePort() + PROXY_PORT_OFFSET, radius.ports());
            try (NexusBackend nexus =
                            new NexusBackend(options, dir, subscribers, node -> proxy.environment(node, common));
                    LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET)) {
                InterimUpdateJob updateJob = new InterimUpdateJob(
                        proxy.ports(), client, isAnySelected(ACCOUNTING) ? options.addresses() : 0);
                LoginJob loginJob = new LoginJob(proxy.ports(), subscribers, client, updateJob::onStarted);
                String version = nexus.version() + " as proxy, " + radius.version();
                DoubleSupplier cpuSeconds = () -> radius.cpuSeconds() + nexus.cpuSeconds();
                Subject logins = new Subject(
                        LOGIN_PROXY, "Login, " + version, RadiusSteps.NEXUS_DURABILITY, loginJob, cpuSeconds);
                Subject updates = new Subject(
                        ACCOUNTING_PROXY,
                        "Interim-Update, " + version,
                        RadiusSteps.NEXUS_DURABILITY,
                        updateJob,
                        cpuSeconds);
                rows.addAll(warmUp(logins, updates, subscribers, coldStart));
                if (steps.isSelected(ComparedSystem.accounting_proxy)) {
                    rows.addAll(steps.measure(List.of(updates), Long.MAX_VALUE));
                }
                if (steps.isSelected(ComparedSystem.accounting_even)) {
                    rows.addAll(new AccountingCost(options, runner, updates, nexus::cpuSeconds).measure());
                }
                if (isAnySelected(LOGINS)) {
                    rows.addAll(measureLogins(logins, loginJob.reconnect(), subscribers));
                }
            }
        }
        return RadiusSteps.finish(rows, subscribers, dir);
    }

    private boolean isAnySelected(List<ComparedSystem> systems) {
        return systems.stream().anyMatch(steps::isSelected);
    }

    private int warmupLogins() {
        return Math.max(
                Comparison.WARMUP_ADDRESS_FACTOR * options.addresses(),
                WARMUP_LOGINS_PER_SECOND * (int) options.warmup().toSeconds());
    }

    /** Creates the sessions and warms the nodes up. Returns the row of the cold start, if that is selected. */
    private List<Comparison.Row> warmUp(Subject logins, Subject updates, Subscribers subscribers, Duration coldStart)
            throws InterruptedException {
        List<Comparison.Row> rows = new ArrayList<>();
        List<WarmupJob> jobs = new ArrayList<>();
        Duration timeMax = options.warmup();
        if (steps.isSelected(ComparedSystem.login_cold)) {
            Round cold = runner.round(
                    LOGIN_COLD, logins.cpuSeconds(), logins.job(), steps.loadModel(), coldStart, warmupLogins() - 1);
            rows.add(logins.row(LOGIN_COLD, ", first " + coldStart.toSeconds() + " s", cold));
            timeMax = timeMax.minus(coldStart);
        }
        if (isAnySelected(ACCOUNTING)) {
            steps.fill(logins, subscribers, steps.loadModel());
            jobs.add(new WarmupJob(updates.job(), Long.MAX_VALUE));
        }
        if (isAnySelected(LOGINS)) {
            jobs.add(new WarmupJob(logins.job(), warmupLogins() - subscribers.started()));
        }
        runner.warmUp("proxy", jobs, steps.loadModel(), timeMax);
        runner.note(String.format(
                Locale.ROOT, "proxy: %,d subscribers logged in before the measurement", subscribers.started()));
        return rows;
    }

    private List<Comparison.Row> measureLogins(Subject logins, Job reconnect, Subscribers subscribers)
            throws InterruptedException {
        List<Comparison.Row> rows = new ArrayList<>(steps.measure(List.of(logins), options.addresses()));
        if (steps.isSelected(ComparedSystem.login_reconnect)) {
            steps.fill(logins, subscribers, steps.loadModel());
            Round round = runner.round(
                    LOGIN_RECONNECT,
                    logins.cpuSeconds(),
                    reconnect,
                    steps.loadModel(),
                    RadiusSteps.ALL_LOGINS_TIME_MAX,
                    options.addresses());
            rows.add(logins.row(LOGIN_RECONNECT, ", reconnect", round));
        }
        if (steps.isSelected(ComparedSystem.login_overload)) {
            rows.add(measureOverload(logins, rows.get(0).allocate().perSecond()));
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
}
