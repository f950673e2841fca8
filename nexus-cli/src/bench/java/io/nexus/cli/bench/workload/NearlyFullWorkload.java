package io.nexus.cli.bench.workload;

import io.nexus.api.v1.Pool;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.verify.PoolLedger;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Measures the cost of an allocation as a pool fills up. At each utilization level, releases and allocations alternate
 * so that the level stays constant. The last phase measures rejections in the full pool. The subscribers belong to
 * eight BNGs, so runs with and without a block length send the same requests.
 */
final class NearlyFullWorkload implements Workload {
    private static final double[] UTILIZATION_LEVELS = {0.1, 0.5, 0.9, 0.99, 0.999};
    private static final int BNGS = 8;
    private static final int ADDRESSES_MIN = 1_000;
    /** Keeps the calls in flight from using up the last 0.1 % of the pool. */
    private static final int IN_FLIGHT_MAX = 16;
    /** The number of subscribers that start by releasing at each level. As many start by allocating. */
    private static final int TURNOVER_PAIRS = 1_000;

    private final Random random = new Random(1);

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        long addresses = Math.max(ADDRESSES_MIN, plan.subscribers());
        long newSubscribers = plan.count() + plan.warmupCount();
        context.progress().step("create a pool");
        PoolLedger ledger = context.pools()
                .create(
                        1,
                        addresses,
                        2 * addresses + (long) TURNOVER_PAIRS * UTILIZATION_LEVELS.length + newSubscribers)
                .get(0);
        CheckedCalls calls = new CheckedCalls(
                List.of(ledger),
                context.fleet().target(plan.target(), context.pools()),
                subscriber -> "bng-" + subscriber % (plan.bngs() == 0 ? BNGS : plan.bngs()));
        long size = context.pools().pool(ledger).getSize();
        LoadModel loadModel = limitInFlight(plan.loadModel());
        boolean needsWarmup = true;
        for (double level : UTILIZATION_LEVELS) {
            fill(context, calls, ledger, (int) (size * level));
            TurnoverJob turnover = turnover(calls, ledger);
            if (needsWarmup) {
                context.warmUp(turnover);
                needsWarmup = false;
            }
            context.measure(
                    String.format(Locale.ROOT, "%.1f %% full", level * 100), turnover, loadModel, plan.limits());
        }
        fill(context, calls, ledger, (int) size);
        int first = ledger.usedSubscribers();
        context.measure("full", rejectionJob(calls, ledger, first), loadModel, plan.limits());
        if (plan.blockLength() != 0) {
            Pool pool = context.pools().fetch(ledger);
            context.report()
                    .note("The full pool has " + pool.getBoundBlocks() + " bound blocks, and " + pool.getOutsideBlocks()
                            + " of " + pool.getAllocated() + " leases lie outside their BNG's blocks.");
        }
    }

    private static LoadModel limitInFlight(LoadModel requested) {
        int inFlight = Math.min(IN_FLIGHT_MAX, requested.inFlight());
        return requested instanceof LoadModel.Open open
                ? new LoadModel.Open(open.perSecond(), inFlight)
                : new LoadModel.Closed(inFlight);
    }

    private static void fill(WorkloadContext context, CheckedCalls calls, PoolLedger ledger, int target)
            throws InterruptedException {
        int missing = target - ledger.holderCount();
        if (missing > 0) {
            context.populate(calls, ledger.usedSubscribers(), ledger.usedSubscribers() + missing, 0);
        }
    }

    /** Builds a job from randomly chosen holders and the same number of subscribers without an address. */
    private TurnoverJob turnover(CheckedCalls calls, PoolLedger ledger) {
        TurnoverJob turnover = new TurnoverJob(calls);
        int all = ledger.usedSubscribers();
        int pairs = Math.min(TURNOVER_PAIRS, ledger.holderCount() / 2);
        for (int i = 0; i < pairs; i++) {
            turnover.addHolder(0, random.nextInt(all), all);
            turnover.add(0, all + i);
        }
        return turnover;
    }

    private static Job rejectionJob(CheckedCalls calls, PoolLedger ledger, int first) {
        return FunctionJob.of(
                "refused",
                ticket ->
                        calls.allocate(0, first + (int) ticket.number(), 0, new ExpectedRejection(ticket, ledger), 0));
    }

    /** Inverts a ticket for the full pool, where {@code POOL_EXHAUSTED} is the only correct outcome. */
    private record ExpectedRejection(Job.Ticket ticket, PoolLedger ledger) implements Job.Ticket {
        @Override
        public long number() {
            return ticket.number();
        }

        @Override
        public int slot() {
            return ticket.slot();
        }

        @Override
        public void succeeded(int kind) {
            ledger.violation("An address was allocated in the full pool " + ledger.pool());
            ticket.failed(kind, "GIVEN_IN_A_FULL_POOL");
        }

        @Override
        public void failed(int kind, String reason) {
            if (reason.equals("POOL_EXHAUSTED")) {
                ticket.succeeded(kind);
            } else {
                ticket.failed(kind, reason);
            }
        }
    }
}
