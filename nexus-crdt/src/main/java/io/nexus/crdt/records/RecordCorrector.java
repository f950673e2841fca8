package io.nexus.crdt.records;

import io.nexus.crdt.CorruptBytesException;
import org.jspecify.annotations.Nullable;

/**
 * Repairs records corrupted on disk from an intact replica, keeping newer writes. The stored digest already describes
 * the correct contents, so only writes new to this replica change it. Not thread-safe.
 */
final class RecordCorrector {
    private final RecordReplica replica;
    private final VersionVector source;

    /**
     * @param source the intact replica's version vector
     */
    RecordCorrector(RecordReplica replica, VersionVector source) {
        this.replica = replica;
        this.source = source;
    }

    void apply(Revision correct, long nowMillis) {
        PendingBatch batch = replica.pendingBatch();
        Revision local = readOrNull(correct.key());
        if (local != null && isNewerThanSource(local)) {
            replica.merge(correct, source, nowMillis);
            return;
        }
        replica.clock().observe(correct.hlc());
        if (!batch.vector().covers(correct.dot())) {
            batch.replace(local, correct);
        } else if (local == null || !local.isSameAs(correct)) {
            batch.overwrite(local, correct);
        }
    }

    /** Handles a local record that the source does not have. */
    void removeAbsent(Revision local) {
        if (!isNewerThanSource(local)) {
            replica.pendingBatch().overwrite(local, null);
        }
    }

    /** Returns true for a genuine write that the source lacks, as opposed to a corrupted dot. */
    private boolean isNewerThanSource(Revision local) {
        RecordState localState = replica.state();
        boolean isWritten =
                localState.vector().covers(local.dot()) || localState.ahead().covers(local.dot());
        return isWritten && !source.covers(local.dot());
    }

    /** Returns null if the record is absent or cannot be decoded. */
    private @Nullable Revision readOrNull(String key) {
        try {
            return replica.pendingBatch().get(key);
        } catch (CorruptBytesException e) {
            return null;
        }
    }
}
