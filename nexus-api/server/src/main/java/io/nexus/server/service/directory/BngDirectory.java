package io.nexus.server.service.directory;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Multiset;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The {@link BngRow}s of this node's replicas. The segments' writer threads update it; any thread may read it. */
final class BngDirectory {
    private final Map<Integer, Map<ByteBuffer, BngRow>> byPool = new ConcurrentHashMap<>();
    /** A BNG has a row in each of its pools. Shared identities save heap, and let a survey compare rows by reference. */
    private final Interner<Bng> identities = Interners.newWeakInterner();

    /** The rows of {@link PoolDirectory#relayRowsOf}, by BNG and pool instance. */
    private final Map<Bng, Map<Integer, BngRow>> relayRows = new ConcurrentHashMap<>();

    /** All rows, by BNG and pool instance. */
    private final Map<Bng, Map<Integer, BngRow>> byBng = new ConcurrentHashMap<>();

    /** Counts the rows that have each identity and alias. */
    private final Multiset<BngLink> links = ConcurrentHashMultiset.create();

    private final ShownIntervals intervals = new ShownIntervals();

    ShownIntervals intervals() {
        return intervals;
    }

    /** Applies one row; a null value deletes it. */
    void apply(byte[] key, byte @Nullable [] value) {
        Map<ByteBuffer, BngRow> rows = byPool.computeIfAbsent(RowKeys.instance(key), pool -> new ConcurrentHashMap<>());
        if (value != null) {
            BngRow row = withSharedIdentities(BngRow.decode(value));
            BngRow before = rows.put(ByteBuffer.wrap(key.clone()), row);
            index(RowKeys.instance(key), row, before);
            if (row.observedMillis() > 0 && (before == null || before.observedMillis() != row.observedMillis())) {
                intervals.add(RowKeys.instance(key), row.bng(), row.observedMillis());
            }
            return;
        }
        BngRow removed = rows.remove(ByteBuffer.wrap(key));
        if (removed != null) {
            unindex(RowKeys.instance(key), removed);
        }
        if (rows.isEmpty()) {
            byPool.remove(RowKeys.instance(key));
        }
    }

    /** Adds the new link before it removes the old one, so that a reader never misses the identity. */
    private void index(int instance, BngRow row, @Nullable BngRow before) {
        setRow(byBng, row.bng(), instance, row);
        setRow(relayRows, row.bng(), instance, row.acceptsRelays() || row.alias() != null ? row : null);
        links.add(BngLink.of(row));
        if (before != null) {
            links.remove(BngLink.of(before));
        }
    }

    private void unindex(int instance, BngRow row) {
        setRow(byBng, row.bng(), instance, null);
        setRow(relayRows, row.bng(), instance, null);
        links.remove(BngLink.of(row));
    }

    Set<BngLink> links() {
        return Collections.unmodifiableSet(links.elementSet());
    }

    private static void setRow(Map<Bng, Map<Integer, BngRow>> index, Bng bng, int instance, @Nullable BngRow row) {
        if (row == null) {
            index.computeIfPresent(bng, (same, rows) -> rows.remove(instance) != null && rows.isEmpty() ? null : rows);
        } else {
            index.compute(bng, (same, before) -> {
                Map<Integer, BngRow> rows = before == null ? new ConcurrentSkipListMap<>() : before;
                rows.put(instance, row);
                return rows;
            });
        }
    }

    Map<Integer, BngRow> relayRowsOf(Bng bng) {
        return Collections.unmodifiableMap(relayRows.getOrDefault(bng, Map.of()));
    }

    private BngRow withSharedIdentities(BngRow row) {
        Bng alias = row.alias();
        return new BngRow(
                identities.intern(row.bng()),
                alias == null ? null : identities.intern(alias),
                row.leases(),
                row.conflicts(),
                row.reportedAtMillis(),
                row.requestedMillis(),
                row.observedMillis(),
                row.heard(),
                row.paths(),
                row.onApi(),
                row.failover());
    }

    void forget(int instance) {
        intervals.forget(instance);
        byPool.getOrDefault(instance, Map.of()).values().forEach(row -> unindex(instance, row));
        byPool.remove(instance);
    }

    /** Returns whether the row with this key belongs to sessions whose reports an AAA server copies. */
    boolean isCopied(byte[] key) {
        BngRow row = byPool.getOrDefault(RowKeys.instance(key), Map.of()).get(ByteBuffer.wrap(key));
        return row != null && row.paths().isCopied();
    }

    @Nullable
    BngRow get(int instance, Bng bng) {
        BngRow row = byPool.getOrDefault(instance, Map.of()).get(ByteBuffer.wrap(BngRow.key(instance, bng)));
        return row != null && row.usesPool() ? row : null;
    }

    List<BngRow> ofPool(int instance) {
        return byPool.getOrDefault(instance, Map.of()).values().stream()
                .filter(BngRow::usesPool)
                .toList();
    }

    Map<Integer, BngRow> ofBng(Bng bng) {
        Map<Integer, BngRow> found = new TreeMap<>(byBng.getOrDefault(bng, Map.of()));
        found.values().removeIf(row -> !row.usesPool());
        return found;
    }
}
