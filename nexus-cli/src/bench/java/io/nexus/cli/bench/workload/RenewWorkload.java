package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import java.util.concurrent.ThreadLocalRandom;

/** Measures renewals of randomly chosen leases. */
final class RenewWorkload implements Workload {
    private static final long TTL_SECONDS = 86_400;

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        int subscribers = context.plan().subscribers();
        CheckedCalls calls = context.createPools(subscribers, subscribers);
        context.populate(calls, subscribers, TTL_SECONDS);
        Job job = FunctionJob.of("renew", ticket -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            // The TTL grows with each call, because a renewal that does not extend the lease writes nothing.
            long ttl = TTL_SECONDS + 1 + ticket.number() % TTL_SECONDS;
            calls.renew(random.nextInt(calls.pools()), random.nextInt(subscribers), ttl, ticket, 0);
        });
        context.warmUp(job);
        context.measure("renew", job);
    }
}
