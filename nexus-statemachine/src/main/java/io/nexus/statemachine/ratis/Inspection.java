package io.nexus.statemachine.ratis;

import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;

/** An engine's in-memory state for some units, with a snapshot at the same position. The caller closes it. */
public record Inspection(MemorySnapshot memory, StoreSnapshot rows) implements AutoCloseable {
    @Override
    public void close() {
        rows.close();
    }
}
