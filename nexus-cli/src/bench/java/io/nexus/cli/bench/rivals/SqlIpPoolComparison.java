package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.rivals.RadiusSteps.Subject;
import io.nexus.cli.bench.rivals.RoundRunner.Round;
import io.nexus.cli.bench.rivals.RoundRunner.WarmupJob;
import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.InterimUpdateJob;
import io.nexus.cli.bench.rivals.login.LoginJob;
import io.nexus.cli.bench.rivals.login.SqlIpPoolBackend;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.local.LoopbackRadiusClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Measures logins and Interim-Updates through FreeRADIUS with rlm_sqlippool.
 *
 * <p>{@code login_sqlippool} uses the installed package's schema and stored procedure, on PostgreSQL with fsync and one synchronous
 * standby: two copies instead of three, and no {@code radacct} table. Its table starts with {@code --addresses} expired leases and a
 * tenth as many live ones, so that the planner chooses the right indexes. It reads {@code /etc/freeradius/3.0}, which needs root or the
 * group {@code freerad}.
 *
 * <p>{@code login_sqlippool} also reports its best rate with 8, 16, 32 or 64 in flight, up to {@code --in-flight}. {@code --in-flight}
 * also sets the threads and connections of FreeRADIUS, at most 64 except for {@code login_nexus}.
 */
final class SqlIpPoolComparison {
    static final String LOGIN_SQLIPPOOL = "login sqlippool";
    static final String ACCOUNTING_SQLIPPOOL = "accounting sqlippool";
    /** Ends the name of the row with the best concurrency. */
    static final String BEST = " best";
    /** These share one database. */
    static final List<ComparedSystem> SYSTEMS =
            List.of(ComparedSystem.login_sqlippool, ComparedSystem.accounting_sqlippool);

    /** rlm_sqlippool is also measured with these numbers of calls in flight, to find its best rate. */
    private static final List<Integer> CONCURRENCIES = List.of(8, 16, 32, RadiusSteps.THREADS_MAX);

    private static final int FILL_IN_FLIGHT = 16;
    private static final String DURABILITY = "2 copies, fsync";

    private final PeersOptions options;
    private final RoundRunner runner;
    private final RadiusSteps steps;

    SqlIpPoolComparison(PeersOptions options, RoundRunner runner) {
        this.options = options;
        this.runner = runner;
        this.steps = new RadiusSteps(options, runner);
    }

    List<Comparison.Row> run(Duration warmup) throws InterruptedException {
        FreeRadius.Installation installation = SqlIpPoolBackend.requireInstalled();
        Subscribers subscribers = new Subscribers(options.pools(), options.addresses());
        Path dir = runner.prepare("sqlippool");
        List<Comparison.Row> rows = new ArrayList<>();
        try (SqlIpPoolBackend database = new SqlIpPoolBackend(dir, options.basePort(), steps.threads(), subscribers);
                FreeRadius radius = steps.startFreeRadius(installation, database, dir, steps.threads());
                LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET)) {
            boolean withAccounting = steps.isSelected(ComparedSystem.accounting_sqlippool);
            InterimUpdateJob updateJob =
                    new InterimUpdateJob(List.of(radius.ports()), client, withAccounting ? options.addresses() : 0);
            LoginJob loginJob = new LoginJob(List.of(radius.ports()), subscribers, client, updateJob::onStarted);
            String version = radius.version() + ", " + database.version();
            DoubleSupplier cpuSeconds = () -> radius.cpuSeconds() + database.cpuSeconds();
            Subject logins = new Subject(LOGIN_SQLIPPOOL, "Login, " + version, DURABILITY, loginJob, cpuSeconds);
            if (steps.isSelected(ComparedSystem.login_sqlippool)) {
                rows.addAll(measure(logins, warmup, options.addresses()));
            }
            if (withAccounting) {
                steps.fill(logins, subscribers, new LoadModel.Closed(FILL_IN_FLIGHT));
                Subject updates = new Subject(
                        ACCOUNTING_SQLIPPOOL, "Interim-Update, " + version, DURABILITY, updateJob, cpuSeconds);
                rows.addAll(measure(updates, warmup, Long.MAX_VALUE));
            }
        }
        return RadiusSteps.finish(rows, subscribers, dir);
    }

    /** Returns the row for {@code --in-flight}, and the best row up to that concurrency. */
    private List<Comparison.Row> measure(Subject subject, Duration warmup, long callsMax) throws InterruptedException {
        runner.warmUp(subject.name(), List.of(new WarmupJob(subject.job(), callsMax / 3)), steps.loadModel(), warmup);
        List<Integer> concurrencies = Stream.concat(
                        Stream.of(options.inFlight()),
                        CONCURRENCIES.stream().filter(inFlight -> inFlight < options.inFlight()))
                .toList();
        List<Round> medians = new ArrayList<>();
        for (int inFlight : concurrencies) {
            medians.add(runner.median(
                    options.rounds(),
                    subject.name() + ": " + inFlight + " in flight",
                    subject.cpuSeconds(),
                    subject.job(),
                    new LoadModel.Closed(inFlight),
                    options.duration(),
                    callsMax / 3 * 2 / concurrencies.size() / options.rounds()));
        }
        Round best = Collections.max(
                medians, Comparator.comparingDouble(round -> round.result().perSecond()));
        return List.of(
                subject.row(subject.name(), "", medians.get(0)),
                subject.row(
                        subject.name() + BEST,
                        ", best: " + best.result().loadModel().inFlight() + " in flight",
                        best));
    }
}
