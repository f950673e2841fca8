package io.nexus.statemachine.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of a crowded subscriber by their {@link IndexRule#lineKeys}. The first search builds the subscriber's
 * part from all its rows, and commits keep it current. An entry may be outdated, so each row is read and checked. The
 * index serves a node's hints only; an engine has an exact one. Thread-safe.
 */
final class CrowdIndex {
    private final IndexRule rule;
    private final Map<Long, Crowd> crowds = new ConcurrentHashMap<>();

    CrowdIndex(IndexRule rule) {
        this.rule = rule;
    }

    /** Implements {@link NodeRows#holdings(long, long[], NodeRows.HoldingVisitor)} over a view of the rows. */
    boolean holdings(NodeRows rows, long hash, long[] lineKeys, NodeRows.HoldingVisitor visitor) {
        Crowd crowd = crowds.get(hash);
        List<RocksView.Holding> found = new ArrayList<>();
        boolean isWhole = crowd == null || !crowd.isBuilt;
        if (crowd == null || isWhole) {
            rows.holdings(hash, (segment, key, value) -> found.add(new RocksView.Holding(segment, key, value)));
        } else {
            for (Row row : crowd.find(lineKeys)) {
                byte[] value = rows.segment(row.pool.segment).get(row.key());
                if (value != null && rule.subscriberHash(row.key(), value).equals(OptionalLong.of(hash))) {
                    found.add(new RocksView.Holding(row.pool.segment, row.key(), value));
                }
            }
        }
        if (crowd == null && found.size() > IndexRule.CROWDED_ROWS) {
            build(rows, hash);
        }
        found.forEach(holding -> visitor.row(holding.segment(), holding.key(), holding.value()));
        return isWhole;
    }

    /** The crowd receives commits before its rows are read, so it misses none. */
    private void build(NodeRows rows, long hash) {
        Crowd crowd = new Crowd();
        if (crowds.putIfAbsent(hash, crowd) != null) {
            return;
        }
        try {
            rows.holdings(hash, (segment, key, value) -> crowd.add(Row.of(segment, key), rule.lineKeys(value), false));
            crowd.isBuilt = true;
        } finally {
            if (!crowd.isBuilt) {
                crowds.remove(hash, crowd);
            }
        }
    }

    /** Called after the updates are visible. */
    void committed(int segment, List<RowUpdate> updates) {
        if (crowds.isEmpty()) {
            return;
        }
        for (RowUpdate update : updates) {
            byte[] before = update.before();
            byte[] after = update.after();
            Crowd left = crowdOf(update.key(), before);
            Crowd joined = crowdOf(update.key(), after);
            long[] kept = joined == null || after == null ? new long[0] : rule.lineKeys(after);
            if (joined != null) {
                joined.add(Row.of(segment, update.key()), kept, true);
            }
            if (left != null && before != null) {
                long[] gone = LongStream.of(rule.lineKeys(before))
                        .filter(key ->
                                !left.equals(joined) || LongStream.of(kept).noneMatch(other -> other == key))
                        .toArray();
                if (left.remove(Row.of(segment, update.key()), gone) && left.isBuilt) {
                    crowds.values().remove(left);
                }
            }
        }
    }

    private @Nullable Crowd crowdOf(byte[] key, byte @Nullable [] value) {
        OptionalLong hash = value == null ? OptionalLong.empty() : rule.subscriberHash(key, value);
        return hash.isEmpty() ? null : crowds.get(hash.getAsLong());
    }

    /** Called when rows have changed without a commit. */
    void clear() {
        crowds.clear();
    }

    /** The rows of one segment whose keys differ only in the last four bytes. */
    private record Pool(int segment, ByteBuffer keyPrefix) {}

    private record Row(Pool pool, long unit) {
        static Row of(int segment, byte[] key) {
            int length = key.length - Integer.BYTES;
            return new Row(
                    new Pool(segment, ByteBuffer.wrap(Arrays.copyOf(key, length))),
                    Integer.toUnsignedLong(ByteBuffer.wrap(key).getInt(length)));
        }

        byte[] key() {
            return ByteBuffer.allocate(pool.keyPrefix.capacity() + Integer.BYTES)
                    .put(pool.keyPrefix.duplicate())
                    .putInt((int) unit)
                    .array();
        }
    }

    private static final class Crowd {
        /** Maps a key to its unit plus one. */
        private final Map<Pool, LongTable> pools = new LinkedHashMap<>();

        private volatile boolean isBuilt;

        /** @param replaces false for a row that a commit may have overtaken */
        synchronized void add(Row row, long[] keys, boolean replaces) {
            LongTable units = pools.computeIfAbsent(row.pool, pool -> new LongTable());
            for (long key : keys) {
                if (replaces || units.get(key) == 0) {
                    units.put(key, row.unit + 1);
                }
            }
        }

        /** Returns true if so few keys are left that the subscriber is no longer crowded. */
        synchronized boolean remove(Row row, long[] keys) {
            LongTable units = pools.getOrDefault(row.pool, new LongTable());
            for (long key : keys) {
                units.remove(key, row.unit + 1);
            }
            pools.values().removeIf(table -> table.size() == 0);
            return pools.values().stream().mapToInt(LongTable::size).sum() < IndexRule.CROWDED_ROWS;
        }

        synchronized Set<Row> find(long[] keys) {
            Set<Row> found = new LinkedHashSet<>();
            pools.forEach((pool, units) -> LongStream.of(keys)
                    .map(units::get)
                    .filter(value -> value != 0)
                    .forEach(value -> found.add(new Row(pool, value - 1))));
            return found;
        }
    }
}
