package io.nexus.cluster.replication.repair;

import io.nexus.crdt.repair.KeyRange;
import io.nexus.crdt.repair.SortedRows;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Gives a repair rate-limited access to the rows of a store snapshot. Used by the repair's thread only. */
public record SnapshotRows(StoreSnapshot snapshot, IntConsumer rateLimiter) implements SortedRows {
    /** The read rate of a repair on either side. Repairs share the disk with client requests. */
    public static final long BYTES_PER_SECOND = 64L << 20;

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        snapshot.scanRange(range.from(), range.to(), (key, value) -> {
            rateLimiter.accept(key.length + value.length);
            visitor.row(key.clone(), value);
        });
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return snapshot.get(key);
    }
}
