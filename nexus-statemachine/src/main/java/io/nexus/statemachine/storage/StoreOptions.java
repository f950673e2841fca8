package io.nexus.statemachine.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Resource limits of a node's store.
 *
 * @param cacheBytes the size of the cache of decompressed rows, shared by all segments; index and filter blocks use
 *     additional memory
 * @param memtableBytes the size of unflushed rows, across all segments, that triggers a flush
 * @param backgroundJobs the number of flush and compaction threads
 * @param libraryDirectory the directory into which RocksDB's native library is unpacked, created if missing, or null
 *     for the JVM's temporary directory. Only the first store opened in a JVM uses this setting.
 * @param flushOnClose false disables the segment store's write-ahead log, so that closing loses every write since the
 *     last flush. Tests use this to simulate a worst-case power failure.
 */
public record StoreOptions(
        long cacheBytes,
        long memtableBytes,
        int backgroundJobs,
        @Nullable Path libraryDirectory,
        boolean flushOnClose) {
    /** The default limits, sized for a node that must stay under 400 MB of memory. */
    public static final StoreOptions DEFAULT = new StoreOptions(64L << 20, 32L << 20, 3, null, true);

    public StoreOptions {
        if (cacheBytes < 1 << 20 || memtableBytes < 1 << 20 || backgroundJobs < 1) {
            throw new IllegalArgumentException("store options are too small: cache/memtable " + cacheBytes + "/"
                    + memtableBytes + " bytes, " + backgroundJobs + " jobs");
        }
    }

    public StoreOptions withLibraryDirectory(Path directory) {
        return new StoreOptions(cacheBytes, memtableBytes, backgroundJobs, directory, flushOnClose);
    }

    public StoreOptions losingOnClose() {
        return new StoreOptions(cacheBytes, memtableBytes, backgroundJobs, libraryDirectory, false);
    }
}
