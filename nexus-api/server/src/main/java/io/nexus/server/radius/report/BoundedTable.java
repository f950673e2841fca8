package io.nexus.server.radius.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A table of mutable rows that evicts the least recently updated row when it is full. If the rows have owners, it
 * evicts from the owner with the most rows, so that one owner cannot displace the others. Thread-safe. A reader holds the
 * lock for one row at a time, apart from copying the references, so that it does not hold up packets.
 */
final class BoundedTable<K, V> {
    static final int ROWS_MAX = 4_096;

    private final Supplier<V> newRow;
    private final Map<K, Row<K, V>> rows = new LinkedHashMap<>(16, 0.75f, true);
    private final Function<K, String> owner;
    private final Map<String, Integer> rowsByOwner = new HashMap<>();
    private long evictedUpdateMillis = Long.MIN_VALUE;

    /** A value with the times of its first and latest update. */
    static final class Row<K, V> {
        final K key;
        final V value;
        final long firstMillis;
        long lastMillis;

        Row(K key, V value, long nowMillis) {
            this.key = key;
            this.value = value;
            firstMillis = nowMillis;
        }
    }

    BoundedTable(Supplier<V> newRow) {
        this(newRow, key -> "");
    }

    BoundedTable(Supplier<V> newRow, Function<K, String> owner) {
        this.newRow = newRow;
        this.owner = owner;
    }

    synchronized void update(K key, long nowMillis, Consumer<V> change) {
        Row<K, V> row = rows.computeIfAbsent(key, added -> {
            rowsByOwner.merge(owner.apply(key), 1, Integer::sum);
            return new Row<>(key, newRow.get(), nowMillis);
        });
        row.lastMillis = Math.max(row.lastMillis, nowMillis);
        change.accept(row.value);
        if (rows.size() > ROWS_MAX) {
            evict();
        }
    }

    private void evict() {
        int most = Collections.max(rowsByOwner.values());
        Row<K, V> eldest = rows.values().stream()
                .filter(row -> rowsByOwner.getOrDefault(owner.apply(row.key), 0) == most)
                .findFirst()
                .orElseThrow();
        rows.remove(eldest.key);
        rowsByOwner.computeIfPresent(owner.apply(eldest.key), (name, count) -> count == 1 ? null : count - 1);
        evictedUpdateMillis = Math.max(evictedUpdateMillis, eldest.lastMillis);
    }

    synchronized boolean contains(K key) {
        return rows.containsKey(key);
    }

    /** Returns whether the table has evicted a row that was updated at or after this time. */
    synchronized boolean hasOverflowedSince(long sinceMillis) {
        return evictedUpdateMillis >= sinceMillis;
    }

    /** Passes each row that was updated at or after this time to the reader, which must not keep it. */
    void read(long sinceMillis, Consumer<Row<K, V>> reader) {
        List<Row<K, V>> copy;
        synchronized (this) {
            copy = new ArrayList<>(rows.values());
        }
        for (Row<K, V> row : copy) {
            synchronized (this) {
                if (row.lastMillis >= sinceMillis) {
                    reader.accept(row);
                }
            }
        }
    }
}
