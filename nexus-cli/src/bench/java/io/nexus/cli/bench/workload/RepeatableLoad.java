package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.command.bench.Workloads;

/** A prepared load that can run many times on the same connections and pools. */
public final class RepeatableLoad {
    private final WorkloadContext context;
    private final Job job;

    private RepeatableLoad(WorkloadContext context, Job job) {
        this.context = context;
        this.job = job;
    }

    /** Prepares and warms up the first phase of the workload {@code allocate} or {@code lookup}. */
    public static RepeatableLoad prepare(Workloads workload, WorkloadContext context) throws InterruptedException {
        Job job = switch (workload) {
            case ALLOCATE -> AllocateWorkload.prepare(context);
            case LOOKUP ->
                LookupWorkload.bySubscriber(
                        LookupWorkload.prepare(context), context.plan().subscribers());
            default -> throw new IllegalArgumentException("The workload " + workload + " cannot be repeated.");
        };
        context.warmUp(job);
        return new RepeatableLoad(context, job);
    }

    /** Runs the load once, and returns its throughput. The given number of runs share the plan's count. */
    public double perSecond(int runs) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        RunLimits limits = new RunLimits(plan.duration(), plan.count() / runs, plan.drain());
        return context.run("compare", job, plan.loadModel(), limits).perSecond();
    }
}
