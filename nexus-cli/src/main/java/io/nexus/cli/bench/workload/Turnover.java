package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.NotedTicket;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Cycles through a queue of subscribers: one that holds an address releases it, and one that holds none allocates. A
 * subscriber whose call failed leaves the queue, because that call may still take effect.
 */
final class Turnover implements Job {
    private record Member(int pool, int subscriber) {}

    private final CheckedCalls calls;
    private final Set<Member> holders = new HashSet<>();
    private final Queue<Member> waiting = new ConcurrentLinkedQueue<>();

    Turnover(CheckedCalls calls) {
        this.calls = calls;
    }

    /** Appends a subscriber to the queue. */
    void add(int pool, int subscriber) {
        waiting.add(new Member(pool, subscriber));
    }

    /** Appends the first holder at or after {@code from}, wrapping around, that this method has not added before. */
    void addHolder(int pool, int from, int subscribers) {
        for (int i = 0; i < subscribers; i++) {
            int subscriber = (from + i) % subscribers;
            if (calls.book(pool).holds(subscriber) && holders.add(new Member(pool, subscriber))) {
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
        Member member = waiting.poll();
        if (member == null) {
            ticket.failed(0, "NO_SUBSCRIBER_LEFT");
            return;
        }
        NotedTicket noted = new NotedTicket(ticket, succeeded -> {
            if (succeeded) {
                waiting.add(member);
            }
        });
        if (calls.book(member.pool()).holds(member.subscriber())) {
            calls.release(member.pool(), member.subscriber(), noted, 1);
        } else {
            calls.allocate(member.pool(), member.subscriber(), 0, noted, 0);
        }
    }
}
