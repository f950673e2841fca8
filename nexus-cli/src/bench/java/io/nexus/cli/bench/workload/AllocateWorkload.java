package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;

/** Measures allocations for unique subscribers in new pools. */
final class AllocateWorkload implements Workload {
    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        Job job = prepare(context);
        context.warmUp(job);
        context.measure("allocate", job);
    }

    static Job prepare(WorkloadContext context) {
        WorkloadPlan plan = context.plan();
        long callsPerPool = (plan.count() + plan.warmupCount()) / plan.pools() + 1;
        return new NewSubscriberJob(context.createPools(callsPerPool, callsPerPool), 0);
    }
}
