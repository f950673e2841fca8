package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Rows and the position they belong to. */
final class HeapRows {
    final TreeMap<byte[], byte[]> rows;

    @Nullable
    Position position;

    /** The subscriber hashes by the identity of a row's value and key, so that a search decodes only changed rows. */
    private final Map<byte[], IdentityHashMap<byte[], OptionalLong>> hashes = new WeakHashMap<>();

    HeapRows(TreeMap<byte[], byte[]> rows, @Nullable Position position) {
        this.rows = rows;
        this.position = position;
    }

    static HeapRows empty() {
        return new HeapRows(new TreeMap<>(Arrays::compareUnsigned), null);
    }

    HeapRows copy() {
        return new HeapRows(new TreeMap<>(rows), position);
    }

    Map<byte[], byte[]> startingWith(byte[] prefix) {
        TreeMap<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
        for (Map.Entry<byte[], byte[]> row : rows.tailMap(prefix, true).entrySet()) {
            byte[] key = row.getKey();
            if (key.length < prefix.length || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
                break;
            }
            found.put(key, row.getValue());
        }
        return found;
    }

    synchronized Map<byte[], byte[]> held(IndexRule rule, long hash) {
        TreeMap<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
        // Simulations spend a fifth of their time here if the search includes the history and the receipts.
        Map<byte[], byte[]> candidates = rule instanceof NexusIndexRule
                ? rows.subMap(new byte[] {RowKeys.ALLOCATION}, new byte[] {RowKeys.ALLOCATION + 1})
                : rows;
        candidates.forEach((key, value) -> {
            OptionalLong actual = hashes.computeIfAbsent(value, decoded -> new IdentityHashMap<>(1))
                    .computeIfAbsent(key, first -> rule.subscriberHash(key, value));
            if (actual.isPresent() && actual.getAsLong() == hash) {
                found.put(key, value);
            }
        });
        return found;
    }

    static void visit(Map<byte[], byte[]> rows, byte[] from, Rows.RowTaker visitor) {
        boolean more = true;
        for (Map.Entry<byte[], byte[]> row : rows.entrySet()) {
            if (more && Arrays.compareUnsigned(row.getKey(), from) >= 0) {
                more = visitor.take(row.getKey().clone(), row.getValue().clone());
            }
        }
    }

    static void visit(Map<byte[], byte[]> rows, Rows.RowVisitor visitor) {
        rows.forEach((key, value) -> visitor.row(key.clone(), value.clone()));
    }
}
