package io.nexus.statemachine.storage;

/** The read view of all segments in a node's store, used by lookups. Thread-safe. */
public interface NodeRows {
    RowReader segment(int segment);

    /** Visits the rows of all segments that are indexed under this subscriber hash. */
    void holdings(long subscriberHash, HoldingVisitor visitor);

    /**
     * Like {@link #holdings}, but of a crowded subscriber it may visit only the rows with one of these
     * {@link IndexRule#lineKeys}, and of several rows in one pool with the same key only one.
     *
     * @return false if it has left rows out
     */
    default boolean holdings(long subscriberHash, long[] lineKeys, HoldingVisitor visitor) {
        holdings(subscriberHash, visitor);
        return true;
    }

    /**
     * Returns a negative value while any segment may have a row of {@link IndexRule#rareKind}, otherwise a version
     * number. If the number is the same before and after other reads, no such row existed in between. Does no I/O.
     */
    long rareMark();

    @FunctionalInterface
    interface HoldingVisitor {
        void row(int segment, byte[] key, byte[] value);
    }
}
