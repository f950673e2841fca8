package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Bounds;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.Steps;
import io.nexus.cli.bench.report.BenchReport;

/**
 * Measures a reconnect storm: after a BNG restart, all its subscribers request the addresses that they already hold.
 */
final class StormWorkload implements Workload {
    @Override
    public void run(Session session) throws InterruptedException {
        Plan plan = session.plan();
        int subscribers = plan.subscribers();
        CheckedCalls calls = session.createPools(subscribers, subscribers);
        session.populate(calls, subscribers, 0);
        long all = (long) subscribers * calls.pools();
        Job job = Steps.of("allocate again", ticket -> {
            int pool = (int) (ticket.number() % calls.pools());
            int subscriber = (int) (ticket.number() / calls.pools());
            calls.allocate(pool, subscriber, 0, ticket, 0, answer -> {
                if (answer.getCreated()) {
                    calls.book(pool)
                            .violation(calls.book(pool).name(subscriber)
                                    + " already held an address, but got a new allocation");
                }
            });
        });
        LoadResult result = session.measure("storm", job, plan.pace(), new Bounds(plan.duration(), all, plan.drain()));
        if (result.succeeded() == all) {
            session.report().add(new BenchReport.Figure("all subscribers back after", result.seconds(), "s"));
        } else {
            session.report().note(String.format("Only %,d of %,d subscribers reconnected.", result.succeeded(), all));
        }
    }
}
