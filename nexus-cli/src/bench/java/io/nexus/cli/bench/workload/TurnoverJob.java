package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.ObservedTicket;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Cycles through a queue of subscribers: one that holds an address releases it, and one that holds none allocates. A
 * subscriber whose call failed leaves the queue, because that call may still take effect.
 */
final class TurnoverJob implements Job {
    private record Subscriber(int pool, int subscriber) {}

    private final CheckedCalls calls;
    private final Set<Subscriber> holders = new HashSet<>();
    private final Queue<Subscriber> waiting = new ConcurrentLinkedQueue<>();

    TurnoverJob(CheckedCalls calls) {
        this.calls = calls;
    }

    /** Appends a subscriber to the queue. */
    void add(int pool, int subscriber) {
        waiting.add(new Subscriber(pool, subscriber));
    }

    /** Appends the first holder at or after {@code from}, wrapping around, that this method has not added before. */
    void addHolder(int pool, int from, int subscribers) {
        for (int i = 0; i < subscribers; i++) {
            int subscriber = (from + i) % subscribers;
            if (calls.ledger(pool).holds(subscriber) && holders.add(new Subscriber(pool, subscriber))) {
                add(pool, subscriber);
                return;
            }
        }
    }

    @Override
    public List<String> kinds() {
        return List.of("allocate", "release");
    }

    @Override
    public void start(Ticket ticket) {
        Subscriber entry = waiting.poll();
        if (entry == null) {
            ticket.failed(0, "NO_SUBSCRIBER_LEFT");
            return;
        }
        ObservedTicket observed = new ObservedTicket(ticket, succeeded -> {
            if (succeeded) {
                waiting.add(entry);
            }
        });
        if (calls.ledger(entry.pool()).holds(entry.subscriber())) {
            calls.release(entry.pool(), entry.subscriber(), observed, 1);
        } else {
            calls.allocate(entry.pool(), entry.subscriber(), 0, observed, 0);
        }
    }
}
