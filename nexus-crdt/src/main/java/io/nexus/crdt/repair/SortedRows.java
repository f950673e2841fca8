package io.nexus.crdt.repair;

import org.jspecify.annotations.Nullable;

/** A snapshot of one replica's rows. Calls may block on disk. The rows must not change during a repair. */
public interface SortedRows {
    /** Visits the rows of the range in unsigned key order. The visitor may keep the arrays. */
    void scan(KeyRange range, Visitor visitor);

    byte @Nullable [] get(byte[] key);

    @FunctionalInterface
    interface Visitor {
        void row(byte[] key, byte[] value);
    }
}
