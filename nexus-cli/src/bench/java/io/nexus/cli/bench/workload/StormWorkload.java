package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.bench.report.BenchReport;

/**
 * Measures a reconnect storm: after a BNG restart, all its subscribers request the addresses that they already hold.
 */
final class StormWorkload implements Workload {
    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        int subscribers = plan.subscribers();
        CheckedCalls calls = context.createPools(subscribers, subscribers);
        context.populate(calls, subscribers, 0);
        long all = (long) subscribers * calls.pools();
        Job job = FunctionJob.of("allocate again", ticket -> {
            int pool = (int) (ticket.number() % calls.pools());
            int subscriber = (int) (ticket.number() / calls.pools());
            calls.allocate(pool, subscriber, 0, ticket, 0, response -> {
                if (response.getCreated()) {
                    calls.ledger(pool)
                            .violation(calls.ledger(pool).subscriberId(subscriber)
                                    + " already held an address, but got a new allocation");
                }
            });
        });
        LoadResult result =
                context.measure("storm", job, plan.loadModel(), new RunLimits(plan.duration(), all, plan.drain()));
        if (result.succeeded() == all) {
            context.report().add(new BenchReport.Figure("all subscribers back after", result.seconds(), "s"));
        } else {
            context.report().note(String.format("Only %,d of %,d subscribers reconnected.", result.succeeded(), all));
        }
    }
}
