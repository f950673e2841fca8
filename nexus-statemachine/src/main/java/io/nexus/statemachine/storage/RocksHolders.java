package io.nexus.statemachine.storage;

import io.nexus.statemachine.storage.Rows.Holders;
import io.nexus.statemachine.storage.Rows.RowVisitor;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/**
 * Serves many subscriber lookups with one lazily opened index iterator, since opening one costs as much as a lookup.
 * Only the segment's writer may use it, between writes.
 */
final class RocksHolders implements Holders {
    private final RocksColumns columns;
    private final RocksView view;
    private final IntSupplier prefix;
    private final Holders fallback;
    private boolean entered;
    private @Nullable RocksIterator index;

    /**
     * @param prefix supplies the segment and generation, see {@link DiskKeys#prefix}
     * @param fallback serves the lookup when index and rows disagree because the index is being repaired
     */
    RocksHolders(RocksColumns columns, RocksView view, IntSupplier prefix, Holders fallback) {
        this.columns = columns;
        this.view = view;
        this.prefix = prefix;
        this.fallback = fallback;
    }

    @Override
    public void holdings(long subscriberHash, RowVisitor visitor) {
        enter();
        int currentPrefix = prefix.getAsInt();
        IntPredicate prefixFilter = candidate -> candidate == currentPrefix;
        List<byte[]> rowKeys = columns.heapIndex().find(subscriberHash);
        List<RocksView.Holding> found = rowKeys != null
                ? view.holdings(rowKeys, subscriberHash, prefixFilter)
                : view.holdings(
                        indexIterator(), subscriberHash, DiskKeys.row(currentPrefix, new byte[0]), prefixFilter);
        if (found == null) {
            fallback.holdings(subscriberHash, visitor);
        } else {
            found.forEach(holding -> visitor.row(holding.key(), holding.value()));
        }
    }

    private void enter() {
        if (!entered) {
            columns.enter();
            entered = true;
        }
    }

    private RocksIterator indexIterator() {
        RocksIterator open = index;
        if (open == null) {
            open = view.subscriberIndex();
            index = open;
        }
        return open;
    }

    @Override
    public void close() {
        RocksIterator open = index;
        index = null;
        if (open != null) {
            open.close();
        }
        if (entered) {
            entered = false;
            columns.leave();
        }
    }
}
