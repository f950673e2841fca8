package io.nexus.server.service.events;

import io.nexus.server.service.access.Scope;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Hands refusals from the threads that serve requests to the {@link RefusalTable}. A successful request never touches it.
 * A full queue discards the refusal. Its second half is a reserve of which each sender gets a small share, so that one
 * sender's flood leaves room for the others. Thread-safe; never blocks.
 */
public final class RefusalQueue {
    static final int CAPACITY = 8_192;
    private static final int RESERVE_PER_SENDER = 64;

    private final Queue<Supplier<RefusedRequest>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final Map<Object, Integer> reserveUsed = new ConcurrentHashMap<>();

    /** Adds a refusal whose sender is its caller's scope. */
    public void add(RefusedRequest refusal) {
        add(Objects.requireNonNullElse(refusal.caller(), Scope.ALL).limits(), () -> refusal);
    }

    /**
     * Adds a refusal. The supplier runs later on another thread, so it can take over the cost of decoding a packet.
     *
     * @param sender equal for all requests of one authenticated sender
     */
    public void add(Object sender, Supplier<RefusedRequest> refusal) {
        int position = size.incrementAndGet();
        if (position <= CAPACITY / 2
                || (position <= CAPACITY && reserveUsed.merge(sender, 1, Integer::sum) <= RESERVE_PER_SENDER)) {
            queue.add(refusal);
        } else {
            size.decrementAndGet();
        }
    }

    /** Removes at most {@link #CAPACITY} refusals, so it returns even while more arrive. */
    void drain(Consumer<RefusedRequest> consumer) {
        reserveUsed.clear();
        for (int i = 0; i < CAPACITY; i++) {
            Supplier<RefusedRequest> next = queue.poll();
            if (next == null) {
                return;
            }
            size.decrementAndGet();
            consumer.accept(next.get());
        }
    }
}
