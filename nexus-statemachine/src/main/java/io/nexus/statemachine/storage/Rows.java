package io.nexus.statemachine.storage;

/**
 * The rows of one segment, read side. Keys here are without the segment and generation prefix. May block on disk.
 * Arrays handed out belong to the caller.
 */
public interface Rows extends RowReader {
    /** All rows whose key starts with the prefix, in unsigned key order. */
    void scan(byte[] prefix, RowVisitor visitor);

    /**
     * Visits the rows with the prefix in unsigned key order until the visitor returns false.
     *
     * @param from the inclusive lower bound, which need not exist
     */
    void scan(byte[] prefix, byte[] from, RowTaker visitor);

    /** All rows of this segment that are found by a subscriber with this hash (see {@link IndexRule}), in key order. */
    void holdings(long subscriberHash, RowVisitor visitor);

    /** Opens a reader that shares setup costs across many subscriber lookups between two writes. */
    default Holders holders() {
        return this::holdings;
    }

    /** Finds rows by subscriber, as they were at the first lookup. One thread; to be closed before the next write. */
    @FunctionalInterface
    interface Holders extends AutoCloseable {
        /** Like {@link Rows#holdings}. */
        void holdings(long subscriberHash, RowVisitor visitor);

        @Override
        default void close() {}
    }

    /** Receives rows. It must not keep or modify the arrays. */
    @FunctionalInterface
    interface RowVisitor {
        void row(byte[] key, byte[] value);
    }

    /** Receives rows and can stop the scan. It must not keep or modify the arrays. */
    @FunctionalInterface
    interface RowTaker {
        /** Returns false to stop the scan. */
        boolean take(byte[] key, byte[] value);
    }
}
