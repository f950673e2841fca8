package io.nexus.cli.bench.workload;

/** Measures alternating releases and allocations while about half of the subscribers hold an address. */
final class ChurnWorkload implements Workload {
    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        int holders = Math.max(1, context.plan().subscribers() / 2);
        int all = 2 * Math.max(holders, context.plan().loadModel().inFlight());
        CheckedCalls calls = context.createPools(all, all);
        context.populate(calls, holders, 0);
        TurnoverJob job = new TurnoverJob(calls);
        for (int i = 0; i < all / 2; i++) {
            for (int pool = 0; pool < calls.pools(); pool++) {
                job.add(pool, i);
                job.add(pool, all / 2 + i);
            }
        }
        context.warmUp(job);
        context.measure("churn", job);
    }
}
