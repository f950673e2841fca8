package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up and records command ids, so that a handler can recognise a duplicate. Ids of earlier batches are in RECENT
 * rows, which are read only when an id recurs; ids of the current batch are in memory. An instance lives for one batch.
 */
public final class CommandDeduplicator {
    private final Rows rows;
    private final RecentCommands recent;

    private final List<RecentRow.Entry> added = new ArrayList<>();
    private final Map<Long, RecentRow.Entry> addedById = new HashMap<>(); // never iterated
    private final Map<Long, Map<Long, RecentRow.Entry>> rowsRead = new HashMap<>(); // by seq, then id; never iterated

    public CommandDeduplicator(Rows rows, RecentCommands recent) {
        this.rows = rows;
        this.recent = recent;
    }

    /** Returns the entry for a command id, or null if the id is new or has been evicted. */
    public RecentRow.@Nullable Entry find(long commandId) {
        RecentRow.Entry ownBatch = addedById.get(commandId);
        if (ownBatch != null) {
            return ownBatch;
        }
        long seq = recent.seqOf(commandId);
        if (seq == 0) {
            return null;
        }
        // Commands are retried in whole batches, so one row usually serves many lookups.
        RecentRow.Entry entry = rowsRead.computeIfAbsent(seq, this::read).get(commandId);
        return Invariant.present(entry, "the RECENT row of seq %d lacks command %x", seq, commandId);
    }

    private Map<Long, RecentRow.Entry> read(long seq) {
        Map<Long, RecentRow.Entry> byId = new HashMap<>();
        for (RecentRow.Entry entry : RecentRow.decode(stored(seq)).entries()) {
            for (long id : entry.commandIds()) {
                byId.put(id, entry);
            }
        }
        return byId;
    }

    public void remember(RecentRow.Entry entry) {
        added.add(entry);
        for (long id : entry.commandIds()) {
            addedById.put(id, entry);
        }
    }

    /**
     * Records an allocation that ends without a release by its holder, so that a duplicate of the command that created
     * it still gets the first outcome. An allocation older than the deduplication window is not recorded.
     */
    public void rememberEnd(UnitState unitState, long clockMillis) {
        if (clockMillis - unitState.row().allocatedAtMillis() < RecentCommands.RETENTION_MILLIS) {
            remember(new RecentRow.Expired(unitState.ended()));
        }
    }

    public boolean hasNewEntries() {
        return !added.isEmpty();
    }

    /** Appends the RECENT row of this batch and the deletions of rows that have left the window. */
    public void write(long clockMillis, long seq, List<RowUpdate> to) {
        if (!added.isEmpty()) {
            RecentRow row = new RecentRow(clockMillis, added);
            recent.add(seq, row);
            to.add(new RowUpdate(RowKeys.recent(seq), null, row.encode()));
        }
        int dropped = 0;
        for (long old = recent.nextToEvict(clockMillis, dropped); old != 0; ) {
            byte[] value = stored(old);
            recent.evict(old, RecentRow.decode(value));
            to.add(new RowUpdate(RowKeys.recent(old), value, null));
            old = recent.nextToEvict(clockMillis, ++dropped);
        }
    }

    private byte[] stored(long seq) {
        return Invariant.present(rows.get(RowKeys.recent(seq)), "the RECENT row of seq %d is missing", seq);
    }
}
