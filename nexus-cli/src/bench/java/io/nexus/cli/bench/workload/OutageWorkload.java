package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.report.BenchReport.Figure;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.statemachine.command.SyncCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures logins while all BNGs send their session tables after an outage of the cluster, and compares them with
 * logins before it. The run fails if a login fails, a table stays incomplete or a node exits.
 *
 * <p>The BNGs share {@code --pools} times {@code --subscribers} sessions evenly. Each BNG is a {@code SyncingGateway} with its own
 * connections, so it obeys the responses, gives up an attempt after two seconds, and retries until {@code --timeout}, as a real one does.
 * {@code NEXUS_CLI_JAVA_OPTS} sizes the load generator, which needs about 1 KB of heap for each session. The nodes get the heap, direct
 * memory and caches of a 2 GB machine.
 *
 * <p>The BNGs start their sessions, {@code --in-flight} at a time, and complete their first tables. After the warm-up, in the phase
 * {@code quiet}, new subscribers log in for {@code --duration}, in an open loop of 200 per second or {@code --rate}. Each BNG still sends
 * its routine table every 15 minutes. All nodes get SIGSTOP for 35 s, which makes every table due. Unlike a restart, this keeps their
 * compiled code, so both phases measure equally warm nodes. One login in each pool shows that its segment has a leader again. Some BNGs
 * already begin their tables meanwhile. In the phase {@code beside tables}, all BNGs call at the same instant, and subscribers log in at
 * the same rate as before. The phase ends when every segment has a new complete table of every BNG, and a further call of each BNG shows
 * that Nexus wants no second table or answer.
 *
 * <p>A login's latency includes the client's retries. The exit code is 1 if a login fails, the tables are not complete after ten minutes,
 * Nexus ends a session, or a node exits. gRPC does not log every failure to allocate a buffer, so the nodes run with
 * {@code -XX:AbortVMOnException=MemoryError}. A node that runs out of buffers or heap then exits, and its log names the error.
 */
final class OutageWorkload implements Workload {
    private static final int DEFAULT_BNGS = 100;
    private static final LoadModel.Open DEFAULT_LOGINS = new LoadModel.Open(200, 1_024);

    /** Long enough for every segment to ask every BNG for its table. */
    private static final Duration OUTAGE =
            Duration.ofMillis(SyncCommand.OUTAGE_MILLIS).plusSeconds(5);

    private static final Duration TABLES_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * Room in each pool for the login that awaits its leader, and for the rounding of each phase's number of logins.
     */
    private static final int SPARE_SESSIONS = 8;

    /** The number of the next new session. */
    private final AtomicLong sessions = new AtomicLong();

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        LoadModel.Open load = plan.loadModel() instanceof LoadModel.Open open ? open : DEFAULT_LOGINS;
        Duration loginTime = plan.warmup().plus(plan.duration()).plus(TABLES_TIMEOUT);
        long capacity = plan.subscribers() + load.dueBy(loginTime.toNanos()) / plan.pools() + SPARE_SESSIONS;
        List<PoolLedger> ledgers = context.pools().create(plan.pools(), capacity, capacity);
        try (SyncingGateways bngs = new SyncingGateways(
                plan.bngs() == 0 ? DEFAULT_BNGS : plan.bngs(),
                context.fleet(),
                plan.timeout(),
                ledgers,
                context.report().verification())) {
            sessions.set((long) plan.subscribers() * plan.pools());
            context.prepare("start the sessions", sessions.get(), bngs::logIn);
            context.progress().step("await the first tables");
            if (!awaitTables(bngs, 0)) {
                throw new CommandException(ExitCode.FAILED, "The BNGs did not complete their first tables.");
            }
            Job logins = FunctionJob.of("login", ticket -> bngs.logIn(sessions.getAndIncrement(), ticket));
            if (!plan.warmup().isZero()) {
                context.run("warm-up", logins, load, new RunLimits(plan.warmup(), plan.count(), plan.drain()));
            }
            requireNoFailure(context.report(), "quiet", context.measure("quiet", logins, load, plan.limits()));
            measureReturn(context, bngs, logins, load);
        }
        context.nodeControl()
                .orElseThrow()
                .exitedNodes()
                .forEach(name -> context.report()
                        .verification()
                        .violation("Node " + name + " has exited, as it does if it runs out of memory or buffers"));
        context.largestMetric(MetricNames.PROCESS_RSS)
                .ifPresent(bytes -> context.report().add(new Figure("resident memory", bytes / (1 << 20), "MiB")));
    }

    private void measureReturn(WorkloadContext context, SyncingGateways bngs, Job logins, LoadModel load)
            throws InterruptedException {
        WorkloadPlan plan = context.plan();
        // A table's time comes from the cluster's clock, and no table is read in the middle of the outage.
        long duringOutageMillis = System.currentTimeMillis() + OUTAGE.toMillis() / 2;
        pauseAllNodes(context);
        long resumedNanos = System.nanoTime();
        // A login during the elections would measure those, so one login in each pool shows that they have ended.
        long first = sessions.getAndAdd(plan.pools());
        context.prepare("await the leaders", plan.pools(), (number, ticket) -> bngs.logIn(first + number, ticket));
        double leaderSeconds = secondsSince(resumedNanos);

        long retriesBefore = bngs.retries();
        bngs.callAll();
        CompletableFuture<Boolean> tables = CompletableFuture.supplyAsync(() -> awaitTables(bngs, duringOutageMillis));
        RunLimits limits = new RunLimits(TABLES_TIMEOUT, plan.count(), plan.drain());
        BenchReport report = context.report();
        LoadResult result = context.measure("beside tables", until(tables, logins), load, limits);
        requireNoFailure(report, "beside tables", result);
        if (!tables.join()) {
            report.verification()
                    .violation("The cluster still wants tables after " + TABLES_TIMEOUT.toMinutes() + " minutes; "
                            + bngs.tablesSince(duringOutageMillis) + " of " + bngs.size() + " BNGs have sent one");
        }
        report.add(new Figure("from the outage's end to a login in each pool", leaderSeconds, "s"));
        report.add(new Figure("from the outage's end to the last table", secondsSince(resumedNanos), "s"));
        report.add(new Figure("retries of logins and pages", (double) (bngs.retries() - retriesBefore), "attempts"));
    }

    private static void pauseAllNodes(WorkloadContext context) throws InterruptedException {
        context.progress().step("pause all nodes");
        NodeControl nodes = context.nodeControl().orElseThrow();
        try {
            nodes.pauseAll();
            TimeUnit.MILLISECONDS.sleep(OUTAGE.toMillis());
        } finally {
            nodes.resumeAll();
        }
    }

    /**
     * Returns true once every BNG has sent a table since that time and no further one is wanted, or false at the
     * timeout.
     */
    private static boolean awaitTables(SyncingGateways bngs, long sinceMillis) {
        long deadline = System.nanoTime() + TABLES_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            if (bngs.tablesSince(sinceMillis) == bngs.size() && bngs.areSettled()) {
                return true;
            }
        }
        return false;
    }

    private static Job until(CompletableFuture<?> end, Job job) {
        return new Job() {
            @Override
            public List<String> kinds() {
                return job.kinds();
            }

            @Override
            public void start(Ticket ticket) {
                job.start(ticket);
            }

            @Override
            public boolean isFinished() {
                return end.isDone();
            }
        };
    }

    private static void requireNoFailure(BenchReport report, String phase, LoadResult result) {
        if (result.failed() > 0) {
            report.verification().violation(phase + ": logins failed with " + result.failures());
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
