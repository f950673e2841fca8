package io.nexus.crdt;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks a receiver's single running repair or full transfer, and detects stale events from earlier ones. */
final class Transfer {
    private final boolean checkId;
    private @Nullable Kind kind;
    private long id;
    private byte @Nullable [] lastKey;

    enum Kind {
        REPAIR,
        FETCH
    }

    Transfer(boolean checkId) {
        this.checkId = checkId;
    }

    long begin(Kind newKind) {
        id++;
        kind = newKind;
        lastKey = null;
        return id;
    }

    void end() {
        kind = null;
    }

    boolean active() {
        return kind != null;
    }

    long id() {
        return id;
    }

    boolean stale(long transferId, Kind expected) {
        return kind != expected || stale(transferId);
    }

    boolean stale(long transferId) {
        return kind == null || (checkId && transferId != id);
    }

    boolean ascending(List<RowChange> rows) {
        byte[] last = lastKey;
        for (RowChange row : rows) {
            if (last != null && Arrays.compareUnsigned(last, row.key()) >= 0) {
                return false;
            }
            last = row.key();
        }
        lastKey = last;
        return true;
    }
}
