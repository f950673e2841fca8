package io.nexus.statemachine.storage;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Owns the segment database and its column families. It translates RocksDB errors to {@link StorageFailureException} and
 * protects the native handles with a {@link NativeHandleGuard}. Thread-safe. Except for opening, callers must hold the
 * guard.
 */
final class RocksColumns {
    static final String ROWS = "rows";
    private static final String SUBSCRIBERS = "subscribers";
    static final String POSITIONS = "positions";
    private static final byte[] FORMAT_KEY = "format".getBytes(StandardCharsets.UTF_8);
    private static final byte[] FORMAT = "nexus-store 2".getBytes(StandardCharsets.UTF_8);
    private static final double MEMTABLE_BLOOM_RATIO = 0.02;
    private static final int COMPACTION_TRIGGER_FILES = 8;
    /** Allows ten minutes of flushes under load, which is how long a full compaction may take. */
    private static final int WRITE_SLOWDOWN_FILES = 64;

    private final NativeResources natives = new NativeResources("the store");

    private final NativeHandleGuard guard = new NativeHandleGuard("the store", natives::close);
    private final RocksDB db;
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final WriteOptions writeOptions;
    private final WalSyncer walSyncer;
    private final FlushOptions flushOptions;
    private final HeapIndex heapIndex;
    private final RareRowCounter rareRows = new RareRowCounter();
    /** Options for reading the latest data by full key. */
    final ReadOptions latest;
    /** Options for iterating over the latest index entries of one subscriber. */
    final ReadOptions latestBySubscriber;
    /** Options for reads that must not wait for the disk. */
    final ReadOptions cached;

    final ReadOptions cachedBySubscriber;

    /** The ids by which a write batch names the column families. */
    final int rowsId;

    final int subscribersId;
    final int positionsId;

    private RocksColumns(Path directory, StoreOptions options, Consumer<StorageFailureException> onSyncFailure)
            throws RocksDBException {
        boolean opened = false;
        heapIndex = new HeapIndex(HeapIndex.limitFor(Runtime.getRuntime().maxMemory()));
        try {
            writeOptions = register(new WriteOptions().setDisableWAL(!options.flushOnClose()));
            flushOptions = register(new FlushOptions().setWaitForFlush(true));
            latest = register(new ReadOptions());
            latestBySubscriber = register(new ReadOptions().setPrefixSameAsStart(true));
            cached = register(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
            cachedBySubscriber =
                    register(new ReadOptions().setPrefixSameAsStart(true).setReadTier(ReadTier.BLOCK_CACHE_TIER));
            List<ColumnFamilyDescriptor> columns = columns(options);
            checkColumns(directory, columns);
            db = RocksDB.open(register(database(options)), directory.toString(), columns, handles);
            natives.add(db);
            handles.forEach(natives::add);
            rowsId = rows().getID();
            subscribersId = subscribers().getID();
            positionsId = positions().getID();
            walSyncer = register(WalSyncer.start("store-wal-sync", WalSyncer.INTERVAL, db::syncWal, onSyncFailure));
            opened = true;
        } finally {
            if (!opened) {
                natives.close();
            }
        }
    }

    static RocksColumns open(Path directory, StoreOptions options, Consumer<StorageFailureException> onSyncFailure) {
        try {
            PrivateFiles.createDirectories(directory);
            RocksLibrary.load(options.libraryDirectory());
            RocksColumns columns = new RocksColumns(directory, options, onSyncFailure);
            try {
                columns.checkFormat();
                return columns;
            } catch (RuntimeException e) {
                columns.guard.close();
                throw e;
            }
        } catch (RocksDBException | IOException e) {
            throw new StorageFailureException("cannot open the store in " + directory, e);
        }
    }

    /* --------------- access --------------- */

    void enter() {
        guard.enter();
    }

    /** Enters the guard. Returns false if the store is closed; the caller must then not call {@link #leave}. */
    boolean tryEnter() {
        return guard.tryEnter();
    }

    void leave() {
        guard.leave();
    }

    /** Rejects new users and waits for current ones; returns false on timeout. */
    boolean close(long nanos) {
        guard.close();
        return guard.awaitFreed(nanos);
    }

    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle rows() {
        return handles.get(1);
    }

    ColumnFamilyHandle subscribers() {
        return handles.get(2);
    }

    ColumnFamilyHandle positions() {
        return handles.get(3);
    }

    /** Writers must update this index after writing to the on-disk subscriber index. */
    HeapIndex heapIndex() {
        return heapIndex;
    }

    /** Writers must count rare rows before writing them and uncount them after deleting them. */
    RareRowCounter rareRows() {
        return rareRows;
    }

    byte @Nullable [] get(ColumnFamilyHandle column, ReadOptions options, byte[] key) {
        try {
            return db.get(column, options, key);
        } catch (RocksDBException e) {
            throw cannotRead(e);
        }
    }

    static RuntimeException cannotRead(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete
                ? new NotCachedException()
                : new StorageFailureException("cannot read from the store", e);
    }

    List<byte @Nullable []> getRows(List<byte[]> keys) {
        try {
            return db.multiGetAsList(latest, Collections.nCopies(keys.size(), rows()), keys);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot read from the store", e);
        }
    }

    void write(WriteBatch batch) {
        walSyncer.checkHealthy();
        try {
            db.write(writeOptions, batch);
            walSyncer.markDirty();
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot write to the store", e);
        }
    }

    void flush() {
        try {
            db.flush(flushOptions, handles);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot flush the store", e);
        }
    }

    StoreFigures figures() {
        try {
            return new StoreFigures(
                    db.getAggregatedLongProperty("rocksdb.total-sst-files-size"),
                    db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"),
                    db.getLongProperty("rocksdb.num-running-compactions"),
                    db.getLongProperty("rocksdb.actual-delayed-write-rate") > 0
                            || db.getLongProperty("rocksdb.is-write-stopped") > 0);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot read the store's statistics", e);
        }
    }

    /* --------------- opening --------------- */

    private DBOptions database(StoreOptions options) {
        // Compaction takes seconds of CPU and no request waits for it, so it runs at low priority.
        Env env = Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
        return VerifiedWals.options()
                .setEnv(env)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Atomic flushes keep rows, index and positions consistent, and each one frees the whole WAL.
                .setAtomicFlush(true)
                // A power failure may tear the WAL. Its intact prefix is an earlier consistent state, from which Raft
                // or the feed catches up.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setMaxTotalWalSize(2 * options.memtableBytes())
                .setAvoidFlushDuringShutdown(!options.flushOnClose())
                .setDbWriteBufferSize(options.memtableBytes())
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setMaxOpenFiles(512)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    private List<ColumnFamilyDescriptor> columns(StoreOptions options) {
        Cache cache = register(BlockTables.cache(options.cacheBytes()));
        BloomFilter bloom = register(new BloomFilter(10));
        BlockBasedTableConfig byKey =
                BlockTables.config(cache).setFilterPolicy(bloom).setWholeKeyFiltering(true);
        BlockBasedTableConfig byPrefix =
                BlockTables.config(cache).setFilterPolicy(bloom).setWholeKeyFiltering(false);
        return List.of(
                column(RocksDB.DEFAULT_COLUMN_FAMILY, options).build(BlockTables.config(cache)),
                column(ROWS.getBytes(StandardCharsets.UTF_8), options)
                        .filteredByKey()
                        .build(byKey),
                column(SUBSCRIBERS.getBytes(StandardCharsets.UTF_8), options)
                        .prefixed()
                        .build(byPrefix),
                column(POSITIONS.getBytes(StandardCharsets.UTF_8), options).build(BlockTables.config(cache)));
    }

    /**
     * Uses universal compaction, triggered at {@value #COMPACTION_TRIGGER_FILES} files. Log truncation forces a flush
     * every few seconds under load, which creates many small files. Each row is rewritten half as often as with leveled
     * compaction, and checking the extra Bloom filters is cheap.
     */
    private Column column(byte[] name, StoreOptions options) {
        return new Column(
                name,
                register(new ColumnFamilyOptions()
                        .setCompactionStyle(CompactionStyle.UNIVERSAL)
                        .setLevel0FileNumCompactionTrigger(COMPACTION_TRIGGER_FILES)
                        .setLevel0SlowdownWritesTrigger(WRITE_SLOWDOWN_FILES)
                        .setLevel0StopWritesTrigger(2 * WRITE_SLOWDOWN_FILES)
                        .setWriteBufferSize(options.memtableBytes() / 2)
                        .setMaxWriteBufferNumber(3)
                        .setCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)));
    }

    private record Column(
            @SuppressWarnings("ArrayRecordComponent") byte[] name, ColumnFamilyOptions options) {
        /** Most rows are not in a memtable, and the filter saves the search of its skip list for them. */
        Column filteredByKey() {
            options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO);
            return this;
        }

        Column prefixed() {
            // Hashes barely compress, so only the oldest files are worth the attempt.
            options.setCompressionType(CompressionType.NO_COMPRESSION)
                    .useFixedLengthPrefixExtractor(DiskKeys.HASH_BYTES)
                    .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO);
            return this;
        }

        ColumnFamilyDescriptor build(BlockBasedTableConfig table) {
            return new ColumnFamilyDescriptor(name, options.setTableFormatConfig(table));
        }
    }

    /** Rejects unknown column families, whose data this version would not maintain. */
    private static void checkColumns(Path directory, List<ColumnFamilyDescriptor> known) throws RocksDBException {
        Set<String> unknown = new TreeSet<>();
        try (Options options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, directory.toString())) {
                unknown.add(new String(name, StandardCharsets.UTF_8));
            }
        }
        for (ColumnFamilyDescriptor column : known) {
            unknown.remove(new String(column.getName(), StandardCharsets.UTF_8));
        }
        if (!unknown.isEmpty()) {
            throw new StorageFailureException("the store in " + directory + " has unknown column families " + unknown);
        }
    }

    private void checkFormat() throws RocksDBException {
        byte[] format = db.get(FORMAT_KEY);
        if (format == null) {
            try (var iterator = db.newIterator(positions(), latest)) {
                iterator.seekToFirst();
                iterator.status();
                if (iterator.isValid()) {
                    throw new StorageFailureException("the store has data but no format marker");
                }
            }
            try (WriteBatch batch = new WriteBatch()) {
                batch.put(FORMAT_KEY, FORMAT);
                write(batch);
            }
            flush();
        } else if (!Arrays.equals(format, FORMAT)) {
            throw new StorageFailureException("the store's format is '" + new String(format, StandardCharsets.UTF_8)
                    + "', but this version supports '" + new String(FORMAT, StandardCharsets.UTF_8) + "'");
        }
    }

    private <T extends AutoCloseable> T register(T resource) {
        return natives.add(resource);
    }
}
