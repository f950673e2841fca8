package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.BindingKeys;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the pool group rows of a home segment: group revisions and claims. Reads include the changes of the
 * current batch. An instance lives for one batch.
 */
public final class BindingTable {
    private final Rows rows;
    private final Map<ByteBuffer, RowUpdate> updates = new LinkedHashMap<>();

    public BindingTable(Rows rows) {
        this.rows = rows;
    }

    /** Returns the latest revision of the pool group that this segment has seen, or 0. */
    public int revision(int group) {
        byte[] row = get(BindingKeys.group(group));
        return row == null ? 0 : (int) new ByteReader(row).u32();
    }

    public void revision(int group, int revision) {
        put(BindingKeys.group(group), new ByteWriter(4).u32(revision).toByteArray());
    }

    /** Returns the allocation in another segment that the subscriber has claimed as its binding, or null. */
    public @Nullable Allocation claimed(int group, Identity holder) {
        byte[] row = get(BindingKeys.binding(group, holder));
        Allocation claimed = row == null ? null : BindingRow.decode(row).claimed();
        return claimed != null && claimed.holder().equals(holder) ? claimed : null;
    }

    /** Stores the subscriber's claim, or deletes it if the allocation is null. */
    public void claim(int group, Identity holder, @Nullable Allocation binding) {
        put(BindingKeys.binding(group, holder), binding == null ? null : new BindingRow(binding).encode());
    }

    private byte @Nullable [] get(byte[] key) {
        RowUpdate update = updates.get(ByteBuffer.wrap(key));
        return update == null ? rows.get(key) : update.after();
    }

    private void put(byte[] key, byte @Nullable [] value) {
        ByteBuffer mapKey = ByteBuffer.wrap(key);
        RowUpdate earlier = updates.get(mapKey);
        byte[] before = earlier == null ? rows.get(key) : earlier.before();
        updates.put(mapKey, new RowUpdate(key, before, value));
    }

    public List<RowUpdate> updates() {
        List<RowUpdate> changed = new ArrayList<>();
        for (RowUpdate update : updates.values()) {
            if (!Arrays.equals(update.before(), update.after())) {
                changed.add(update);
            }
        }
        return changed;
    }
}
