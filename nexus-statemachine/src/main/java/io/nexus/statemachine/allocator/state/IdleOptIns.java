package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.OptInRow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The {@link IdleOptInsRow}s of one segment. {@link SessionTables} changes them. Single-threaded. */
public final class IdleOptIns {
    private final NavigableMap<String, IdleOptInsRow> rows = new TreeMap<>();

    /** Returns the BNG's row, which may have no group. */
    IdleOptInsRow get(String label) {
        IdleOptInsRow row = rows.get(label);
        return row != null ? row : new IdleOptInsRow(label, List.of());
    }

    List<IdleOptInsRow> all() {
        return List.copyOf(rows.values());
    }

    int size() {
        return rows.size();
    }

    /** Returns the opt-ins of one pool instance, in the order of the labels. */
    List<OptInRow> in(int instance) {
        List<OptInRow> found = new ArrayList<>();
        for (IdleOptInsRow row : rows.values()) {
            OptInRow optIn = row.in(instance);
            if (optIn != null) {
                found.add(optIn);
            }
        }
        return found;
    }

    void put(IdleOptInsRow row) {
        rows.compute(row.label(), (same, before) -> row.groups().isEmpty() ? null : row);
    }

    void clear() {
        rows.clear();
    }
}
