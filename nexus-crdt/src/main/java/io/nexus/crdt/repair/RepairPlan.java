package io.nexus.crdt.repair;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.crdt.repair.Expansion.RowId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The requesting side of a repair. It queries a {@link RepairSource}, one request at a time, to find the changes that
 * make the local rows equal to the source's. It gives up when a full transfer is cheaper, and holds at most
 * {@link #BYTES_MAX} of rows.
 */
public final class RepairPlan {
    /** The maximum number of ranges per request. With sixteen subranges each, a response stays below 64 KB. */
    public static final int RANGES_AT_ONCE = 16;
    /** The maximum number of keys per request. */
    public static final int KEYS_AT_ONCE = 128;
    /** The size limit for corrected rows, which are written in one batch. */
    public static final long BYTES_MAX = 16L << 20;
    /** If more than one row in this many differs, a full transfer is cheaper. */
    private static final int FULL_FETCH_DIVISOR = 5;

    private final SortedRows localRows;
    private final RangePrint before;
    private final RangePrint target;
    private final Deque<RangePrint> rangesToExpand = new ArrayDeque<>();
    private final Deque<byte[]> keysToFetch = new ArrayDeque<>();
    private final Map<ByteBuffer, RowChange> corrections = new TreeMap<>(RepairPlan::compareKeys);
    private Digest digest;
    private long count;
    private long differing;
    private long bytes;

    /** The caller's next action. */
    public sealed interface Next {
        /** Ask the source to expand these ranges, whose fingerprints came from the source. */
        record Expand(List<RangePrint> ranges) implements Next {}

        @SuppressWarnings("ArrayRecordComponent")
        record Fetch(List<byte[]> keys) implements Next {}

        /** Apply these changes, which are in key order, to make the local rows equal to the source's. */
        record Correct(List<RowChange> changes) implements Next {}

        /** Too many rows differ, so transfer the whole segment instead. */
        record TooMuch() implements Next {}

        /** The source's responses do not match its digest. */
        record NotWhatItSaid() implements Next {}
    }

    /**
     * Starts a repair.
     *
     * @param localRows the rows to correct
     * @param before the recounted fingerprint of the local rows
     * @param target the recounted fingerprint of the source's rows
     */
    public RepairPlan(SortedRows localRows, RangePrint before, RangePrint target) {
        this.localRows = localRows;
        this.before = before;
        this.target = target;
        this.digest = before.digest();
        this.count = before.count();
        if (!before.sameRows(target)) {
            rangesToExpand.add(target);
        }
    }

    public Next next() {
        if (differing + rangesToExpand.size() > Math.max(before.count(), target.count()) / FULL_FETCH_DIVISOR
                || bytes > BYTES_MAX) {
            boolean isFirstRound = rangesToExpand.size() == 1 && differing == 0;
            if (!isFirstRound) {
                return new Next.TooMuch();
            }
        }
        if (!rangesToExpand.isEmpty()) {
            List<RangePrint> ranges = new ArrayList<>(RANGES_AT_ONCE);
            while (ranges.size() < RANGES_AT_ONCE && !rangesToExpand.isEmpty()) {
                ranges.add(rangesToExpand.remove());
            }
            return new Next.Expand(ranges);
        }
        if (!keysToFetch.isEmpty()) {
            List<byte[]> keys = new ArrayList<>(KEYS_AT_ONCE);
            while (keys.size() < KEYS_AT_ONCE && !keysToFetch.isEmpty()) {
                keys.add(keysToFetch.remove());
            }
            return new Next.Fetch(keys);
        }
        boolean reached = digest.equals(target.digest()) && count == target.count();
        return reached ? new Next.Correct(List.copyOf(corrections.values())) : new Next.NotWhatItSaid();
    }

    /** Handles the response to {@link Next.Expand} by comparing it with the local rows. */
    public Next expanded(List<Expansion> expansions) {
        for (Expansion expansion : expansions) {
            if (expansion instanceof Expansion.Parts parts) {
                for (RangePrint part : parts.parts()) {
                    if (!RangePrint.of(localRows, part.range()).sameRows(part)) {
                        rangesToExpand.add(part);
                    }
                }
            } else if (expansion instanceof Expansion.Ids ids) {
                compare(ids);
            }
        }
        return next();
    }

    /** Handles the source's response to {@link Next.Fetch}. */
    public Next fetched(List<RowChange> rows) {
        for (RowChange row : rows) {
            byte[] value = row.value();
            if (value == null) {
                throw new CorruptBytesException("the repair source lacks a row that it listed");
            }
            if (corrections.put(ByteBuffer.wrap(row.key()), row) != null) {
                throw new CorruptBytesException("the source sent a row twice");
            }
            digest = digest.plus(Digest.of(row.key(), value));
            count++;
            bytes += RowCodec.size(row);
        }
        return next();
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each key wraps a whole array.
    private void compare(Expansion.Ids sourceIds) {
        Map<ByteBuffer, Digest> missing = new TreeMap<>(RepairPlan::compareKeys);
        for (RowId id : sourceIds.ids()) {
            missing.put(ByteBuffer.wrap(id.key()), id.digest());
        }
        localRows.scan(sourceIds.range(), (key, value) -> {
            Digest localDigest = Digest.of(key, value);
            ByteBuffer name = ByteBuffer.wrap(key);
            Digest other = missing.get(name);
            if (localDigest.equals(other)) {
                missing.remove(name);
                return;
            }
            digest = digest.minus(localDigest);
            count--;
            if (other == null) {
                differing++;
                bytes += key.length;
                corrections.put(name, new RowChange(key, null));
            }
        });
        differing += missing.size();
        missing.keySet().forEach(key -> keysToFetch.add(key.array()));
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each key wraps a whole array.
    private static int compareKeys(ByteBuffer a, ByteBuffer b) {
        return java.util.Arrays.compareUnsigned(a.array(), b.array());
    }
}
