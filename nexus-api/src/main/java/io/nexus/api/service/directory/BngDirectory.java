package io.nexus.api.service.directory;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The {@link BngRow}s of this node's replicas. The segments' writer threads update it; any thread may read it. */
final class BngDirectory {
    private final Map<Integer, Map<ByteBuffer, BngRow>> byPool = new ConcurrentHashMap<>();
    /** A BNG has a row in each of its pools. Shared identities save heap, and let a survey compare rows by reference. */
    private final Interner<Bng> identities = Interners.newWeakInterner();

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
            if (row.observedMillis() > 0 && (before == null || before.observedMillis() != row.observedMillis())) {
                intervals.add(RowKeys.instance(key), row.bng(), row.observedMillis());
            }
        } else if (rows.remove(ByteBuffer.wrap(key)) != null && rows.isEmpty()) {
            byPool.remove(RowKeys.instance(key));
        }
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
                row.paths());
    }

    void forget(int instance) {
        intervals.forget(instance);
        byPool.remove(instance);
    }

    /** Returns whether the row with this key belongs to sessions whose reports an AAA server copies. */
    boolean isCopied(byte[] key) {
        BngRow row = byPool.getOrDefault(RowKeys.instance(key), Map.of()).get(ByteBuffer.wrap(key));
        return row != null && row.paths().isCopied();
    }

    List<BngRow> ofPool(int instance) {
        return List.copyOf(byPool.getOrDefault(instance, Map.of()).values());
    }

    Map<Integer, BngRow> ofBng(Bng bng) {
        Map<Integer, BngRow> found = new TreeMap<>();
        ByteBuffer key = ByteBuffer.wrap(BngRow.key(0, bng));
        byPool.forEach((instance, rows) -> {
            BngRow row = rows.get(key.putInt(1, instance));
            if (row != null) {
                found.put(instance, row);
            }
        });
        return found;
    }
}
