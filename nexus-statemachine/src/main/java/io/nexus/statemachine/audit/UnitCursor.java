package io.nexus.statemachine.audit;

import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Reads ALLOCATION rows ahead of another scan that requests them in key order. Not thread-safe. */
final class UnitCursor {
    private static final int PREFETCH_ROWS = 512;
    private static final byte[] START = RowKeys.allOf(RowKeys.ALLOCATION);

    private final Rows rows;
    private final IntConsumer throttle;
    private final Deque<Row> prefetched = new ArrayDeque<>();
    private boolean exhausted;

    @SuppressWarnings("ArrayRecordComponent")
    private record Row(byte[] key, byte[] value) {}

    UnitCursor(Rows rows, IntConsumer throttle) {
        this.rows = rows;
        this.throttle = throttle;
    }

    /**
     * Returns the value of the row with this key, or null if there is none.
     *
     * @param key must not be smaller than the key of the previous call
     */
    byte @Nullable [] at(byte[] key) {
        drop(key);
        if (prefetched.isEmpty() && !exhausted) {
            fill(key);
        }
        Row next = prefetched.peekFirst();
        return next != null && Arrays.equals(next.key, key) ? next.value : null;
    }

    private void drop(byte[] key) {
        Row next = prefetched.peekFirst();
        while (next != null && Arrays.compareUnsigned(next.key, key) < 0) {
            prefetched.removeFirst();
            next = prefetched.peekFirst();
        }
    }

    private void fill(byte[] from) {
        rows.scan(START, from, (key, value) -> {
            throttle.accept(key.length + value.length);
            prefetched.add(new Row(key.clone(), value.clone()));
            return prefetched.size() < PREFETCH_ROWS;
        });
        exhausted = prefetched.size() < PREFETCH_ROWS;
    }
}
