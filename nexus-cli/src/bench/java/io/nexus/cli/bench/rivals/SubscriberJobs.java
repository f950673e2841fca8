package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.ObservedTicket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Builds the jobs that every rival runs: allocations for new subscribers and lookups of existing ones. Thread-safe. */
final class SubscriberJobs {
    private final int subscribersMax;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger allocated = new AtomicInteger();

    /**
     * @param subscribersMax the maximum number of subscribers
     */
    SubscriberJobs(int subscribersMax) {
        this.subscribersMax = subscribersMax;
    }

    /** Starts the call for one subscriber without blocking. */
    interface Call {
        void start(int subscriber, Job.Ticket ticket);
    }

    /** Returns a subscriber id of the same length as those that the Nexus workloads use. */
    static String name(int subscriber) {
        return "bench-0a1b2c3d-0-s" + subscriber;
    }

    Job allocate(Call call) {
        return FunctionJob.of("allocate", ticket -> {
            int subscriber = next.getAndIncrement();
            if (subscriber >= subscribersMax) {
                ticket.failed(0, "NO_ADDRESS_LEFT");
            } else {
                call.start(subscriber, new ObservedTicket(ticket, succeeded -> allocated.addAndGet(succeeded ? 1 : 0)));
            }
        });
    }

    /** Looks up subscribers from the older half only, because the latest allocations may not have completed. */
    Job lookup(Call call) {
        return FunctionJob.of(
                "lookup",
                ticket -> call.start(ThreadLocalRandom.current().nextInt(Math.max(1, allocated.get() / 2)), ticket));
    }
}
