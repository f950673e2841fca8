package io.nexus.cli.bench.workload;

import io.nexus.api.v1.Pool;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.common.Plurals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets many leases expire within one minute while new subscribers allocate in another pool of the same segment. It
 * reports the allocation latency before and during that minute, and the delay from the last expiry until the pool is
 * empty.
 */
final class ExpiryWorkload implements Workload {
    private static final int EXPIRY_WINDOW_SECONDS = 60;
    /**
     * Pessimistic allocation rates, cold and warm. They leave time to create all leases before the first one expires.
     */
    private static final int COLD_LEASES_PER_SECOND = 400;

    private static final int WARM_LEASES_PER_SECOND = 4_000;
    private static final int COLD_SECONDS = 60;

    private static final int LEAD_SECONDS = 15;
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        int leases = plan.subscribers();
        double rate = plan.loadModel() instanceof LoadModel.Open open ? open.perSecond() : 200;
        LoadModel loadModel =
                new LoadModel.Open(rate, Math.max(1_024, plan.loadModel().inFlight()));
        int secondsToFirstExpiry = LEAD_SECONDS
                + Math.min(leases / COLD_LEASES_PER_SECOND, COLD_SECONDS + leases / WARM_LEASES_PER_SECOND);
        long newSubscribers =
                (long) (rate * (secondsToFirstExpiry + EXPIRY_WINDOW_SECONDS + LEAD_SECONDS)) + plan.warmupCount();

        context.progress().step("create two pools in one segment");
        PoolLedger leased = context.pools().create(1, leases, leases).get(0);
        PoolLedger other = context.pools().createInSameSegment(leased, newSubscribers);
        Fleet.Target target = context.fleet().target(plan.target(), context.pools());
        CheckedCalls leaseCalls = new CheckedCalls(List.of(leased), target);
        NewSubscriberJob allocate =
                new NewSubscriberJob(new CheckedCalls(List.of(other), (pool, number) -> target.of(1, number)), 0);
        context.warmUp(allocate);

        long firstExpirySeconds = System.currentTimeMillis() / 1_000 + secondsToFirstExpiry;
        context.prepare(
                "allocate " + leases + " leases",
                leases,
                (number, ticket) -> leaseCalls.allocate(
                        0, (int) number, ttl(firstExpirySeconds + number % EXPIRY_WINDOW_SECONDS), ticket, 0));
        long quietMillis = firstExpirySeconds * 1_000 - System.currentTimeMillis() - 1_000;
        if (quietMillis < 2_000) {
            context.report().note("Leases began to expire before all were allocated. Use fewer --subscribers.");
        } else {
            context.measure("before", allocate, loadModel, limits(plan, Duration.ofMillis(quietMillis)));
        }
        long expiryMillis = (firstExpirySeconds + EXPIRY_WINDOW_SECONDS) * 1_000 - System.currentTimeMillis();
        context.measure(
                "while leases end",
                allocate,
                loadModel,
                limits(plan, Duration.ofMillis(Math.max(2_000, expiryMillis))));
        awaitAllExpired(context, leased, (firstExpirySeconds + EXPIRY_WINDOW_SECONDS - 1) * 1_000);
    }

    private static RunLimits limits(WorkloadPlan plan, Duration time) {
        return new RunLimits(time, plan.count(), plan.drain());
    }

    private static long ttl(long expirySeconds) {
        return Math.max(1, expirySeconds - System.currentTimeMillis() / 1_000);
    }

    private static void awaitAllExpired(WorkloadContext context, PoolLedger leased, long lastExpiryMillis) {
        context.progress().step("wait until all leases have expired");
        long deadline = System.nanoTime() + EXPIRY_TIMEOUT.toNanos();
        Pool pool = context.pools().fetch(leased);
        while (pool.getAllocated() > 0 && System.nanoTime() < deadline) {
            LockSupport.parkNanos(POLL_NANOS);
            pool = context.pools().fetch(leased);
        }
        if (pool.getAllocated() > 0) {
            context.report()
                    .note(Plurals.count(pool.getAllocated(), "lease was", "leases were") + " still allocated "
                            + EXPIRY_TIMEOUT.toSeconds() + " s after the last one expired.");
            return;
        }
        double delaySeconds = (System.currentTimeMillis() - lastExpiryMillis) / 1e3;
        context.report()
                .add(new BenchReport.Figure(
                        "all free after the end of the last lease", Math.max(0, delaySeconds), "s"));
    }
}
