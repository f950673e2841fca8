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
 * The subscriber index once more, in the heap: a search through the files of the store costs more than all else that a
 * lookup does, and each member of a group has one for each command.
 *
 * <p>The hashes are cut into {@value #PARTS} parts of equal size. Each is kept whole or not at all, so that what is not found is
 * not there. An entry takes 12 bytes, in tables that are half to four fifths full. Beyond the limit, parts that would have
 * to grow are given up: their subscribers are searched for on disk. See {@link HeapIndexLoader} for when they come back.
 *
 * <p>Entries change after the rows that they lead to and before the write is said to be done. A reader may meet one whose row
 * has gone, and must then read both at one moment, see {@link RocksNodeStore#holdings}.
 *
 * <p>Thread-safe, blocks for no longer than it takes to copy a part.
 */
final class HeapIndex {
    static final int PARTS = 256;
    private static final int KEY_SUFFIX_BYTES = Integer.BYTES;
    /** 2^64 divided by the golden ratio (D. E. Knuth, "The Art of Computer Programming" 3, 6.4). */
    private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final HeapIndexPart[] parts = new HeapIndexPart[PARTS];
    private final RowIds rowIds = new RowIds();

    /** @param bytes of heap at most, but for some dozen for each pool */
    HeapIndex(long bytes) {
        AtomicLong left = new AtomicLong(bytes);
        Arrays.setAll(parts, part -> new HeapIndexPart(left));
    }

    /**
     * An entry of the index.
     *
     * @param rowKey as it lies on disk, with segment and generation; not to be modified
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(long hash, byte[] rowKey) {}

    /** The keys of the subscriber's rows, in their order; null if it is not known here. */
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

    /** True if the entry should be here and is not. */
    boolean lacks(Entry entry) {
        List<byte[]> found = find(entry.hash);
        return found != null && found.stream().noneMatch(rowKey -> Arrays.equals(rowKey, entry.rowKey));
    }

    /**
     * What a write changed. New entries come first: a subscriber who moves is never seen with none.
     *
     * @param removed none of which is among the new ones
     */
    void change(List<Entry> added, List<Entry> removed) {
        add(added);
        for (Entry entry : removed) {
            part(entry.hash).remove(slotHash(entry.hash), rowIds.of(entry.rowKey));
        }
        if (!removed.isEmpty()) {
            add(added); // one may have gone with the entry of another subscriber, who had the same row and looks
            // the same here
        }
    }

    private void add(List<Entry> entries) {
        for (Entry entry : entries) {
            part(entry.hash).add(slotHash(entry.hash), rowIds.of(entry.rowKey));
        }
    }

    /** How many parts are kept. */
    int residentParts() {
        return (int) Arrays.stream(parts).filter(HeapIndexPart::isResident).count();
    }

    boolean isResident(int part) {
        return parts[part].isResident();
    }

    /** The entries from one hash to another, both included and compared without sign, as they are now. */
    interface Disk {
        /** @return false if the store is closed */
        boolean read(long from, long to, Consumer<Entry> entries);
    }

    /**
     * Takes a part that is not kept over from the disk, while others may write. For one thread at a time.
     *
     * @return false if it is not kept now either: there is no room, or the store is closed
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

    /** Of the bits that do not choose the part. Two subscribers in a million million have the same: their rows tell. */
    private static int slotHash(long hash) {
        return (int) ((hash << Integer.numberOfTrailingZeros(PARTS)) * HASH_MULTIPLIER >>> Integer.SIZE);
    }

    /** A row's key as one number: its last four bytes, and a number for all before them, which few rows differ in. */
    private static final class RowIds {
        private final Map<ByteBuffer, Integer> numbers = new ConcurrentHashMap<>();
        private volatile byte[][] keyPrefixes = new byte[16][];

        long of(byte[] rowKey) {
            int length = rowKey.length - KEY_SUFFIX_BYTES;
            ByteBuffer key = ByteBuffer.wrap(rowKey);
            Integer number = numbers.get(key.slice(0, length));
            return (long) (number == null ? number(Arrays.copyOf(rowKey, length)) : number) << Integer.SIZE
                    | key.getInt(length) & 0xffff_ffffL;
        }

        private synchronized int number(byte[] keyPrefix) {
            ByteBuffer key = ByteBuffer.wrap(keyPrefix);
            Integer known = numbers.get(key);
            if (known != null) {
                return known;
            }
            int number = numbers.size() + 1; // no place is 0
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
