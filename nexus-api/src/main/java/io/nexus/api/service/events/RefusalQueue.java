package io.nexus.api.service.events;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Hands refusals from the threads that serve requests to the {@link RefusalTable}. A successful request never touches it.
 * Thread-safe and lock-free; a full queue discards the refusal.
 */
public final class RefusalQueue {
    static final int CAPACITY = 4_096;

    private final Queue<Supplier<RefusedRequest>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();

    /** Adds a refusal. The supplier runs later on another thread, so it can take over the cost of decoding a packet. */
    public void add(Supplier<RefusedRequest> refusal) {
        if (size.incrementAndGet() <= CAPACITY) {
            queue.add(refusal);
        } else {
            size.decrementAndGet();
        }
    }

    /** Removes at most {@link #CAPACITY} refusals, so it returns even while more arrive. */
    void drain(Consumer<RefusedRequest> consumer) {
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
