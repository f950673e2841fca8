package io.nexus.cluster.replication.records;

import io.nexus.cluster.common.concurrent.WaiterRegistry;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a caller wait until the local replica contains a given write, or a later write of the same record. Thread-safe.
 * Futures complete on the writer thread, so a dependent stage that may block needs an executor.
 */
public final class AwaitedWrites implements RecordListener {
    private final Records records;
    private final WaiterRegistry<String, Write, Boolean> waiters = new WaiterRegistry<>(Integer.MAX_VALUE, false);

    public AwaitedWrites(Records records) {
        this.records = records;
        records.listen(this);
    }

    /**
     * Identifies one write of a record.
     *
     * @param hlc the write's hybrid logical clock timestamp
     * @param node the node that made the write
     * @param mayBeProvisional whether the write may have been applied seconds after its timestamp; see {@link ProvisionalWrites}
     */
    public record Write(String key, long hlc, UUID node, boolean mayBeProvisional) {
        private boolean isReflectedBy(@Nullable Revision revision) {
            return revision != null
                    && (revision.hlc() > hlc
                            || (revision.hlc() == hlc
                                    && revision.dot().origin().node().compareTo(node) >= 0));
        }
    }

    /**
     * Returns a future that completes with true once the write has arrived, or with false after the timeout. Reads the
     * disk on the calling thread.
     */
    public CompletableFuture<Boolean> await(Write write, long timeoutNanos) {
        if (hasArrived(write)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> arrived = waiters.register(write.key, write, timeoutNanos);
        if (hasArrived(write)) { // The write may have arrived before the registration.
            waiters.complete(write.key, awaited -> awaited.equals(write) ? Boolean.TRUE : null);
        }
        return arrived;
    }

    /**
     * Returns true if the local replica reflects the write. A deleted record leaves no trace once its tombstone is
     * dropped. So if the record is absent, the write counts as applied when it is older than the replica's staleness
     * plus the maximum clock offset and, if it may be provisional, the maximum backdating.
     */
    private boolean hasArrived(Write write) {
        long staleness =
                records.freshness().stalenessMillis(); // Read first, so that it bounds the age of the revision.
        long asOfMillis = records.now()
                - staleness
                - records.incarnation().offsetMaxMillis()
                - (write.mayBeProvisional ? ProvisionalWrites.MAX_BACKDATING_MILLIS : 0);
        Revision revision = records.store().get(write.key);
        return revision == null ? staleness >= 0 && Hlc.millis(write.hlc) < asOfMillis : write.isReflectedBy(revision);
    }

    @Override
    public void changed(RecordBatch batch) {
        if (waiters.isEmpty()) {
            return;
        }
        for (RecordBatch.Change change : batch.changes()) {
            waiters.complete(change.key(), write -> write.isReflectedBy(change.after()) ? Boolean.TRUE : null);
        }
    }
}
