package io.nexus.api.replication.records;

import io.nexus.api.common.concurrent.WaiterRegistry;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait until a write which they know of is in this copy, or a later one of the same record. Thread-safe.
 * Futures complete on the writer thread: what may block must follow on an executor.
 */
public final class AwaitedWrites implements RecordListener {
    private final Records records;
    private final WaiterRegistry<String, Write, Boolean> waiters = new WaiterRegistry<>(Integer.MAX_VALUE, false);

    public AwaitedWrites(Records records) {
        this.records = records;
        records.listen(this);
    }

    /**
     * Names a write of a record.
     *
     * @param hlc its stamp
     * @param node that wrote it
     */
    public record Write(String key, long hlc, UUID node) {
        private boolean isIn(@Nullable Revision revision) {
            return revision != null
                    && (revision.hlc() > hlc
                            || (revision.hlc() == hlc
                                    && revision.dot().origin().node().compareTo(node) >= 0));
        }
    }

    /** Completes with true once the write is here, with false when the time is over. Reads the disk on the calling thread. */
    public CompletableFuture<Boolean> await(Write write, long nanos) {
        if (isHere(write)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> here = waiters.register(write.key, write, nanos);
        if (isHere(write)) { // it may have come in between
            waiters.complete(write.key, awaited -> awaited.equals(write) ? Boolean.TRUE : null);
        }
        return here;
    }

    /**
     * Nothing is left of a record whose tombstone was dropped: a write that is older than this copy was in it. Clocks may be
     * apart as far as those of the records may.
     */
    private boolean isHere(Write write) {
        long staleness = records.freshness().stalenessMillis(); // before the read: what is read is at least of then
        long asOfMillis = records.now() - staleness - records.lives().offsetMaxMillis();
        Revision revision = records.store().get(write.key);
        return revision == null ? staleness >= 0 && Hlc.millis(write.hlc) < asOfMillis : write.isIn(revision);
    }

    @Override
    public void changed(RecordBatch batch) {
        if (waiters.isEmpty()) {
            return;
        }
        for (RecordBatch.Change change : batch.changes()) {
            waiters.complete(change.key(), write -> write.isIn(change.after()) ? Boolean.TRUE : null);
        }
    }
}
