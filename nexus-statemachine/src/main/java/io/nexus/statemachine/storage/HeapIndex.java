package io.nexus.statemachine.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An on-heap copy of the subscriber index. Every replica searches the index for each command, and a search on disk
 * costs more than the rest of a lookup.
 *
 * <p>The hash space is split into {@value #PARTS} equal parts. A part is resident entirely or not at all, so a miss is
 * authoritative. An entry takes 12 bytes, in tables that are 50 to 80 percent full. At the memory limit, a part that
 * must grow is evicted and searched on disk until {@link HeapIndexLoader} reloads it.
 *
 * <p>Entries change after their rows and before the write returns. A reader that finds an entry without a row must
 * reread both from a snapshot, see {@link RocksNodeStore#holdings}.
 *
 * <p>Thread-safe. A call blocks at most for the time needed to copy one part.
 */
final class HeapIndex {
    static final int PARTS = 256;
    private static final int KEY_SUFFIX_BYTES = Integer.BYTES;
    /** 2^64 divided by the golden ratio (D. E. Knuth, "The Art of Computer Programming" 3, 6.4). */
    private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** The heap that a node needs under load whatever it stores, including the young generation. */
    private static final long WORKING_HEAP_BYTES = 256L << 20;

    private final HeapIndexPart[] parts = new HeapIndexPart[PARTS];
    private final RowIds rowIds = new RowIds();

    /**
     * @param bytes the heap limit, excluding a few dozen bytes per pool
     */
    HeapIndex(long bytes) {
        AtomicLong left = new AtomicLong(bytes);
        Arrays.setAll(parts, part -> new HeapIndexPart(left));
    }

    /**
     * Returns the index's share of a heap: a third of what exceeds the working heap, but at least an eighth. A heap of
     * 1 GiB indexes ten million allocations.
     */
    static long limitFor(long heapBytes) {
        return Math.max(heapBytes / 8, (heapBytes - WORKING_HEAP_BYTES) / 3);
    }

    /**
     * An entry of the index.
     *
     * @param rowKey the row's on-disk key, including segment and generation; must not be modified
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(long hash, byte[] rowKey) {}

    /** Returns the subscriber's row keys in order, or null if the part is not resident. */
    @Nullable
    List<byte[]> find(long hash) {
        long[] rows = part(hash).find(slotHash(hash));
        if (rows == null) {
            return null;
        }
        List<byte[]> found = new ArrayList<>(rows.length);
        for (long row : rows) {
            found.add(rowIds.rowKey(row));
        }
        if (rows.length > 1) {
            found.sort(Arrays::compareUnsigned);
        }
        return found;
    }

    /** Returns true if the entry's part is resident but does not contain the entry. */
    boolean lacks(Entry entry) {
        List<byte[]> found = find(entry.hash);
        return found != null && found.stream().noneMatch(rowKey -> Arrays.equals(rowKey, entry.rowKey));
    }

    /**
     * Applies a write. Additions come first, so a subscriber that changes address is never seen without one.
     *
     * @param removed disjoint from the added entries
     */
    void change(List<Entry> added, List<Entry> removed) {
        add(added);
        for (Entry entry : removed) {
            part(entry.hash).remove(slotHash(entry.hash), rowIds.of(entry.rowKey));
        }
        if (!removed.isEmpty()) {
            add(added); // a removal may have hit an added entry with the same row and a colliding hash
        }
    }

    private void add(List<Entry> entries) {
        for (Entry entry : entries) {
            part(entry.hash).add(slotHash(entry.hash), rowIds.of(entry.rowKey));
        }
    }

    int residentParts() {
        return (int) Arrays.stream(parts).filter(HeapIndexPart::isResident).count();
    }

    boolean isResident(int part) {
        return parts[part].isResident();
    }

    /** Reads the current on-disk entries in an inclusive, unsigned hash range. */
    interface Disk {
        /** Passes the entries to the consumer. Returns false if the store is closed. */
        boolean read(long from, long to, Consumer<Entry> entries);
    }

    /**
     * Loads a part from disk while writes continue. Only one thread may load at a time.
     *
     * @return false if the memory limit was reached or the store is closed
     */
    boolean load(int part, Disk disk) {
        int bits = Integer.numberOfTrailingZeros(PARTS);
        long from = (long) part << (Long.SIZE - bits);
        boolean complete = false;
        parts[part].beginLoad();
        try {
            complete = disk.read(
                    from,
                    from | -1L >>> bits,
                    entry -> parts[part].load(slotHash(entry.hash), rowIds.of(entry.rowKey)));
        } finally {
            parts[part].endLoad(complete);
        }
        return isResident(part);
    }

    private HeapIndexPart part(long hash) {
        return parts[(int) (hash >>> (Long.SIZE - Integer.numberOfTrailingZeros(PARTS)))];
    }

    /** Hashes the bits that do not select the part. The rows resolve collisions (one pair in 10^12). */
    private static int slotHash(long hash) {
        return (int) (((hash << Integer.numberOfTrailingZeros(PARTS)) * HASH_MULTIPLIER) >>> Integer.SIZE);
    }

    /** Packs a row key into a long: an interned id for its prefix, of which there are few, and its last four bytes. */
    private static final class RowIds {
        private final Map<ByteBuffer, Integer> numbers = new ConcurrentHashMap<>();
        private volatile byte[][] keyPrefixes = new byte[16][];

        long of(byte[] rowKey) {
            int length = rowKey.length - KEY_SUFFIX_BYTES;
            ByteBuffer key = ByteBuffer.wrap(rowKey);
            Integer number = numbers.get(key.slice(0, length));
            return (long) (number == null ? number(Arrays.copyOf(rowKey, length)) : number) << Integer.SIZE
                    | Integer.toUnsignedLong(key.getInt(length));
        }

        private synchronized int number(byte[] keyPrefix) {
            ByteBuffer key = ByteBuffer.wrap(keyPrefix);
            Integer known = numbers.get(key);
            if (known != null) {
                return known;
            }
            int number = numbers.size() + 1; // row id 0 marks a free slot
            byte[][] all =
                    number < keyPrefixes.length ? keyPrefixes : Arrays.copyOf(keyPrefixes, 2 * keyPrefixes.length);
            all[number] = keyPrefix;
            keyPrefixes = all;
            numbers.put(key, number);
            return number;
        }

        byte[] rowKey(long rowId) {
            byte[] keyPrefix = keyPrefixes[(int) (rowId >>> Integer.SIZE)];
            return ByteBuffer.allocate(keyPrefix.length + KEY_SUFFIX_BYTES)
                    .put(keyPrefix)
                    .putInt((int) rowId)
                    .array();
        }
    }
}
