package io.nexus.cli.bench.workload;

/** Measures allocations for unique subscribers in new pools. */
final class AllocateWorkload implements Workload {
    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        long callsPerPool = (plan.count() + plan.warmupCount()) / plan.pools() + 1;
        NewSubscriberJob job = new NewSubscriberJob(context.createPools(callsPerPool, callsPerPool), 0);
        context.warmUp(job);
        context.measure("allocate", job);
    }
}
