package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.rivals.RadiusSteps.Subject;
import io.nexus.cli.bench.rivals.RoundRunner.WarmupJob;
import io.nexus.cli.bench.rivals.client.ExchangeLoop;
import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.HttpJobs;
import io.nexus.cli.bench.rivals.login.LoginJob;
import io.nexus.cli.bench.rivals.login.NexusBackend;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.local.LoopbackRadiusClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures RADIUS logins on the HTTP route, directly and through FreeRADIUS.
 *
 * <p>{@code radius_http} alternates RADIUS access and HTTP allocate on one cluster, and divides their median rates. Each call is for a
 * new subscriber and names one pool, as a {@code Pool-Name} per region does. {@code login_nexus} calls the first node from FreeRADIUS,
 * and also writes session records.
 */
final class RadiusComparison {
    static final String HTTP_ALLOCATE = "http allocate";
    static final String HTTP_ACCESS = "http radius access";
    static final String LOGIN_NEXUS = "login nexus";

    private final PeersOptions options;
    private final RoundRunner runner;
    private final RadiusSteps steps;

    RadiusComparison(PeersOptions options, RoundRunner runner) {
        this.options = options;
        this.runner = runner;
        this.steps = new RadiusSteps(options, runner);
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

        Path dir = runner.prepare("nexus radius");
        List<Comparison.Row> rows;
        try (NexusBackend nexus = new NexusBackend(
                        options, dir, subscribers, node -> NodeEnvironment.forWarmup(options, System.getenv()));
                FreeRadius radius = installation == null
                        ? null
                        : steps.startFreeRadius(installation, nexus, dir, options.inFlight());
                LoopbackRadiusClient client = new LoopbackRadiusClient(FreeRadius.SECRET);
                ExchangeLoop loop = new ExchangeLoop()) {
            String version = nexus.version();
            List<Subject> subjects = new ArrayList<>();
            if (withHttp) {
                HttpJobs jobs = new HttpJobs(nexus, subscribers, loop, options.inFlight());
                subjects.add(new Subject(
                        HTTP_ALLOCATE,
                        version + ", HTTP allocate",
                        RadiusSteps.NEXUS_DURABILITY,
                        jobs.allocate(),
                        nexus::cpuSeconds));
                subjects.add(new Subject(
                        HTTP_ACCESS,
                        version + ", HTTP RADIUS access",
                        RadiusSteps.NEXUS_DURABILITY,
                        jobs.access(),
                        nexus::cpuSeconds));
            }
            if (radius != null) {
                subjects.add(new Subject(
                        LOGIN_NEXUS,
                        "Login, " + radius.version() + ", " + version,
                        RadiusSteps.NEXUS_DURABILITY,
                        new LoginJob(List.of(radius.ports()), subscribers, client, session -> {}),
                        () -> radius.cpuSeconds() + nexus.cpuSeconds()));
            }
            List<WarmupJob> warmup = subjects.stream()
                    .map(subject -> new WarmupJob(subject.job(), warmupCalls / subjects.size()))
                    .toList();
            runner.warmUp("nexus radius", warmup, steps.loadModel(), options.warmup());
            rows = steps.measure(subjects, options.addresses());
        }
        return RadiusSteps.finish(rows, subscribers, dir);
    }
}
