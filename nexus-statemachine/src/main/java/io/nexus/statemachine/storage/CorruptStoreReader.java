package io.nexus.statemachine.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the intact segments of a store that has a corrupt file. It changes no data in that store. Not thread-safe. */
public final class CorruptStoreReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptStoreReader.class);
    private static final int OPEN_FILES_MAX = 512;

    /**
     * Matches a failed read of an open file, such as {@code While pread offset 0 len 4096: store/000012.sst: Input/output
     * error}. A disk reports a bad sector in this way, and ZFS and Btrfs a wrong checksum. RocksDB does not pass on the errno,
     * and its text depends on the locale.
     */
    private static final Pattern FAILED_READ =
            Pattern.compile("While (pread|prefetching|reading file sequentially)\\b");

    private final NativeResources natives = new NativeResources("the corrupt store");
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();

    /** Null if the corruption keeps RocksDB from opening the store. */
    private final @Nullable RocksDB db;

    /** Opens the store. The caller has tried to open it as a {@link RocksNodeStore}, which loads the native library. */
    public CorruptStoreReader(Path directory) {
        db = open(directory);
    }

    /** Returns whether a corrupt file or a bad sector caused the failure, as opposed to a full disk or a missing permission. */
    public static boolean isCorruption(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RocksDBException rocks && rocks.getStatus() != null) {
                Status status = rocks.getStatus();
                return status.getCode() == Status.Code.Corruption
                        || (status.getCode() == Status.Code.IOError
                                && FAILED_READ
                                        .matcher(String.valueOf(status.getState()))
                                        .find());
            }
        }
        return false;
    }

    private @Nullable RocksDB open(Path directory) {
        // RocksDB may skip what it cannot read, because the digest of each segment reveals a missing row.
        DBOptions options =
                natives.add(VerifiedWals.options().setParanoidChecks(false).setMaxOpenFiles(OPEN_FILES_MAX));
        ColumnFamilyOptions defaults = natives.add(new ColumnFamilyOptions());
        List<ColumnFamilyDescriptor> columns = Stream.of("default", RocksColumns.ROWS, RocksColumns.POSITIONS)
                .map(name -> new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), defaults))
                .toList();
        try {
            RocksDB opened = natives.add(RocksDB.openReadOnly(options, directory.toString(), columns, handles));
            handles.forEach(natives::add);
            return opened;
        } catch (RocksDBException e) {
            LOG.atWarn().log("No segment of {} is readable: {}", directory, e.getMessage());
            return null;
        }
    }

    /**
     * Copies the rows and the position of the target's segment, if this store has the segment.
     *
     * @return false if the segment is corrupt; the target then stays empty
     * @throws StorageFailureException if the target cannot be written
     */
    public boolean copyTo(SegmentStore target) {
        if (db == null) {
            return false;
        }
        try {
            byte[] position = db.get(handles.get(2), DiskKeys.position(target.segment()));
            if (position != null) {
                copyRows(db, StoredPosition.decode(position), target);
            }
            return true;
        } catch (RocksDBException | DigestMismatchException e) {
            LOG.atWarn().log("Segment {} is unreadable: {}", target.segment(), e.getMessage());
            return false;
        }
    }

    private void copyRows(RocksDB source, StoredPosition stored, SegmentStore target) throws RocksDBException {
        byte[] first = DiskKeys.row(DiskKeys.prefix(target.segment(), stored.generation()), new byte[0]);
        try (Slice end = new Slice(DiskKeys.upperBound(first));
                ReadOptions options = new ReadOptions();
                RocksIterator rows = source.newIterator(handles.get(1), options.setIterateUpperBound(end));
                SegmentStore.Install install = target.install()) {
            for (rows.seek(first); rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                install.put(Arrays.copyOfRange(key, DiskKeys.PREFIX_BYTES, key.length), rows.value());
            }
            rows.status();
            install.finish(stored.position());
        }
    }

    @Override
    public void close() {
        natives.close();
    }
}
