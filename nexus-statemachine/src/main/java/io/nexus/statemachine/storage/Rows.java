package io.nexus.statemachine.storage;

/**
 * The read interface to one segment's rows. Keys exclude the segment and generation prefix. Calls may block on disk,
 * and returned arrays belong to the caller.
 */
public interface Rows extends RowReader {
    /** Visits all rows whose key starts with the prefix, in unsigned key order. */
    void scan(byte[] prefix, RowVisitor visitor);

    /**
     * Visits the rows with the prefix in unsigned key order until the visitor returns false.
     *
     * @param from the inclusive lower bound, which need not exist
     */
    void scan(byte[] prefix, byte[] from, RowTaker visitor);

    /** Visits this segment's rows that are indexed under the subscriber hash (see {@link IndexRule}), in key order. */
    void holdings(long subscriberHash, RowVisitor visitor);

    /** Opens a reader that shares setup costs across many subscriber lookups between two writes. */
    default Holders holders() {
        return this::holdings;
    }

    /**
     * Looks up rows by subscriber, as of the first lookup. It is not thread-safe and must be closed before the next
     * write.
     */
    @FunctionalInterface
    interface Holders extends AutoCloseable {
        /** Visits a subscriber's rows as {@link Rows#holdings} does. */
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
