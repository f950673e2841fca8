package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Allocates for a new subscriber with each call, round robin over the pools. */
final class NewSubscriberJob implements Job {
    private final CheckedCalls calls;

    private final AtomicLong next;

    /**
     * @param first the first subscriber number to use in each pool; the ledgers need room for all runs of this job
     */
    NewSubscriberJob(CheckedCalls calls, int first) {
        this(calls, new AtomicLong((long) first * calls.pools()));
    }

    /** @param next numbers the subscribers of all pools; several jobs may share it */
    NewSubscriberJob(CheckedCalls calls, AtomicLong next) {
        this.calls = calls;
        this.next = next;
    }

    @Override
    public List<String> kinds() {
        return List.of("allocate");
    }

    @Override
    public void start(Ticket ticket) {
        start(ticket, 0);
    }

    void start(Ticket ticket, int kind) {
        long number = next.getAndIncrement();
        calls.allocate((int) (number % calls.pools()), (int) (number / calls.pools()), 0, ticket, kind);
    }
}
