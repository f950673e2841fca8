package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One batch's changes to rows of which the engine keeps no copy, laid over the stored ones. */
public final class RowOverlay {
    private final Rows rows;
    private final NavigableMap<byte[], RowUpdate> updates = new TreeMap<>(Arrays::compareUnsigned);

    public RowOverlay(Rows rows) {
        this.rows = rows;
    }

    public byte @Nullable [] get(byte[] key) {
        RowUpdate update = updates.get(key);
        return update == null ? rows.get(key) : update.after();
    }

    public void put(byte[] key, byte @Nullable [] value) {
        RowUpdate earlier = updates.remove(key);
        byte[] stored = earlier == null ? rows.get(key) : earlier.before();
        if (!Arrays.equals(stored, value)) {
            updates.put(key, new RowUpdate(key, stored, value));
        }
    }

    /** Returns the changes by their keys. */
    public NavigableMap<byte[], RowUpdate> updates() {
        return updates;
    }
}
