package io.nexus.statemachine.rows;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.RowReader;
import org.jspecify.annotations.Nullable;

/**
 * Lazily reads a pool's definition from its segment. That definition covers every unit in the segment's rows, whereas
 * the local catalogue may not know yet that the pool has grown. Not thread-safe; may block on disk.
 */
public final class SegmentPool {
    private final RowReader rows;
    private final PoolEntry catalogueEntry;
    private @Nullable PoolEntry storedEntry;

    /**
     * @param catalogueEntry the catalogue's entry for the same pool instance, used if the segment has none
     */
    public SegmentPool(RowReader rows, PoolEntry catalogueEntry) {
        this.rows = rows;
        this.catalogueEntry = catalogueEntry;
    }

    /**
     * Returns the pool's definition. Call this only after reading a row of the pool, so that the definition is at least
     * as new as that row.
     */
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
