package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Measures everyday traffic: 92 % lookups that hit, 3 % lookups that miss and 5 % new allocations. */
final class MixedWorkload implements Workload {
    private static final List<String> KINDS = List.of("by subscriber", "by address", "miss", "allocate");

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        int subscribers = plan.subscribers();
        long newSubscribers = (plan.count() + plan.warmupCount()) / plan.pools() + 1;
        CheckedCalls calls = context.createPools(subscribers + newSubscribers / 5, subscribers + newSubscribers);
        context.populate(calls, subscribers, 0);
        NewSubscriberJob allocate = new NewSubscriberJob(calls, subscribers);
        Job job = new FunctionJob(KINDS, ticket -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            int roll = random.nextInt(100);
            int pool = random.nextInt(calls.pools());
            if (roll < 60) {
                calls.lookup(pool, random.nextInt(subscribers), ticket, 0);
            } else if (roll < 92) {
                calls.lookupAddress(pool, random.nextInt(subscribers), ticket, 1);
            } else if (roll < 95) {
                calls.lookupUnknownSubscriber(pool, ticket, 2);
            } else {
                allocate.start(ticket, 3);
            }
        });
        context.warmUp(job);
        context.measure("mixed", job);
    }
}
