package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects a batch's changes to the {@linkplain CollisionRow collision rows}. An instance lives for one batch. */
public final class CollisionUpdates {
    private final Rows stored;
    private final Map<byte[], RowUpdate> updates = new TreeMap<>(Arrays::compareUnsigned);

    public CollisionUpdates(Rows stored) {
        this.stored = stored;
    }

    public void add(PoolState pool, CollisionRow row) {
        byte[] key = row.key(pool.instance());
        byte[] before = stored.get(key);
        if (before == null && updates.putIfAbsent(key, new RowUpdate(key, null, row.encode())) == null) {
            pool.countCollision(row.unit(), 1);
        }
    }

    /** Leaves the collisions that this batch has found, because the operator cannot have seen them. */
    public Outcome dismiss(DismissCollisions command, @Nullable PoolState pool, HistoryNotes notes) {
        byte[] prefix = command.unit() == DismissCollisions.ALL_UNITS
                ? CollisionRow.prefix(command.instance())
                : CollisionRow.prefix(command.instance(), command.unit());
        int earlier = updates.size();
        stored.scan(prefix, prefix, (key, value) -> {
            if (pool != null && !updates.containsKey(key)) {
                updates.put(key.clone(), new RowUpdate(key.clone(), value.clone(), null));
                CollisionRow row = CollisionRow.decode(value);
                pool.countCollision(row.unit(), -1);
                notes.suspectSince(pool, row.unit(), row.foundAtMillis());
            }
            return updates.size() - earlier < DismissCollisions.ROWS_MAX;
        });
        return Outcome.Accepted.counted(updates.size() - earlier);
    }

    public void write(List<RowUpdate> to) {
        to.addAll(updates.values());
    }
}
