package io.nexus.cli.bench.workload;

import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.cli.bench.fleet.CompilerClock;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.NodeMetrics;
import io.nexus.cli.bench.fleet.UnaryGrpcCalls;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.report.BenchReport.Figure;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cluster.metrics.MetricNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Compares the nodes' CPU time for two ways to keep the same leases: renewing each, and synchronizing the BNGs' tables. The
 * first BNG has a tenth of the leases and the second a hundredth, which shows how a table's time grows with its size.
 *
 * <p>{@code --calls}, {@code --target} and {@code --in-flight} apply only while the pools fill. All measured calls are unary, and are
 * spread over the nodes. A failed call fails the run. Every CPU figure is the sum of all nodes, without their JIT compiler threads. The
 * idle figure is measured while the nodes hold all leases and get no calls. An open loop renews one-hour leases at their real rate, which
 * is their number divided by 1,800 s. All BNGs call at the same instant, every ten seconds. The log entries are the applied batches of
 * all segments. Each BNG sends its unchanged table once. The CPU time is divided by 15 minutes, the interval between real tables. The sum
 * of calls and tables is divided by the renewals, each above idle. The target is at most 10 %.
 *
 * <p>The first two BNGs send their tables in turn, beside 50 lookups and 50 allocations per second. The target for the ratio of the
 * medians is at most 12.
 */
final class KeepLeasesWorkload implements Workload {
    private static final int DEFAULT_BNGS = 20;
    private static final long TTL_SECONDS = 3_600;
    private static final double RENEWAL_INTERVAL_SECONDS = TTL_SECONDS / 2.0;
    private static final double CALL_INTERVAL_SECONDS = 10;
    private static final double TABLE_INTERVAL_SECONDS = 900;
    private static final int OTHER_CALLS_PER_SECOND = 100;
    private static final int OTHER_SUBSCRIBERS = 1_000;
    private static final int IN_FLIGHT_MAX = 1_024;
    private static final int WARMUP_IN_FLIGHT = 8;

    /** A node asks for the next call sooner than this only while it has work left. */
    private static final long BACKLOG_MILLIS = 1_000;

    private final List<SyncingBng> bngs = new ArrayList<>();
    private final CompilerClock compiler = new CompilerClock();

    /** What all nodes together have used in a period. The CPU time excludes that of the JIT compiler. */
    private record Cost(double seconds, double cpuMillis, double logEntries) {
        double cpuMillisAbove(Cost idle) {
            return cpuMillis - idle.cpuMillis * seconds / idle.seconds;
        }
    }

    private interface Activity {
        void run() throws InterruptedException;
    }

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        CheckedCalls calls = populate(context);
        double rate = (double) plan.subscribers() * plan.pools() / RENEWAL_INTERVAL_SECONDS;
        long renewals = (long) Math.ceil(rate * plan.duration().toMillis() / 1e3);
        Cost renewing = renew(context, calls, rate, renewals);

        optIn(context);
        context.progress().step("warm up");
        repeatFor(plan.warmup().dividedBy(2), this::sendTables);
        repeatFor(plan.warmup().dividedBy(4), this::callAll);
        context.progress().step("send all tables");
        Cost tables = cost(context, this::sendTables);
        compareTables(context, calls);

        context.progress().step("call without tables");
        long rounds = Math.max(1, Math.round(plan.duration().toSeconds() / CALL_INTERVAL_SECONDS));
        Cost calling = cost(context, () -> {
            for (int round = 0; round < rounds; round++) {
                long next = System.nanoTime() + plan.duration().toNanos() / rounds;
                callAll();
                TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            }
        });
        context.progress().step("idle");
        Cost idle =
                cost(context, () -> TimeUnit.NANOSECONDS.sleep(plan.duration().toNanos()));

        double forRenewals = renewing.cpuMillisAbove(idle) / renewals * rate;
        double forCalls = Math.max(0, calling.cpuMillisAbove(idle)) / rounds / CALL_INTERVAL_SECONDS;
        double forTables = tables.cpuMillisAbove(idle) / TABLE_INTERVAL_SECONDS;
        BenchReport report = context.report();
        report.add(new Figure("CPU when idle", idle.cpuMillis / idle.seconds, "ms/s"));
        report.add(new Figure("CPU above idle, renewals", forRenewals, "ms/s"));
        report.add(new Figure("CPU above idle, calls", forCalls, "ms/s"));
        report.add(new Figure("CPU above idle, tables", forTables, "ms/s"));
        report.add(new Figure("synchronizing / renewing", 100 * (forCalls + forTables) / forRenewals, "%"));
        report.add(new Figure("log entries per round of calls", calling.logEntries / rounds, "entries"));
        report.add(new Figure("log entries in that time when idle", idle.logEntries / rounds, "entries"));
        context.largestMetric(MetricNames.PROCESS_RSS)
                .ifPresent(bytes -> report.add(new Figure("resident memory", bytes / (1 << 20), "MiB")));
        report.note(
                "The CPU figures add up all nodes, without their JIT compilers. One round of all tables is scaled to 15 minutes.");
    }

    /** Allocates the leases with the plan's transport, and returns unary calls for the measurements. */
    private CheckedCalls populate(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        Fleet fleet = context.fleet();
        List<UnaryGrpcCalls> nodes = fleet.nodes().stream()
                .map(node -> fleet.unaryCalls(node, plan.timeout()))
                .toList();
        for (int i = 0; i < (plan.bngs() == 0 ? DEFAULT_BNGS : plan.bngs()); i++) {
            bngs.add(new SyncingBng(
                    "bng-" + i, nodes.get(i % nodes.size()), context.report().verification()));
        }
        int capacity = plan.subscribers() + OTHER_SUBSCRIBERS;
        List<PoolLedger> ledgers = context.pools().create(plan.pools(), capacity, capacity);
        CheckedCalls filling = new CheckedCalls(
                ledgers,
                fleet.target(plan.target(), context.pools()),
                subscriber -> bngOf(subscriber).id());
        context.prepare("allocate the leases", (long) plan.subscribers() * plan.pools(), (number, ticket) -> {
            int subscriber = (int) (number / plan.pools());
            filling.allocate(
                    (int) (number % plan.pools()),
                    subscriber,
                    TTL_SECONDS,
                    ticket,
                    0,
                    response -> bngOf(subscriber).add(response.getAllocation()));
        });
        return new CheckedCalls(ledgers, (pool, number) -> nodes.get((int) (number % nodes.size())));
    }

    private SyncingBng bngOf(int subscriber) {
        return bngs.get(subscriber % 10 == 0 ? 0 : subscriber % 100 == 1 ? 1 : 2 + subscriber % (bngs.size() - 2));
    }

    private Cost renew(WorkloadContext context, CheckedCalls calls, double rate, long count)
            throws InterruptedException {
        WorkloadPlan plan = context.plan();
        Job job = FunctionJob.of("renew", ticket -> {
            int subscriber = randomBelow(plan.subscribers());
            calls.renew(
                    randomBelow(plan.pools()),
                    subscriber,
                    TTL_SECONDS,
                    bngOf(subscriber).id(),
                    ticket,
                    0);
        });
        if (!plan.warmup().isZero()) {
            context.progress().step("warm up");
            context.run(
                    "warm-up",
                    job,
                    new LoadModel.Closed(WARMUP_IN_FLIGHT),
                    new RunLimits(plan.warmup(), plan.warmupCount(), plan.drain()));
        }
        RunLimits limits = new RunLimits(plan.duration().plus(plan.drain()), count, plan.drain());
        return cost(context, () -> measureWithoutFailures(context, "renew", job, rate, limits));
    }

    /** Calls until the leases have lost their deadlines, and sends the first tables. */
    private void optIn(WorkloadContext context) {
        context.progress().step("opt in");
        long start = System.nanoTime();
        boolean hasBacklog;
        do {
            hasBacklog = callAll().stream().anyMatch(response -> response.getNextCallMs() < BACKLOG_MILLIS);
        } while (hasBacklog);
        sendTables();
        context.report().add(new Figure("opt-in and first tables", (System.nanoTime() - start) / 1e9, "s"));
    }

    /** Sends the tables of the first two BNGs in turn, beside lookups and allocations. */
    private void compareTables(WorkloadContext context, CheckedCalls calls) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        List<Double> large = new ArrayList<>();
        List<Double> small = new ArrayList<>();
        CompletableFuture<Void> tables = CompletableFuture.runAsync(() -> repeatFor(plan.duration(), () -> {
            List<SyncGatewayResponse> responses = callAll();
            large.add(bngs.get(0).sendTable(responses.get(0).getTableToken()));
            small.add(bngs.get(1).sendTable(responses.get(1).getTableToken()));
        }));
        Job others = new FunctionJob(List.of("lookup", "allocate"), ticket -> {
            if (ticket.number() % 2 == 0) {
                calls.lookup(randomBelow(plan.pools()), randomBelow(plan.subscribers()), ticket, 0);
            } else {
                calls.allocate(
                        randomBelow(plan.pools()),
                        plan.subscribers() + randomBelow(OTHER_SUBSCRIBERS),
                        TTL_SECONDS,
                        ticket,
                        1);
            }
        });
        measureWithoutFailures(context, "beside tables", others, OTHER_CALLS_PER_SECOND, plan.limits());
        Fleet.await(tables::join);
        context.report().add(new Figure("table of " + bngs.get(0).size(), 1e3 * median(large), "ms"));
        context.report().add(new Figure("table of " + bngs.get(1).size(), 1e3 * median(small), "ms"));
        context.report().add(new Figure("large table / small table", median(large) / median(small), "times"));
    }

    private static void measureWithoutFailures(
            WorkloadContext context, String phase, Job job, double rate, RunLimits limits) throws InterruptedException {
        LoadResult result = context.measure(phase, job, new LoadModel.Open(rate, IN_FLIGHT_MAX), limits);
        if (result.failed() > 0) {
            context.report().verification().violation(phase + ": calls failed with " + result.failures());
        }
    }

    /** Lets all BNGs call at the same instant, as {@code next_call_ms} makes real ones do. */
    private List<SyncGatewayResponse> callAll() {
        List<CompletableFuture<SyncGatewayResponse>> calls =
                bngs.stream().map(SyncingBng::call).toList();
        return calls.stream().map(call -> Fleet.await(call::join)).toList();
    }

    private void sendTables() {
        List<SyncGatewayResponse> responses = callAll();
        for (int i = 0; i < bngs.size(); i++) {
            bngs.get(i).sendTable(responses.get(i).getTableToken());
        }
    }

    private Cost cost(WorkloadContext context, Activity activity) throws InterruptedException {
        NodeMetrics metrics =
                new NodeMetrics(context.fleet().nodes(), context.fleet().security());
        String batches = "nexus_consensus_batches_total{result=\"applied\"}";
        double entriesBefore = sum(metrics.read(batches));
        double cpuBefore = cpuSeconds(context);
        long start = System.nanoTime();
        activity.run();
        double cpu = cpuSeconds(context) - cpuBefore;
        return new Cost((System.nanoTime() - start) / 1e9, 1e3 * cpu, sum(metrics.read(batches)) - entriesBefore);
    }

    private double cpuSeconds(WorkloadContext context) {
        return context.nodeControl().orElseThrow().cpuSeconds() - compiler.seconds();
    }

    private static double sum(Map<String, Double> byNode) {
        return byNode.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** Runs the step at least once. */
    private static void repeatFor(Duration time, Runnable step) {
        long end = System.nanoTime() + time.toNanos();
        do {
            step.run();
        } while (System.nanoTime() - end < 0);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static int randomBelow(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
