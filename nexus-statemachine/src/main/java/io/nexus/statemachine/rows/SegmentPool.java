package io.nexus.statemachine.rows;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.RowReader;
import org.jspecify.annotations.Nullable;

/**
 * A pool as its segment knows it, for whoever has read rows of it there: it has all their units. A copy of the catalogue may
 * not have heard yet that the pool grew. Not thread-safe; blocks on disk.
 */
public final class SegmentPool {
    private final RowReader rows;
    private final PoolEntry catalogueEntry;
    private @Nullable PoolEntry storedEntry;

    /** @param catalogueEntry what the catalogue says: instance and segment are the same */
    public SegmentPool(RowReader rows, PoolEntry catalogueEntry) {
        this.rows = rows;
        this.catalogueEntry = catalogueEntry;
    }

    /** To be asked for only after a row of the pool was read. */
    public PoolEntry entry() {
        PoolEntry entry = storedEntry;
        if (entry == null) {
            byte[] value = rows.get(RowKeys.pool(catalogueEntry.instance()));
            entry = value == null ? catalogueEntry : PoolRow.decode(value).entry();
            storedEntry = entry;
        }
        return entry;
    }
}
