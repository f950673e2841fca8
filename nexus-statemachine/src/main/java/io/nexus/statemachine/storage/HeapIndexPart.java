package io.nexus.statemachine.storage;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One part of the {@link HeapIndex}: a multimap from hash to row ids with linear probing (D. E. Knuth, "The Art of
 * Computer Programming" 3, 6.4, algorithms L and R). Thread-safe.
 */
final class HeapIndexPart {
    private static final long[] NO_ROW_IDS = {};
    private static final int INITIAL_SLOTS = 16;
    private static final int SLOT_BYTES = Integer.BYTES + Long.BYTES;
    private static final double MAX_LOAD_FACTOR = 0.8;
    private static final double GROWTH_FACTOR = 1.4;

    /** Equal hashes form one run of slots, which every write to it must walk. A hash with more rows stays on disk. */
    private static final int ROWS_PER_HASH_MAX = 512;

    private final Set<Integer> hashesOnDisk = new HashSet<>();
    private final AtomicLong bytesLeft;
    private State state = State.ABSENT;
    private int[] hashes = {};
    /** The row id in each slot; 0 marks a free slot. */
    private long[] rowIds = {};

    private int size;
    /** Writes made during a load. The loader may have missed them, so they are replayed afterwards. */
    private List<Change> changesDuringLoad = List.of();

    private enum State {
        ABSENT,
        LOADING,
        RESIDENT
    }

    private record Change(boolean isNew, int hash, long rowId) {}

    /**
     * @param bytesLeft the remaining memory budget, which all parts share
     */
    HeapIndexPart(AtomicLong bytesLeft) {
        this.bytesLeft = bytesLeft;
    }

    /** Returns the row ids for a hash, or null if they are not resident. */
    synchronized long @Nullable [] find(int hash) {
        if (state != State.RESIDENT || isOnDisk(hash)) {
            return null;
        }
        int count = count(hash);
        if (count == 0) {
            return NO_ROW_IDS;
        }
        long[] found = new long[count];
        for (int slot = homeSlot(hash); count > 0; slot = nextSlot(slot)) {
            if (hashes[slot] == hash) {
                found[--count] = rowIds[slot];
            }
        }
        return found;
    }

    private int count(int hash) {
        int count = 0;
        for (int slot = homeSlot(hash); rowIds[slot] != 0; slot = nextSlot(slot)) {
            count += hashes[slot] == hash ? 1 : 0;
        }
        return count;
    }

    private boolean isOnDisk(int hash) {
        return !hashesOnDisk.isEmpty() && hashesOnDisk.contains(hash);
    }

    synchronized boolean isResident() {
        return state == State.RESIDENT;
    }

    /* --------------- writes --------------- */

    synchronized void add(int hash, long rowId) {
        if (state == State.RESIDENT) {
            insert(hash, rowId);
        } else if (state == State.LOADING) {
            changesDuringLoad.add(new Change(true, hash, rowId));
        }
    }

    synchronized void remove(int hash, long rowId) {
        if (state == State.RESIDENT) {
            erase(hash, rowId);
        } else if (state == State.LOADING) {
            changesDuringLoad.add(new Change(false, hash, rowId));
        }
    }

    private void insert(int hash, long rowId) {
        if (isOnDisk(hash)) {
            return;
        }
        int slot = slotOf(hash, rowId);
        if (rowIds[slot] != 0) {
            return;
        }
        if (distance(homeSlot(hash), slot) >= ROWS_PER_HASH_MAX && count(hash) >= ROWS_PER_HASH_MAX) {
            hashesOnDisk.add(hash);
            return;
        }
        if (size + 1 > MAX_LOAD_FACTOR * rowIds.length) {
            if (!grow()) {
                return;
            }
            slot = slotOf(hash, rowId);
        }
        hashes[slot] = hash;
        rowIds[slot] = rowId;
        size++;
    }

    /** Deletes by shifting later entries back, so that probing needs no tombstones. */
    private void erase(int hash, long rowId) {
        int gap = slotOf(hash, rowId);
        if (rowIds[gap] == 0) {
            return;
        }
        for (int next = nextSlot(gap); rowIds[next] != 0; next = nextSlot(next)) {
            if (distance(homeSlot(hashes[next]), next) >= distance(gap, next)) {
                hashes[gap] = hashes[next];
                rowIds[gap] = rowIds[next];
                gap = next;
            }
        }
        rowIds[gap] = 0;
        size--;
    }

    /* --------------- slots --------------- */

    /** Returns the slot that holds the entry, or the free slot into which it would be inserted. */
    private int slotOf(int hash, long rowId) {
        int slot = homeSlot(hash);
        while (rowIds[slot] != 0 && (rowIds[slot] != rowId || hashes[slot] != hash)) {
            slot = nextSlot(slot);
        }
        return slot;
    }

    /** Returns the first slot to probe for a hash. The mapping preserves the order of hashes. */
    private int homeSlot(int hash) {
        return (int) (((hash & 0xffff_ffffL) * rowIds.length) >>> Integer.SIZE);
    }

    private int nextSlot(int slot) {
        return slot + 1 == rowIds.length ? 0 : slot + 1;
    }

    private int distance(int from, int to) {
        return to >= from ? to - from : to - from + rowIds.length;
    }

    /** Enlarges the table. If that would exceed the memory limit, evicts the part and returns false. */
    private boolean grow() {
        int[] oldHashes = hashes;
        long[] oldRowIds = rowIds;
        if (!allocate((int) Math.max(INITIAL_SLOTS, GROWTH_FACTOR * oldRowIds.length))) {
            return false;
        }
        for (int slot = 0; slot < oldRowIds.length; slot++) {
            if (oldRowIds[slot] != 0) {
                int newSlot = slotOf(oldHashes[slot], oldRowIds[slot]);
                hashes[newSlot] = oldHashes[slot];
                rowIds[newSlot] = oldRowIds[slot];
            }
        }
        return true;
    }

    private boolean allocate(int slots) {
        long extraBytes = (long) SLOT_BYTES * (slots - rowIds.length);
        if (bytesLeft.addAndGet(-extraBytes) < 0) {
            bytesLeft.addAndGet(extraBytes);
            evict();
            return false;
        }
        hashes = new int[slots];
        rowIds = new long[slots];
        return true;
    }

    private void evict() {
        bytesLeft.addAndGet((long) SLOT_BYTES * rowIds.length);
        state = State.ABSENT;
        hashesOnDisk.clear();
        hashes = new int[0];
        rowIds = new long[0];
        size = 0;
        changesDuringLoad = List.of();
    }

    /* --------------- loading --------------- */

    /** Starts recording writes. Must be called before the disk is read. */
    synchronized void beginLoad() {
        if (allocate(INITIAL_SLOTS)) {
            state = State.LOADING;
            changesDuringLoad = new ArrayList<>();
        }
    }

    synchronized void load(int hash, long rowId) {
        if (state == State.LOADING) {
            insert(hash, rowId);
        }
    }

    /**
     * Ends the load and replays the writes recorded during it, or evicts the part if the load is incomplete.
     *
     * @param complete whether every entry that existed at the start was loaded
     */
    synchronized void endLoad(boolean complete) {
        if (state == State.LOADING && !complete) {
            evict();
        }
        for (Change change : changesDuringLoad) {
            if (state == State.LOADING && change.isNew) {
                insert(change.hash, change.rowId);
            } else if (state == State.LOADING) {
                erase(change.hash, change.rowId);
            }
        }
        if (state == State.LOADING) {
            state = State.RESIDENT;
            changesDuringLoad = List.of();
        }
    }
}
