package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Measures the four speed targets on one warm cluster. Each kind of call runs in a closed loop for its peak rate, and then
 * in open loops at fixed shares of its target rate.
 */
final class TargetsWorkload implements Workload {
    private static final int LEADER_PER_SECOND = 10_000;
    private static final int FORWARDED_PER_SECOND = 5_000;
    private static final int LOOKUPS_PER_SECOND = 50_000;
    private static final List<Integer> PERCENTS_OF_TARGET = List.of(100, 50, 25, 10, 3);

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        Fleet fleet = context.fleet();
        if (fleet.nodes().size() < 2 || plan.loadModel() instanceof LoadModel.Open) {
            throw new CommandException(ExitCode.USAGE, "The workload targets needs at least two nodes, and no --rate.");
        }
        long perPool = plan.subscribers() + allocationsMax(plan) / plan.pools() + 1;
        CheckedCalls calls = context.createPools(perPool, perPool);
        context.populate(calls, plan.subscribers(), 0);
        AtomicLong next = new AtomicLong((long) plan.subscribers() * plan.pools());
        Job hits = LookupWorkload.bySubscriber(calls, plan.subscribers());
        Job misses = LookupWorkload.unknownSubscriber(calls);
        // A new cluster still moves its leaders, so each use asks for them again.
        Supplier<Job> atLeader = () -> new NewSubscriberJob(calls.via(fleet.target("owner", context.pools())), next);
        Supplier<Job> forwarded = () -> new NewSubscriberJob(calls.via(fleet.nonLeaders(context.pools())), next);

        context.warmUp(List.of(atLeader.get(), hits, forwarded.get(), misses), plan.count());
        measure(context, "leader", atLeader.get(), LEADER_PER_SECOND);
        measure(context, "forwarded", forwarded.get(), FORWARDED_PER_SECOND);
        SyncWorkload.measure(context, calls, next, FORWARDED_PER_SECOND);
        measure(context, "found", hits, LOOKUPS_PER_SECOND);
        measure(context, "not found", misses, LOOKUPS_PER_SECOND);
    }

    /** Covers the warm-up and the peak of both routes, and the open loops, which add up to under four times the leader's rate. */
    private static long allocationsMax(WorkloadPlan plan) {
        return 4 * plan.count() + 4L * LEADER_PER_SECOND * (plan.duration().toSeconds() + 1);
    }

    private static void measure(WorkloadContext context, String phase, Job job, int targetPerSecond)
            throws InterruptedException {
        double peak = context.measure(phase, job).perSecond();
        for (int percent : PERCENTS_OF_TARGET) {
            int rate = targetPerSecond / 100 * percent;
            if (rate < peak) { // a higher rate would measure only the length of the phase
                context.measure(
                        phase,
                        job,
                        new LoadModel.Open(
                                rate, Math.max(4_096, context.plan().loadModel().inFlight())),
                        context.plan().limits());
            }
        }
    }
}
