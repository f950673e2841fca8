package io.nexus.crdt.records;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores a replica's revisions. Any thread may read, and one thread calls {@link #commit}. Calls may block on disk.
 * Failures are unchecked exceptions, after which the replica must stop.
 */
public interface RecordStore {
    /**
     * Orders keys by their UTF-8 bytes. {@link String#compareTo} gives a different order for supplementary characters.
     */
    Comparator<String> KEY_ORDER =
            Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    /** Returns the replica's state as of the last commit. */
    RecordState state();

    /** Returns the record's current revision, which may be a tombstone, or null if there is none. */
    @Nullable
    Revision get(String key);

    /**
     * Returns up to {@code max} revisions in key order.
     *
     * @param after the exclusive lower bound
     * @param before the exclusive upper bound, or null for none
     */
    List<Revision> range(String after, @Nullable String before, int max);

    /** Returns up to {@code max} tombstones with keys greater than {@code after}. */
    List<Revision> tombstones(String after, int max);

    /**
     * Applies the batch atomically.
     *
     * @param durable if true, this batch and all earlier ones survive a power failure once the call returns
     */
    void commit(RecordBatch batch, boolean durable);

    /** Returns a consistent snapshot of the current contents. */
    RecordSnapshot snapshot();
}
