package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.crdt.Position;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Opens copies of a running store's files. An exact copy is what a killed process leaves; a cut one, a power cut. */
class WalRecoveryTest {
    private static final long SEED = 25;
    private static final long MEMTABLE_BYTES = 1 << 20;
    private static final StoreOptions OPTIONS = new StoreOptions(4 << 20, MEMTABLE_BYTES, 2, null, true);

    @TempDir
    Path directory;

    private final Sample.Model model = new Sample.Model(1);
    private Path live;
    private RocksNodeStore store;

    @BeforeEach
    void open() {
        live = directory.resolve("live");
        store = RocksNodeStore.open(live, Sample.RULE, OPTIONS);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void kill_losesNoWrite() throws IOException {
        write(100);
        store.flush();
        write(100);

        assertThat(recover(copyOf(live))).isEqualTo(200);
    }

    @Test
    void tornTail_leavesAConsistentEarlierState() throws IOException {
        write(50);
        store.flush();
        write(100);
        SplittableRandom random = new SplittableRandom(SEED);
        for (int round = 0; round < 4; round++) {
            Path copy = copyOf(live);
            Path wal = wals(copy).get(0);
            truncate(wal, random.nextLong(Files.size(wal) / 2, Files.size(wal)));

            assertThat(recover(copy)).isBetween(51L, 149L);
        }
    }

    @Test
    void lostTailOfAnOlderWal_discardsTheNewerOne() throws IOException, RocksDBException {
        write(50);
        long intactBytes = Files.size(wals(live).get(0));
        write(50);
        RocksColumns columns = store.columns();
        columns.db().pauseBackgroundWork();
        Path copy;
        try (FlushOptions switchOnly = new FlushOptions().setWaitForFlush(false)) {
            columns.db().flush(switchOnly, List.of(columns.rows(), columns.subscribers(), columns.positions()));
            write(50);
            copy = copyOf(live);
        } finally {
            columns.db().continueBackgroundWork();
        }
        assertThat(wals(copy)).hasSize(2);
        truncate(wals(copy).get(0), intactBytes);

        assertThat(recover(copy)).isEqualTo(50);
    }

    @Test
    void lostTailOfAnOlderWalOfTheRecords_discardsTheNewerOne() throws IOException, RocksDBException {
        Path records = directory.resolve("records");
        Path copy;
        long intactBytes;
        try (RecordDatabase database = RecordDatabase.open(records, OPTIONS, failure -> {});
                FlushOptions switchOnly = new FlushOptions().setWaitForFlush(false)) {
            database.write(batch -> batch.put(new byte[] {1}, new byte[] {1}), false);
            intactBytes = Files.size(wals(records).get(0));
            database.write(batch -> batch.put(new byte[] {2}, new byte[] {2}), false);
            RocksDB db = database.enter();
            db.pauseBackgroundWork();
            try {
                db.flush(switchOnly);
                database.write(batch -> batch.put(new byte[] {3}, new byte[] {3}), false);
                copy = copyOf(records);
            } finally {
                db.continueBackgroundWork();
                database.leave();
            }
        }
        assertThat(wals(copy)).hasSize(2);
        truncate(wals(copy).get(0), intactBytes);

        try (RecordDatabase recovered = RecordDatabase.open(copy, OPTIONS, failure -> {})) {
            assertThat(recovered.get(new byte[] {1})).containsExactly(1);
            assertThat(recovered.get(new byte[] {3})).isNull();
        }
    }

    @Test
    void wal_staysBounded_thoughOneColumnFamilyIsNeverWritten() {
        SegmentStore segment = store.segment(2);
        for (int row = 0; row < 1_000; row++) {
            RowUpdate update = Sample.put(Sample.poolKey(row), null, new byte[10_000]);
            segment.commit(Sample.next(segment.position(), 2), List.of(update));
        }

        await().ignoreExceptions().until(() -> walBytes() <= 2 * MEMTABLE_BYTES);
    }

    private void write(int steps) {
        SegmentStore segment = store.segment(1);
        for (int i = 0; i < steps; i++) {
            Position next = Sample.next(segment.position(), 1);
            segment.commit(next, model.step(SEED, next.seq()));
        }
    }

    /** Checks that rows and index are exactly those of the recovered position, and returns its seq. */
    private static long recover(Path copy) {
        try (RocksNodeStore recovered = RocksNodeStore.open(copy, Sample.RULE, OPTIONS)) {
            SegmentStore segment = recovered.segment(1);
            Position position = Objects.requireNonNull(segment.position());
            Sample.Model expected = new Sample.Model(1);
            for (long seq = 1; seq <= position.seq(); seq++) {
                expected.step(SEED, seq);
            }
            assertThat(Sample.text(segment)).isEqualTo(expected.text());
            assertThat(position.digest()).isEqualTo(expected.digest());
            RocksFixture.checkIndex(recovered);
            return position.seq();
        }
    }

    private Path copyOf(Path database) throws IOException {
        Path copy = Files.createTempDirectory(directory, "copy");
        try (Stream<Path> files = Files.list(database)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    private long walBytes() throws IOException {
        long bytes = 0;
        for (Path wal : wals(live)) {
            bytes += Files.size(wal);
        }
        return bytes;
    }

    /** Oldest first. */
    private static List<Path> wals(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static void truncate(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
        }
    }
}
