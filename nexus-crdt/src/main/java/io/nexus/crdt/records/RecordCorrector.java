package io.nexus.crdt.records;

import io.nexus.crdt.CorruptBytes;
import org.jspecify.annotations.Nullable;

/**
 * Puts rows right that changed on this replica's disk, by one whose rows are what was written. Later writes stay. The
 * digest says what there should be, so it changes only with writes that are new here. One thread.
 */
final class RecordCorrector {
    private final RecordReplica replica;
    private final VersionVector source;

    /** @param source the writes that the other has */
    RecordCorrector(RecordReplica replica, VersionVector source) {
        this.replica = replica;
        this.source = source;
    }

    void apply(Revision correct, long nowMillis) {
        PendingBatch draft = replica.pendingBatch();
        Revision local = readOrNull(correct.key());
        if (local != null && isNewerThanSource(local)) {
            replica.merge(correct, nowMillis);
            return;
        }
        replica.clock().observe(correct.hlc());
        if (!draft.vector().covers(correct.dot())) {
            draft.replace(local, correct);
        } else if (local == null || !local.isSameAs(correct)) {
            draft.overwrite(local, correct);
        }
    }

    /** The other has nothing of that name. */
    void removeAbsent(Revision local) {
        if (!isNewerThanSource(local)) {
            replica.pendingBatch().overwrite(local, null);
        }
    }

    /** A write that the other does not have, and no dot that the disk made up. */
    private boolean isNewerThanSource(Revision local) {
        RecordState localState = replica.state();
        boolean isWritten =
                localState.vector().covers(local.dot()) || localState.ahead().covers(local.dot());
        return isWritten && !source.covers(local.dot());
    }

    /** Null also if what is there cannot be read. */
    private @Nullable Revision readOrNull(String key) {
        try {
            return replica.pendingBatch().get(key);
        } catch (CorruptBytes e) {
            return null;
        }
    }
}
