package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.BenchPools;
import io.nexus.cli.bench.fleet.CpuClock;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.Bounds;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.LoadRun;
import io.nexus.cli.bench.load.MachineTime;
import io.nexus.cli.bench.load.NotedTicket;
import io.nexus.cli.bench.load.Pace;
import io.nexus.cli.bench.load.Steps;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.PoolBook;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The context of one workload run. It provides the steps that workloads share: creating and filling pools, warming up,
 * measuring and cleaning up. Not thread-safe.
 */
public final class Session {
    private static final int PREPARE_IN_FLIGHT = 128;
    /** A closed loop whose throughput grows by more than this factor during a phase was still warming up. */
    private static final double RISE_MAX = 1.15;

    /** Stolen CPU time above this percentage shows in the 99th percentile of the latency. */
    private static final double STOLEN_MAX = 0.5;

    private static final int ROUNDS = 6;
    private static final Duration PREPARE_MAX = Duration.ofMinutes(30);

    private final Fleet fleet;
    private final Plan plan;
    private final BenchPools pools;
    private final BenchReport report;
    private final Watching watching;
    private final @Nullable NodeSwitch nodeSwitch;
    private final CpuClock cpu;

    /**
     * @param nodeSwitch stops and starts nodes, or null if the benchmark did not start the cluster
     */
    public Session(Fleet fleet, Plan plan, BenchReport report, Watching watching, @Nullable NodeSwitch nodeSwitch) {
        this.fleet = fleet;
        this.plan = plan;
        this.report = report;
        this.watching = watching;
        this.nodeSwitch = nodeSwitch;
        this.pools = new BenchPools(fleet, report.verdict());
        this.cpu = new CpuClock(fleet.nodes());
    }

    Fleet fleet() {
        return fleet;
    }

    Plan plan() {
        return plan;
    }

    BenchPools pools() {
        return pools;
    }

    BenchReport report() {
        return report;
    }

    Watching watching() {
        return watching;
    }

    Optional<NodeSwitch> nodeSwitch() {
        return Optional.ofNullable(nodeSwitch);
    }

    /** Creates the plan's pools and returns calls to the plan's target. */
    CheckedCalls createPools(long addressesEach, long subscribersEach) {
        watching.step("create " + plan.pools() + (plan.pools() == 1 ? " pool" : " pools"));
        List<PoolBook> books = pools.create(plan.pools(), addressesEach, subscribersEach);
        return new CheckedCalls(books, fleet.target(plan.target(), pools));
    }

    /* Running */

    /** Runs the job with the plan's load model and limits, and adds the result to the report. */
    LoadResult measure(String phase, Job job) throws InterruptedException {
        return measure(phase, job, plan.pace(), plan.bounds());
    }

    LoadResult measure(String phase, Job job, Pace pace, Bounds bounds) throws InterruptedException {
        watching.step(phase);
        Map<String, Double> before = cpu.read();
        MachineTime since = MachineTime.read();
        LoadResult result = run(phase, job, pace, bounds);
        MachineTime.Share machine = MachineTime.read().since(since);
        report.add(new BenchReport.Phase(phase, result, CpuClock.between(before, cpu.read()), machine));
        if (machine.stolenPercent() > STOLEN_MAX) {
            report.note(String.format(
                    Locale.ROOT,
                    "%s: the hypervisor took %.1f %% of this machine's CPU time. The latencies include those pauses.",
                    phase,
                    machine.stolenPercent()));
        }
        if (pace instanceof Pace.Closed && result.rise() > RISE_MAX) {
            report.note(String.format(
                    Locale.ROOT,
                    "%s: throughput rose by %.0f %% from the first third to the last. Use a longer --warmup.",
                    phase,
                    100 * (result.rise() - 1)));
        }
        return result;
    }

    /** Runs the job for the plan's warm-up time and discards the result. */
    void warmUp(Job job) throws InterruptedException {
        if (!plan.warmup().isZero()) {
            watching.step("warm up");
            run("warm-up", job, plan.pace(), new Bounds(plan.warmup(), plan.warmupCount(), plan.drain()));
        }
    }

    private LoadResult run(String phase, Job job, Pace pace, Bounds bounds) throws InterruptedException {
        return new LoadRun(job, pace, bounds, (tick, done, failed) -> watching.tick(phase, tick, done, failed)).run();
    }

    /** Starts the call with the given number and completes its ticket. */
    interface Task {
        void start(long number, Job.Ticket ticket);
    }

    /**
     * Runs the task for every number below {@code count} and retries failed calls. Throws unless all succeed in the
     * end.
     */
    void prepare(String what, long count, Task task) throws InterruptedException {
        watching.step(what);
        Queue<Long> again = new ConcurrentLinkedQueue<>();
        LoadResult result = round(what, count, number -> number, task, again);
        for (int round = 1; round < ROUNDS && !again.isEmpty(); round++) {
            List<Long> pending = List.copyOf(again);
            again.clear();
            result = round(what, pending.size(), number -> pending.get((int) number), task, again);
        }
        if (!again.isEmpty() || result.failed() > 0) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Could not " + what + ": " + result.failures() + " after " + ROUNDS + " attempts.");
        }
    }

    private LoadResult round(
            String what, long count, java.util.function.LongUnaryOperator numbers, Task task, Queue<Long> again)
            throws InterruptedException {
        Job job = Steps.of(what, ticket -> {
            long number = numbers.applyAsLong(ticket.number());
            task.start(number, new NotedTicket(ticket, succeeded -> {
                if (!succeeded) {
                    again.add(number);
                }
            }));
        });
        int inFlight = plan.pace() instanceof Pace.Closed closed
                ? Math.max(PREPARE_IN_FLIGHT, closed.inFlight())
                : PREPARE_IN_FLIGHT;
        return run(what, job, new Pace.Closed(inFlight), new Bounds(PREPARE_MAX, count, plan.drain()));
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
        for (PoolBook book : pools.books()) {
            CheckedCalls calls = new CheckedCalls(List.of(book), fleet.target("any", pools));
            if (book.entered() > 0) {
                watching.step("release in " + book.pool());
                Queue<Long> again = new ConcurrentLinkedQueue<>();
                round("release", book.entered(), n -> n, (n, t) -> calls.release(0, (int) n, t, 0), again);
            }
        }
        pools.delete().forEach(report::note);
    }
}
