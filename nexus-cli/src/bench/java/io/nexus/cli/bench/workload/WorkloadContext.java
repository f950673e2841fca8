package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.BenchPools;
import io.nexus.cli.bench.fleet.CpuClock;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.NodeMetrics;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.MachineCpuTime;
import io.nexus.cli.bench.load.ObservedTicket;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The context of one workload run. It provides the steps that workloads share: creating and filling pools, warming up,
 * measuring and cleaning up. Not thread-safe.
 */
public final class WorkloadContext {
    private static final int PREPARE_IN_FLIGHT = 128;
    /** A closed loop whose throughput grows by more than this factor during a phase was still warming up. */
    private static final double THROUGHPUT_GROWTH_MAX = 1.15;

    /** Stolen CPU time above this percentage shows in the 99th percentile of the latency. */
    private static final double STOLEN_PERCENT_MAX = 0.5;

    private static final Duration WARMUP_TURN = Duration.ofSeconds(3);
    private static final int PREPARE_ATTEMPTS = 6;
    private static final Duration PREPARE_TIMEOUT = Duration.ofMinutes(30);

    private final Fleet fleet;
    private final WorkloadPlan plan;
    private final BenchPools pools;
    private final BenchReport report;
    private final ProgressListener progress;
    private final @Nullable NodeControl nodeControl;
    private final CpuClock cpu;

    /**
     * @param nodeControl stops and starts nodes, or null if the benchmark did not start the cluster
     */
    public WorkloadContext(
            Fleet fleet,
            WorkloadPlan plan,
            BenchReport report,
            ProgressListener progress,
            @Nullable NodeControl nodeControl) {
        this.fleet = fleet;
        this.plan = plan;
        this.report = report;
        this.progress = progress;
        this.nodeControl = nodeControl;
        this.pools = new BenchPools(fleet, report.verification(), plan.blockLength());
        this.cpu = new CpuClock(fleet.nodes(), fleet.security());
    }

    Fleet fleet() {
        return fleet;
    }

    WorkloadPlan plan() {
        return plan;
    }

    BenchPools pools() {
        return pools;
    }

    BenchReport report() {
        return report;
    }

    ProgressListener progress() {
        return progress;
    }

    Optional<NodeControl> nodeControl() {
        return Optional.ofNullable(nodeControl);
    }

    /** Returns the largest value of a metric without labels among the nodes that respond. */
    OptionalDouble largestMetric(String name) {
        return new NodeMetrics(fleet.nodes(), fleet.security())
                .read(name).values().stream().mapToDouble(Double::doubleValue).max();
    }

    /** Creates the plan's pools and returns calls to the plan's target. */
    CheckedCalls createPools(long addressesEach, long subscribersEach) {
        progress.step("create " + plan.pools() + (plan.pools() == 1 ? " pool" : " pools"));
        List<PoolLedger> ledgers = pools.create(plan.pools(), addressesEach, subscribersEach);
        return new CheckedCalls(
                ledgers,
                fleet.target(plan.target(), pools),
                subscriber -> plan.bngs() == 0 ? "" : "bng-" + subscriber % plan.bngs());
    }

    /* Running */

    /** Runs the job with the plan's load model and limits, and adds the result to the report. */
    LoadResult measure(String phase, Job job) throws InterruptedException {
        return measure(phase, job, plan.loadModel(), plan.limits());
    }

    LoadResult measure(String phase, Job job, LoadModel loadModel, RunLimits limits) throws InterruptedException {
        progress.step(phase);
        Map<String, Double> before = cpu.read();
        MachineCpuTime machineBefore = MachineCpuTime.read();
        LoadResult result = run(phase, job, loadModel, limits);
        MachineCpuTime.Utilization machine = MachineCpuTime.read().since(machineBefore);
        report.add(new BenchReport.Phase(phase, result, CpuClock.between(before, cpu.read()), machine));
        if (machine.stolenPercent() > STOLEN_PERCENT_MAX) {
            report.note(String.format(
                    Locale.ROOT,
                    "%s: the hypervisor took %.1f %% of this machine's CPU time. The latencies include those pauses.",
                    phase,
                    machine.stolenPercent()));
        }
        if (loadModel instanceof LoadModel.Closed && result.throughputGrowth() > THROUGHPUT_GROWTH_MAX) {
            report.note(String.format(
                    Locale.ROOT,
                    "%s: throughput rose by %.0f %% from the first third to the last. Use a longer --warmup.",
                    phase,
                    100 * (result.throughputGrowth() - 1)));
        }
        return result;
    }

    /** Runs the job for the plan's warm-up time and discards the result. */
    void warmUp(Job job) throws InterruptedException {
        warmUp(List.of(job), plan.warmupCount());
    }

    /** Divides the warm-up among the jobs. They take turns, so that the JIT compiler sees all before it optimizes their common code. */
    void warmUp(List<Job> jobs, long callsEach) throws InterruptedException {
        if (plan.warmup().isZero()) {
            return;
        }
        progress.step("warm up");
        long rounds = jobs.size() == 1 ? 1 : Math.max(1, plan.warmup().dividedBy(WARMUP_TURN) / jobs.size());
        RunLimits turn = new RunLimits(
                plan.warmup().dividedBy(rounds * jobs.size()), Math.max(1, callsEach / rounds), plan.drain());
        for (long round = 0; round < rounds; round++) {
            for (Job job : jobs) {
                run("warm-up", job, plan.loadModel(), turn);
            }
        }
    }

    LoadResult run(String phase, Job job, LoadModel loadModel, RunLimits limits) throws InterruptedException {
        return new LoadRun(job, loadModel, limits, (tick, done, failed) -> progress.tick(phase, tick, done, failed))
                .run();
    }

    /** Starts the call with the given number and completes its ticket. */
    interface Task {
        void start(long number, Job.Ticket ticket);
    }

    /**
     * Runs the task for every number below {@code count} and retries failed calls. Throws unless all succeed in the
     * end.
     */
    void prepare(String label, long count, Task task) throws InterruptedException {
        progress.step(label);
        Queue<Long> toRetry = new ConcurrentLinkedQueue<>();
        LoadResult result = runAttempt(label, count, number -> number, task, toRetry);
        for (int attempt = 1; attempt < PREPARE_ATTEMPTS && !toRetry.isEmpty(); attempt++) {
            List<Long> pending = List.copyOf(toRetry);
            toRetry.clear();
            result = runAttempt(label, pending.size(), number -> pending.get((int) number), task, toRetry);
        }
        if (!toRetry.isEmpty() || result.failed() > 0) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Could not " + label + ": " + result.failures() + " after " + PREPARE_ATTEMPTS + " attempts.");
        }
    }

    private LoadResult runAttempt(
            String label, long count, java.util.function.LongUnaryOperator numbers, Task task, Queue<Long> toRetry)
            throws InterruptedException {
        Job job = FunctionJob.of(label, ticket -> {
            long number = numbers.applyAsLong(ticket.number());
            task.start(number, new ObservedTicket(ticket, succeeded -> {
                if (!succeeded) {
                    toRetry.add(number);
                }
            }));
        });
        int inFlight = plan.loadModel() instanceof LoadModel.Closed closed
                ? Math.max(PREPARE_IN_FLIGHT, closed.inFlight())
                : PREPARE_IN_FLIGHT;
        return run(label, job, new LoadModel.Closed(inFlight), new RunLimits(PREPARE_TIMEOUT, count, plan.drain()));
    }

    /** Allocates an address in every pool for each subscriber below {@code subscribersEach}. */
    void populate(CheckedCalls calls, int subscribersEach, long ttlSeconds) throws InterruptedException {
        populate(calls, 0, subscribersEach, ttlSeconds);
    }

    /** Allocates an address in every pool for the subscribers from {@code from} up to but excluding {@code to}. */
    void populate(CheckedCalls calls, int from, int to, long ttlSeconds) throws InterruptedException {
        int pools = calls.pools();
        prepare(
                String.format(Locale.ROOT, "allocate for %,d subscribers", (long) (to - from) * pools),
                (long) (to - from) * pools,
                (number, ticket) ->
                        calls.allocate((int) (number % pools), from + (int) (number / pools), ttlSeconds, ticket, 0));
    }

    /* Cleaning up */

    /** Releases the run's allocations and deletes its pools. */
    public void cleanUp() throws InterruptedException {
        for (PoolLedger ledger : pools.ledgers()) {
            CheckedCalls calls = new CheckedCalls(List.of(ledger), fleet.target("any", pools));
            if (ledger.usedSubscribers() > 0) {
                progress.step("release in " + ledger.pool());
                Queue<Long> toRetry = new ConcurrentLinkedQueue<>();
                runAttempt(
                        "release",
                        ledger.usedSubscribers(),
                        n -> n,
                        (n, t) -> calls.release(0, (int) n, t, 0),
                        toRetry);
            }
        }
        pools.delete().forEach(report::note);
    }
}
