package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.Steps;
import java.util.concurrent.ThreadLocalRandom;

/** Measures renewals of randomly chosen leases. */
final class RenewWorkload implements Workload {
    private static final long TTL_SECONDS = 86_400;

    @Override
    public void run(Session session) throws InterruptedException {
        int subscribers = session.plan().subscribers();
        CheckedCalls calls = session.createPools(subscribers, subscribers);
        session.populate(calls, subscribers, TTL_SECONDS);
        Job job = Steps.of("renew", ticket -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            // The TTL grows with each call, because a renewal that does not extend the lease writes nothing.
            long ttl = TTL_SECONDS + 1 + ticket.number() % TTL_SECONDS;
            calls.renew(random.nextInt(calls.pools()), random.nextInt(subscribers), ttl, ticket, 0);
        });
        session.warmUp(job);
        session.measure("renew", job);
    }
}
