package io.nexus.cli.bench.soak;

import io.nexus.cli.bench.rivals.login.FreeRadius;
import io.nexus.cli.bench.rivals.login.ProxySettings;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.command.bench.Benchmarks.SoakOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.local.LoopbackRadiusClient;
import io.nexus.cli.local.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Implements {@code nexus bench soak}: creates the sessions, and keeps them reporting through a BNG restart and a killed node.
 *
 * <p>Before the measured time, all subscribers log in, 512 at a time. With {@code --starts-only}, the nodes learn each session from its
 * Start, which is faster, but its accounting packets have no Class. After a fifteenth of the time, one BNG is off for 10 s, and sends an
 * Accounting-On. Its subscribers redial, 128 at a time. After a quarter, and after the redials, node {@code n1} gets SIGKILL, and starts
 * again 10 s later.
 *
 * <p>A BNG transmits a request every three seconds: twice to its node, and then twice to the next. It skips a silent node for a minute,
 * or until {@code /ready} is 200. A request's time includes all of this, so a killed node causes times of six seconds. With
 * {@code --nodes 1}, requests that overlap the outage do not count.
 *
 * <p>Each minute, the test prints the rate, the failures, the slowest request and each node's resident memory. {@code uncommitted} counts
 * the accounting packets that a node acknowledged before their commit. The summary adds the response time of the Accounting-On, and the
 * slowest accounting packet in the minute after {@code /ready} was 200.
 */
public final class SoakRun {
    private static final int PROXY_PORT_OFFSET = 30;
    private static final int RADIUS_PORT_OFFSET = 38;
    private static final int RADIUS_THREADS = 8;
    private static final int RESTARTED_BNG = 0;
    private static final int KILLED_NODE = 0;
    private static final int REDIALS_IN_FLIGHT = 128;
    /** How long the BNG and the node stay off. Nexus may keep a session that reported within 5 s of an Accounting-On. */
    private static final long DOWN_SECONDS = 10;
    /** The client sends the reports that are due at this interval, which costs less than a wake-up for each. */
    private static final long TICK_MILLIS = 5;

    private final SoakOptions options;
    private final AddressPlan plan;
    private final SoakCluster cluster;
    private final RequestStatistics statistics;
    private final FailoverClient client;
    private final SimulatedBngs bngs;
    private final SoakLog log;
    private final Verification verification = new Verification();
    private final List<String> results = new ArrayList<>();
    /** Only the timer's task uses it. */
    private long nextTurn;

    private SoakRun(
            SoakOptions options,
            AddressPlan plan,
            SoakCluster cluster,
            ProxySettings proxy,
            LoopbackRadiusClient radius,
            PrintWriter out) {
        long beginNanos = System.nanoTime();
        this.options = options;
        this.plan = plan;
        this.cluster = cluster;
        this.statistics =
                new RequestStatistics(options.nodes() == 1, () -> (System.nanoTime() - beginNanos) / 1_000_000);
        this.client = new FailoverClient(radius, proxy.ports().subList(0, options.nodes()), statistics);
        this.bngs = new SimulatedBngs(plan, client, verification);
        this.log = new SoakLog(out, statistics, cluster);
    }

    /** Runs the test, and keeps the nodes' data and logs if it fails. */
    public static ExitCode run(SoakOptions options, PrintWriter out) throws IOException, InterruptedException {
        FreeRadius.Installation installation = FreeRadius.requireInstalled("rlm_pap", "freeradius");
        AddressPlan plan = new AddressPlan(options.sessions(), options.bngs(), options.pools());
        Path dir = Files.createTempDirectory("nexus-bench-soak");
        out.println("The nodes' data and logs are in " + dir + ", which stays if the test fails.");
        out.flush();
        ExitCode code;
        try (FreeRadius upstream = new FreeRadius(
                installation, FreeRadius.Backend.NONE, dir, options.basePort() + RADIUS_PORT_OFFSET, RADIUS_THREADS)) {
            ProxySettings proxy = new ProxySettings(dir, options.basePort() + PROXY_PORT_OFFSET, upstream.ports());
            try (SoakCluster cluster = new SoakCluster(options, dir, proxy, plan);
                    LoopbackRadiusClient radius = new LoopbackRadiusClient(FreeRadius.SECRET)) {
                SoakRun run = new SoakRun(options, plan, cluster, proxy, radius, out);
                run.runPhases();
                code = run.summarize(out);
            }
        }
        if (code == ExitCode.OK) {
            DataDirectories.remove(dir);
        }
        return code;
    }

    private void runPhases() throws InterruptedException {
        log.event(cluster.description());
        ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
        try {
            Future<?> printing = timer.scheduleAtFixedRate(this::printMeasurements, 1, 1, TimeUnit.MINUTES);
            connect(
                    "Fill",
                    IntStream.range(0, plan.lines()).toArray(),
                    options.inFlight(),
                    options.startsOnly() ? bngs::announceExisting : bngs::logIn);
            printMeasurements();
            System.gc(); // A full GC of the client's sessions would later look like a slow node.
            long begin = statistics.nowMillis();
            long millis = options.duration().toMillis();
            Future<?> reporting =
                    timer.scheduleWithFixedDelay(() -> sendDueReports(begin), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
            waitUntil(begin + millis / 15);
            restartBng();
            waitUntil(begin + millis / 4);
            killAndRestartNode();
            waitUntil(Math.max(
                    begin + millis,
                    statistics.nowMillis() + Math.min(millis, RequestStatistics.RECOVERY_TIME.toMillis())));
            stop(reporting);
            stop(printing);
            bngs.drain();
            printMeasurements();
        } finally {
            timer.shutdownNow();
        }
    }

    /** A periodic task ends by itself only if it has thrown. */
    private void stop(Future<?> task) throws InterruptedException {
        try {
            if (!task.cancel(false)) {
                task.get();
            }
        } catch (ExecutionException e) {
            verification.violation("The client failed: " + e.getCause());
        }
    }

    private void printMeasurements() {
        log.measurements(bngs.online());
    }

    private void sendDueReports(long beginMillis) {
        long due = (statistics.nowMillis() - beginMillis)
                * plan.lines()
                / options.interval().toMillis();
        while (nextTurn < due) {
            bngs.takeTurn(nextTurn++);
        }
    }

    /** Starts the lines' sessions in a closed loop. */
    private void connect(String phase, int[] lines, int inFlight, IntFunction<CompletableFuture<Void>> start)
            throws InterruptedException {
        long begin = statistics.nowMillis();
        Semaphore slots = new Semaphore(inFlight);
        for (int line : lines) {
            if (!slots.tryAcquire(1, TimeUnit.SECONDS)) {
                requireRunningNodes();
                slots.acquire();
            }
            var unused = start.apply(line).whenComplete((done, thrown) -> slots.release());
        }
        slots.acquire(inFlight);
        addResult(String.format(Locale.ROOT, "%s of %,d sessions: done", phase, lines.length), begin);
    }

    private void restartBng() throws InterruptedException {
        int[] lines = plan.linesOf(RESTARTED_BNG).toArray();
        bngs.powerOff(RESTARTED_BNG);
        TimeUnit.SECONDS.sleep(DOWN_SECONDS);
        long begin = statistics.nowMillis();
        String outcome = bngs.powerOn(RESTARTED_BNG) ? "answered" : "unanswered";
        addResult(String.format(Locale.ROOT, "Accounting-On for %,d sessions: %s", lines.length, outcome), begin);
        connect("Redial", lines, REDIALS_IN_FLIGHT, bngs::logIn);
    }

    private void killAndRestartNode() throws InterruptedException {
        NodeProcess node = cluster.nodes().get(KILLED_NODE);
        printMeasurements();
        statistics.onNodeKilled();
        node.kill();
        log.onNodeKilled(node.name());
        TimeUnit.SECONDS.sleep(DOWN_SECONDS);
        long begin = statistics.nowMillis();
        cluster.restart(KILLED_NODE);
        statistics.onNodeReady();
        client.markLive(KILLED_NODE);
        addResult("Restart of node " + node.name() + ": ready", begin);
    }

    private void waitUntil(long millis) throws InterruptedException {
        do {
            TimeUnit.MILLISECONDS.sleep(Math.min(1_000, millis - statistics.nowMillis()));
            requireRunningNodes();
        } while (statistics.nowMillis() < millis);
    }

    /** Failover would hide a node that has run out of memory. */
    private void requireRunningNodes() {
        for (NodeProcess node : cluster.nodes()) {
            if (node.exitCode().isPresent()) {
                throw new CommandException(ExitCode.FAILED, "Node " + node.name() + " has exited. See " + node.log());
            }
        }
    }

    private void addResult(String text, long beginMillis) {
        String result =
                String.format(Locale.ROOT, "%s after %.2f s", text, (statistics.nowMillis() - beginMillis) / 1e3);
        results.add(result);
        log.event(result);
    }

    private ExitCode summarize(PrintWriter out) {
        RequestStatistics.Counts total = statistics.total();
        RequestStatistics.Counts recovery = statistics.recovery();
        out.println();
        results.forEach(out::println);
        out.printf(
                Locale.ROOT,
                "Slowest of %,d accounting packets in the minute after /ready was 200: %.2f s%n",
                recovery.requests(),
                recovery.slowestMillis() / 1e3);
        out.printf(
                Locale.ROOT,
                "%,d requests, %,d failed, slowest %.2f s%n",
                total.requests(),
                total.failed(),
                total.slowestMillis() / 1e3);
        statistics.failures().forEach((reason, count) -> out.println("  " + reason + ": " + count));
        if (statistics.ignored() > 0) {
            out.printf(
                    Locale.ROOT, "%,d requests do not count, because the only node was down%n", statistics.ignored());
        }
        out.println("Addresses: " + verification);
        verification.firstViolations().forEach(text -> out.println("  " + text));
        out.flush();
        return total.failed() == 0 && verification.violations() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }
}
