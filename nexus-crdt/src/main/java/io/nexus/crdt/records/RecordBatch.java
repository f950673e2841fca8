package io.nexus.crdt.records;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The changes of one atomic commit, with at most one change per record. */
public record RecordBatch(List<Change> changes, List<Conflict> conflicts, RecordState after) {
    public RecordBatch {
        changes = List.copyOf(changes);
        conflicts = List.copyOf(conflicts);
    }

    /**
     * The change to one record.
     *
     * @param before the previous revision, or null if none was stored
     * @param after the new revision, or null to remove the stored one
     */
    public record Change(
            @Nullable Revision before, @Nullable Revision after) {
        public String key() {
            Revision any = after == null ? before : after;
            if (any == null) {
                throw new IllegalStateException("record change has neither an old nor a new revision");
            }
            return any.key();
        }
    }
}
