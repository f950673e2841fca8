package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.storage.RowReader;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Buffers the row changes of one batch. It keeps the last value of each key, in the order of first modification. */
final class PendingRows {
    private final RowReader rows;
    private final Map<ByteBuffer, RowUpdate> updates = new LinkedHashMap<>();

    PendingRows(RowReader rows) {
        this.rows = rows;
    }

    /** Returns the row's value including this batch's changes so far, or null if the row does not exist. */
    byte @Nullable [] get(byte[] key) {
        RowUpdate earlier = updates.get(ByteBuffer.wrap(key));
        return earlier == null ? rows.get(key) : earlier.after();
    }

    void put(byte[] key, byte[] value) {
        change(key, value);
    }

    void delete(byte[] key) {
        change(key, null);
    }

    private void change(byte[] key, byte @Nullable [] after) {
        ByteBuffer mapKey = ByteBuffer.wrap(key);
        RowUpdate earlier = updates.get(mapKey);
        byte[] before = earlier != null ? earlier.before() : rows.get(key);
        updates.put(mapKey, new RowUpdate(key, before, after));
    }

    /** Returns the batch's net changes, omitting rows that ended with their original value. */
    List<RowUpdate> updates() {
        List<RowUpdate> changed = new ArrayList<>();
        for (RowUpdate update : updates.values()) {
            if (!Arrays.equals(update.before(), update.after())) {
                changed.add(update);
            }
        }
        return changed;
    }
}
