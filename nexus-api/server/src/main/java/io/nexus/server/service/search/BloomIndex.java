package io.nexus.server.service.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a search which parts of an ordered table it must read. A <em>chunk</em> is a key range of about
 * {@value #CHUNK_ROWS} rows, and has a Bloom filter of their {@linkplain SearchTerms terms}.
 *
 * <p>A write only adds terms, so the index never misses a row, but the reader must check each row. A chunk drops its filter
 * when the filter is full, or when many of its rows are gone. Every search then reads that chunk, until {@link #refresh} has built a new filter from the
 * current rows. A new index is one chunk without a filter.
 *
 * <p>Thread-safe, but only one thread may refresh.
 */
final class BloomIndex {
    static final int CHUNK_ROWS = 256;
    private static final byte[] FIRST_KEY = {};

    private final Table table;
    private final AtomicLong bytesLeft;
    private final NavigableMap<byte[], Chunk> chunks = new TreeMap<>(Arrays::compareUnsigned);

    /** The rows to index. */
    interface Table {
        /** Visits the rows from this key on, in unsigned key order, until the visitor returns false. Blocks on disk. */
        void scan(byte[] from, BiPredicate<byte[], Searchable> visitor);
    }

    /**
     * A key range that may have a match.
     *
     * @param to exclusive
     * @param isIndexed false if the chunk has no filter, so that a match is unlikely
     */
    @SuppressWarnings("ArrayRecordComponent") // ranges are never compared
    record Range(Table table, byte[] from, byte[] to, boolean isIndexed) {
        void scan(BiPredicate<byte[], Searchable> visitor) {
            table.scan(from, (key, row) -> Arrays.compareUnsigned(key, to) < 0 && visitor.test(key, row));
        }
    }

    private record Write(
            @SuppressWarnings("ArrayRecordComponent") byte[] key, Supplier<Searchable> row) {}

    private static final class Chunk {
        @Nullable
        BloomFilter filter;
        /** The rows that have been deleted since the filter was built. */
        int removals;
        /** Not null during a rebuild, whose scan may miss these writes. */
        @Nullable
        List<Write> writesDuringRebuild;
    }

    /** @param bytesLeft the remaining memory budget, which the indexes of a node share */
    BloomIndex(Table table, AtomicLong bytesLeft) {
        this.table = table;
        this.bytesLeft = bytesLeft;
        chunks.put(FIRST_KEY, new Chunk());
    }

    /** Indexes a row, which must already be visible in the table. A chunk without a filter does not decode it. */
    synchronized void add(byte[] key, Supplier<Searchable> row) {
        Chunk chunk = chunkOf(key).getValue();
        BloomFilter filter = chunk.filter;
        if (filter != null) {
            SearchTerms.of(row.get(), filter::add);
            if (filter.isFull()) {
                dropFilter(chunk);
            }
        } else if (chunk.writesDuringRebuild != null) {
            chunk.writesDuringRebuild.add(new Write(key, row));
        }
    }

    /** Counts a deleted row, so that the filters of a deleted pool return their memory to the budget. */
    synchronized void remove(byte[] key) {
        Chunk chunk = chunkOf(key).getValue();
        if (++chunk.removals >= CHUNK_ROWS / 4) {
            dropFilter(chunk);
        }
    }

    /** Forgets all rows. The owner calls it after the table has changed without {@link #add}. */
    synchronized void reset() {
        chunks.values().forEach(this::dropFilter);
        chunks.clear();
        chunks.put(FIRST_KEY, new Chunk());
    }

    /** Returns the parts of a key range in which a row may have all terms of at least one alternative. */
    synchronized List<Range> candidates(byte[] from, byte[] to, List<long[]> alternatives) {
        List<Range> ranges = new ArrayList<>();
        chunks.subMap(chunkOf(from).getKey(), to).forEach((start, chunk) -> {
            if (mayMatch(chunk.filter, alternatives)) {
                byte[] end = chunks.higherKey(start);
                ranges.add(new Range(
                        table,
                        Arrays.compareUnsigned(start, from) > 0 ? start : from,
                        end != null && Arrays.compareUnsigned(end, to) < 0 ? end : to,
                        chunk.filter != null));
            }
        });
        return ranges;
    }

    private static boolean mayMatch(@Nullable BloomFilter filter, List<long[]> alternatives) {
        for (long[] terms : alternatives) {
            if (filter == null || filter.mayContainAll(terms)) {
                return true;
            }
        }
        return false;
    }

    /** Builds the missing filters in one pass, until memory runs out or {@code shouldStop} says so. Blocks on disk. */
    void refresh(BooleanSupplier shouldStop) {
        Map.Entry<byte[], Chunk> next = nextWithoutFilter(FIRST_KEY, true);
        while (next != null && bytesLeft.get() > 0 && !shouldStop.getAsBoolean()) {
            rebuild(next.getKey(), next.getValue());
            next = nextWithoutFilter(next.getKey(), false);
        }
    }

    private synchronized Map.@Nullable Entry<byte[], Chunk> nextWithoutFilter(byte[] from, boolean inclusive) {
        for (Map.Entry<byte[], Chunk> entry : chunks.tailMap(from, inclusive).entrySet()) {
            if (entry.getValue().filter == null) {
                return Map.entry(entry.getKey(), entry.getValue());
            }
        }
        return null;
    }

    /** Builds the filter of a chunk's first rows. Further rows become a new chunk without a filter. */
    private void rebuild(byte[] start, Chunk chunk) {
        List<Write> writes = new ArrayList<>();
        byte[] end;
        synchronized (this) {
            chunk.writesDuringRebuild = writes;
            chunk.removals = 0;
            end = chunks.higherKey(start);
        }
        try {
            List<byte[]> keys = new ArrayList<>();
            LongStream.Builder terms = LongStream.builder();
            table.scan(start, (key, row) -> {
                if (end != null && Arrays.compareUnsigned(key, end) >= 0) {
                    return false;
                }
                keys.add(key.clone());
                SearchTerms.of(row, terms);
                return keys.size() <= CHUNK_ROWS;
            });
            BloomFilter filter = new BloomFilter(terms.build().toArray());
            synchronized (this) {
                if (chunk.equals(chunks.get(start))) { // otherwise the index was reset
                    chunk.writesDuringRebuild = null;
                    chunk.filter = filter;
                    bytesLeft.addAndGet(-filter.bytes());
                    if (keys.size() > CHUNK_ROWS) {
                        chunks.put(keys.get(CHUNK_ROWS), new Chunk());
                    }
                    writes.forEach(write -> add(write.key, write.row));
                }
            }
        } finally {
            synchronized (this) {
                chunk.writesDuringRebuild = null;
            }
        }
    }

    private Map.Entry<byte[], Chunk> chunkOf(byte[] key) {
        return Objects.requireNonNull(chunks.floorEntry(key));
    }

    private void dropFilter(Chunk chunk) {
        if (chunk.filter != null) {
            bytesLeft.addAndGet(chunk.filter.bytes());
            chunk.filter = null;
        }
    }
}
