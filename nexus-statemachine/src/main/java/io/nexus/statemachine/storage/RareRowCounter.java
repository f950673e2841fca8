package io.nexus.statemachine.storage;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts rows of {@link IndexRule#rareKind} in all generations. It never undercounts, because rows are added before
 * they are written and removed after they are deleted. Thread-safe.
 */
final class RareRowCounter {
    private final AtomicLong totalAdded = new AtomicLong();
    private final AtomicLong present = new AtomicLong();

    void add(int rows) {
        if (rows > 0) {
            totalAdded.addAndGet(rows);
            present.addAndGet(rows);
        }
    }

    void remove(int rows) {
        if (rows > 0) {
            present.addAndGet(-rows);
        }
    }

    /** See {@link NodeRows#rareMark}. Reads the counters in update order, so that no short-lived row is missed. */
    long mark() {
        long seen = totalAdded.get();
        return present.get() > 0 ? -1 : seen;
    }
}
