package io.nexus.statemachine.storage;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether a store has rows of {@link IndexRule#rareKind}, in any generation. Never less than there are: told of them before
 * they are written, and after they are gone. Thread-safe.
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

    /** See {@link NodeRows#rareMark}. Reads in the order in which they are counted, so that none comes and goes unseen. */
    long mark() {
        long seen = totalAdded.get();
        return present.get() > 0 ? -1 : seen;
    }
}
