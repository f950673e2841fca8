package io.nexus.statemachine.storage;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/**
 * How rows lie in files. The cache is for rows alone. Indexes and filters stay in memory beside it, three bytes for each
 * allocation, for as long as their file is open: a read needs them all, and to look them up in the cache was a quarter of
 * its time. One filter for a million rows is larger than what a shard of the cache takes, too.
 */
final class BlockTables {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int CACHE_SHARD_BITS = 4;

    private BlockTables() {}

    /** Owned by the caller, who closes it after the database. */
    static Cache cache(long bytes) {
        return new LRUCache(bytes, CACHE_SHARD_BITS);
    }

    static BlockBasedTableConfig config(Cache cache) {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setCacheIndexAndFilterBlocks(false);
    }
}
