package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.rows.OptInRow;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link OptInRow}s of one pool, which lack its {@link IdleOptIns}. {@link SessionTables} changes them. Single-threaded. */
public final class OptedInBngs {
    private final NavigableMap<String, OptInRow> rows = new TreeMap<>();
    private @Nullable OptInRow slowest;

    public @Nullable OptInRow get(String label) {
        return rows.get(label);
    }

    int size() {
        return rows.size();
    }

    /** Returns a copy, in the order of the labels. */
    public List<OptInRow> all() {
        return List.copyOf(rows.values());
    }

    /** Of the BNGs that have used the pool, returns the one whose second newest table is oldest. Without one, no address waits. */
    public @Nullable OptInRow slowest() {
        return slowest;
    }

    /** Replaces the row with this label, or with null removes it. */
    void put(String label, @Nullable OptInRow row) {
        OptInRow before = row == null ? rows.remove(label) : rows.put(label, row);
        if ((before == null || !before.usesPool()) && (row == null || !row.usesPool())) {
            return;
        }
        slowest = filter(all(), OptInRow::usesPool).stream()
                .min(Comparator.comparingLong(OptInRow::earlierBegunMillis))
                .orElse(null);
    }
}
