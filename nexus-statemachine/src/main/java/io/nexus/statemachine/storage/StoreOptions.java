package io.nexus.statemachine.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Resource limits of a node's store.
 *
 * @param cacheBytes decompressed rows, for all segments together; indexes and filters are beside it
 * @param memtableBytes rows not yet flushed, for all segments together; reaching it flushes
 * @param backgroundJobs threads that flush and compact
 * @param libraryDirectory where RocksDB's native library is unpacked to, made if missing; null: the JVM's directory for
 *     temporary files. The first store of a JVM decides.
 * @param flushOnClose false turns the segment store's write-ahead log off, so that closing loses every write since the
 *     last flush, as the worst power cut does: for tests
 */
public record StoreOptions(
        long cacheBytes,
        long memtableBytes,
        int backgroundJobs,
        @Nullable Path libraryDirectory,
        boolean flushOnClose) {
    /** For a node that shall stay under 400 MB. */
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
