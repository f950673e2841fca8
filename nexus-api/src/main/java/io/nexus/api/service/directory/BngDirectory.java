package io.nexus.api.service.directory;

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

    /** Applies one row; a null value deletes it. */
    void apply(byte[] key, byte @Nullable [] value) {
        Map<ByteBuffer, BngRow> rows = byPool.computeIfAbsent(RowKeys.instance(key), pool -> new ConcurrentHashMap<>());
        if (value != null) {
            rows.put(ByteBuffer.wrap(key.clone()), BngRow.decode(value));
        } else if (rows.remove(ByteBuffer.wrap(key)) != null && rows.isEmpty()) {
            forget(RowKeys.instance(key));
        }
    }

    void forget(int instance) {
        byPool.remove(instance);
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
