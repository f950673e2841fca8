package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.state.RowOverlay;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TablePageRow;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads and writes the rows of the BNGs that synchronize, and the pages of their open tables. Lives for one batch. */
final class SyncRows {
    private final NavigableMap<SyncRow.Key, SyncRow> byKey;
    private final RowOverlay rows;

    SyncRows(SegmentState state, RowOverlay rows) {
        this.byKey = state.synchronizing;
        this.rows = rows;
    }

    @Nullable
    SyncRow find(SyncRow.Key key) {
        return byKey.get(key);
    }

    SyncRow get(SyncRow.Key key) {
        return Objects.requireNonNull(byKey.get(key));
    }

    /** Returns a view, so a caller that changes rows has to copy it first. */
    Collection<SyncRow> all() {
        return byKey.values();
    }

    /** Returns the rows of this gateway id, one for each scope. */
    List<SyncRow> named(String gateway) {
        return List.copyOf(byKey.subMap(
                        new SyncRow.Key(gateway, Long.MIN_VALUE), true, new SyncRow.Key(gateway, Long.MAX_VALUE), true)
                .values());
    }

    SyncRow put(SyncRow row) {
        byKey.put(row.key(), row);
        rows.put(row.key().ofRow(), row.encode());
        return row;
    }

    /** The row must have no pages. */
    void remove(SyncRow row) {
        byKey.remove(row.key());
        rows.put(row.key().ofRow(), null);
    }

    @Nullable
    TablePageRow findPage(SyncRow row, int number) {
        byte[] value = rows.get(row.key().ofPage(number));
        return value == null ? null : TablePageRow.decode(value);
    }

    boolean hasPagesBefore(SyncRow row, int end) {
        return IntStream.range(0, end).allMatch(number -> rows.get(row.key().ofPage(number)) != null);
    }

    void putPage(SyncRow row, int number, TablePageRow page) {
        rows.put(row.key().ofPage(number), page.encode());
    }

    /** Returns what all pages of a complete table have listed, for the pools for which each of them speaks. */
    TablePageRow merge(SyncRow row) {
        TablePageRow whole = page(row, 0);
        for (int number = 1; number < row.current().pages(); number++) {
            TablePageRow page = page(row, number);
            whole.pending().or(page.pending());
            whole.units().keySet().retainAll(page.units().keySet());
            whole.units().forEach((instance, units) -> units.or(page.units().get(instance)));
        }
        return whole;
    }

    private TablePageRow page(SyncRow row, int number) {
        return Invariant.present(findPage(row, number), "page %d of a complete table is missing", number);
    }

    /** Deletes the pages of the current table. */
    SyncRow close(SyncRow row, SyncRow.Phase phase) {
        IntStream.range(0, row.current().pages())
                .forEach(number -> rows.put(row.key().ofPage(number), null));
        return put(row.with(row.current().in(phase, 0, 0, SyncRow.Differences.NONE)));
    }
}
