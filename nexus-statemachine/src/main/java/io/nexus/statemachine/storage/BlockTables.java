package io.nexus.statemachine.storage;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.HyperClockCache;

/**
 * Configures RocksDB's table files. The block cache holds only rows. Index and filter blocks (three bytes per
 * allocation) stay in memory while their file is open: every read needs them, and cache lookups for them would take a
 * quarter of its time.
 *
 * <p>Reading a row is the largest part of a lookup. A Bloom filter for each memtable saves the search of its skip list, and the block
 * cache is RocksDB's lock-free {@code HyperClockCache}. Neither changes a file. The files have {@code format_version} 7, because a newer
 * library's default could prevent a rollback.
 *
 * <p>Three alternatives are not used. {@code multiGet} for 32 lookups of a stream saves 11 to 15 % of a read's CPU time, but that is
 * about 5 % of a lookup and needs a second path through validation, index and store. A hash index in each data block, and reading into a
 * reused array or a direct buffer, each save 3 to 5 %, which is close to the measurement's noise. LZ4 instead of Zstandard for the oldest
 * files saves 25 % if the rows exceed the cache, but the rows then take half as much disk space again. The figures are the thread CPU
 * time of random reads among 300,000 generated rows of 130 bytes, with the variants taking turns in one process.
 */
final class BlockTables {
    /** A cache miss decompresses one block. With 16 KiB it takes three times as long, and the files are barely smaller. */
    private static final int BLOCK_BYTES = 4 << 10;

    /** The format that the releases write. A newer library's default could prevent a rollback. */
    private static final int FORMAT_VERSION = 7;

    private static final int AUTOMATIC_ENTRY_SIZE = 0;
    private static final int AUTOMATIC_SHARD_BITS = -1;

    private BlockTables() {}

    /**
     * Creates a block cache. A hit in a clock cache takes no lock and moves no list entry, as one in an LRU cache does.
     * The caller must close it after closing the database.
     */
    static Cache cache(long bytes) {
        return new HyperClockCache(bytes, AUTOMATIC_ENTRY_SIZE, AUTOMATIC_SHARD_BITS, false);
    }

    static BlockBasedTableConfig config(Cache cache) {
        return new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setCacheIndexAndFilterBlocks(false);
    }
}
