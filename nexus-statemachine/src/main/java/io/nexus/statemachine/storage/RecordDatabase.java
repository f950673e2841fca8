package io.nexus.statemachine.storage;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A small RocksDB with one column family and a write-ahead log, behind a {@link NativeHandleGuard}. Thread-safe. */
final class RecordDatabase implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NativeResources natives = new NativeResources("the record store");

    private final NativeHandleGuard guard = new NativeHandleGuard("the record store", natives::close);
    private final RocksDB db;
    private final WriteOptions synced;
    private final WriteOptions unsynced;
    private final ReadOptions readOptions;
    private final WalSyncer walSyncer;

    /** Receives the rows of a scan and returns false to stop it. */
    @FunctionalInterface
    interface Visitor {
        boolean row(byte[] key, byte[] value);
    }

    @FunctionalInterface
    interface Change {
        void fill(WriteBatch batch) throws RocksDBException;
    }

    private RecordDatabase(Path directory, StoreOptions options, Consumer<StorageFailureException> onSyncFailure)
            throws RocksDBException {
        boolean opened = false;
        try {
            synced = register(new WriteOptions().setSync(true));
            unsynced = register(new WriteOptions());
            readOptions = register(new ReadOptions());
            BlockBasedTableConfig table = BlockTables.config(register(BlockTables.cache(options.cacheBytes())))
                    .setFilterPolicy(register(new BloomFilter(10)));
            Options settings = register(
                            new Options(register(VerifiedWals.options()), register(new ColumnFamilyOptions())))
                    .setCreateIfMissing(true)
                    .setWriteBufferSize(options.memtableBytes() / 2)
                    .setMaxWriteBufferNumber(2)
                    .setMaxBackgroundJobs(options.backgroundJobs())
                    .setMaxOpenFiles(128)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    .setTableFormatConfig(table)
                    .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                    .setMaxLogFileSize(1 << 20)
                    .setKeepLogFileNum(2)
                    .setStatsDumpPeriodSec(0)
                    .setStatsPersistPeriodSec(0);
            db = register(RocksDB.open(settings, directory.toString()));
            walSyncer = register(WalSyncer.start("records-wal-sync", WalSyncer.INTERVAL, db::syncWal, onSyncFailure));
            opened = true;
        } finally {
            if (!opened) {
                natives.close();
            }
        }
    }

    static RecordDatabase open(Path directory, StoreOptions options, Consumer<StorageFailureException> onSyncFailure) {
        try {
            PrivateFiles.createDirectories(directory);
            RocksLibrary.load(options.libraryDirectory());
            return new RecordDatabase(directory, options, onSyncFailure);
        } catch (RocksDBException | IOException e) {
            throw new StorageFailureException("cannot open the record store in " + directory, e);
        }
    }

    byte @Nullable [] get(byte[] key) {
        guard.enter();
        try {
            return db.get(readOptions, key);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot read from the record store", e);
        } finally {
            guard.leave();
        }
    }

    void write(Change change, boolean sync) {
        guard.enter();
        try (WriteBatch batch = new WriteBatch()) {
            walSyncer.checkHealthy();
            change.fill(batch);
            db.write(sync ? synced : unsynced, batch);
            if (!sync) {
                walSyncer.markDirty();
            }
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot write to the record store", e);
        } finally {
            guard.leave();
        }
    }

    /** Visits the rows that have the same kind byte as {@code from}, starting at that key. */
    void scan(byte[] from, Visitor visitor) {
        guard.enter();
        try (RocksIterator rows = db.newIterator(readOptions)) {
            rows.seek(from);
            while (rows.isValid() && rows.key()[0] == from[0] && visitor.row(rows.key(), rows.value())) {
                rows.next();
            }
            RocksView.check(rows);
        } finally {
            guard.leave();
        }
    }

    /** Visits all rows of a kind in descending key order. */
    void scanReverse(byte kind, Visitor visitor) {
        guard.enter();
        try (RocksIterator rows = db.newIterator(readOptions)) {
            rows.seekForPrev(new byte[] {(byte) (kind + 1)});
            while (rows.isValid() && rows.key()[0] == kind && visitor.row(rows.key(), rows.value())) {
                rows.prev();
            }
            RocksView.check(rows);
        } finally {
            guard.leave();
        }
    }

    /** Enters the guard for a snapshot, which leaves it when closed. */
    RocksDB enter() {
        guard.enter();
        return db;
    }

    void leave() {
        guard.leave();
    }

    @Override
    public void close() {
        guard.close();
        if (!guard.awaitFreed(CLOSE_TIMEOUT_NANOS)) {
            throw new StorageFailureException("the record store still has readers and will close when they finish");
        }
    }

    private <T extends AutoCloseable> T register(T resource) {
        return natives.add(resource);
    }
}
