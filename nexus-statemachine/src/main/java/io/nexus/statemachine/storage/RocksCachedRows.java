package io.nexus.statemachine.storage;

import io.nexus.statemachine.storage.RocksView.Holding;
import java.util.List;

/** Reads the latest rows from memory only, or throws {@link NotCachedException}. Thread-safe; never waits for the disk. */
final class RocksCachedRows implements NodeRows {
    private final RocksNodeStore store;
    private final RocksView cached;

    RocksCachedRows(RocksNodeStore store, RocksView cached) {
        this.store = store;
        this.cached = cached;
    }

    @Override
    public RowReader segment(int segment) {
        return key -> store.segment(segment).get(cached, key);
    }

    @Override
    public long rareMark() {
        return store.rareMark();
    }

    @Override
    public void holdings(long subscriberHash, HoldingVisitor visitor) {
        List<Holding> found = store.currentHoldings(cached, subscriberHash, RocksNodeStore.ANY_SEGMENT);
        if (found == null) {
            throw new NotCachedException(); // a consistent read of index and rows needs a snapshot
        }
        found.forEach(holding -> visitor.row(holding.segment(), holding.key(), holding.value()));
    }

    @Override
    public boolean holdings(long subscriberHash, long[] lineKeys, HoldingVisitor visitor) {
        return store.crowds().holdings(this, subscriberHash, lineKeys, visitor);
    }
}
