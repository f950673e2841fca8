package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.storage.Rows;

/** Issues pool instance numbers, starting at 1 and never repeating one. Single-threaded, like the engine. */
final class PoolInstanceCounter {
    private static final int SKIPPED_MAX = 1 << 20;

    private int next = 1;

    void load(Rows rows) {
        byte[] row = rows.get(CatalogueKeys.nextInstance());
        next = row == null ? 1 : (int) new ByteReader(row).u32();
    }

    boolean isIssued(int instance) {
        return instance < next;
    }

    boolean isExhausted() {
        return next == Integer.MAX_VALUE;
    }

    int issue(PendingRows pending) {
        return issue(0, pending);
    }

    /**
     * Issues an instance number.
     *
     * @param preferred the preferred number, which is used if it is at or after the next one and skips fewer than
     *     {@link #SKIPPED_MAX}
     */
    int issue(int preferred, PendingRows pending) {
        boolean isNear = preferred > next && preferred - next < SKIPPED_MAX;
        int issued = isNear ? preferred : next;
        skipTo(issued + 1, pending);
        return issued;
    }

    /** Marks all numbers below {@code first} as issued. */
    void skipTo(int first, PendingRows pending) {
        next = Math.max(next, first);
        pending.put(CatalogueKeys.nextInstance(), new ByteWriter().u32(next).toByteArray());
    }
}
