package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.RocksDBException;

class RocksNodeStoreTest extends NodeStoreContract {
    @TempDir
    Path directory;

    @Override
    protected NodeStore create() {
        return RocksFixture.open(directory);
    }

    @Override
    protected NodeStore crash() {
        store.close();
        return create();
    }

    @AfterEach
    void index_hasNothingButTheAllocations() {
        RocksFixture.checkIndex((RocksNodeStore) store);
    }

    @Test
    void close_withoutFlushOnClose_loses_andWithItKeeps() {
        SegmentStore segment = store.segment(1);
        segment.commit(Sample.next(null, 1), List.of(Sample.put(Sample.poolKey(1), null, Sample.value(1))));
        store = crash();
        assertThat(store.segment(1).position()).isNull();
        store.close();

        StoreOptions keeping = StoreOptions.DEFAULT.withLibraryDirectory(directory.resolve("unused"));
        store = RocksNodeStore.open(directory.resolve("store"), Sample.RULE, keeping);
        store.segment(1).commit(Sample.next(null, 1), List.of(Sample.put(Sample.poolKey(1), null, Sample.value(1))));
        store = crash();
        assertThat(store.segment(1).get(Sample.poolKey(1))).isEqualTo(Sample.value(1));
    }

    @Test
    void open_anotherFormat_isRefused() throws Exception {
        RocksColumns columns = ((RocksNodeStore) store).columns();
        columns.db().put("format".getBytes(StandardCharsets.UTF_8), "nexus-store 1".getBytes(StandardCharsets.UTF_8));
        columns.flush();
        store.close();
        assertThatThrownBy(this::create)
                .isInstanceOf(StorageFailureException.class)
                .hasMessageContaining("nexus-store 1");
        assertThatThrownBy(this::create).as("still refused, and not locked").hasMessageContaining("nexus-store 1");
    }

    @Test
    void open_unknownColumnFamily_isRefused() throws RocksDBException {
        RocksColumns columns = ((RocksNodeStore) store).columns();
        columns.db()
                .createColumnFamily(new ColumnFamilyDescriptor("history".getBytes(StandardCharsets.UTF_8)))
                .close();
        store.close();
        assertThatThrownBy(this::create)
                .isInstanceOf(StorageFailureException.class)
                .hasMessageContaining("history");
    }

    @Test
    void everySubscriber_isFound_fromTheFirstMomentOn_howeverManyThereAre() {
        int subscribers = 60_000; // more than are read at once
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < subscribers; i++) {
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(hash(i), 1)));
        }
        store.segment(1).commit(Sample.next(null, 1), rows);
        store.flush();
        store.close();
        store = RocksNodeStore.open(directory.resolve("store"), Sample.RULE, StoreOptions.DEFAULT.losingOnClose());

        HeapIndex heapIndex = ((RocksNodeStore) store).columns().heapIndex();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < subscribers; i++) {
                List<byte[]> keys = new ArrayList<>();
                store.segment(1).holdings(hash(i), (key, value) -> keys.add(key));
                assertThat(keys).containsExactly(Sample.allocationKey(i));
            }
            await().until(() -> heapIndex.residentParts() == HeapIndex.PARTS);
        }
    }

    @Test
    void whoMovesWhileTheIndexIsRead_isFoundWhereHeIs() {
        int subscribers = 150_000;
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < subscribers; i++) {
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(hash(i), 1)));
        }
        store.segment(1).commit(Sample.next(null, 1), rows);
        store.flush();
        store.close();
        store = RocksNodeStore.open(directory.resolve("store"), Sample.RULE, StoreOptions.DEFAULT.losingOnClose());

        HeapIndex heapIndex = ((RocksNodeStore) store).columns().heapIndex();
        SegmentStore segment = store.segment(1);
        int moved = 0;
        while (moved < subscribers / 2 || heapIndex.residentParts() < HeapIndex.PARTS) {
            int last = Math.min(moved + 100, subscribers);
            List<RowUpdate> moves = new ArrayList<>();
            for (int i = moved; i < last; i++) {
                moves.add(new RowUpdate(Sample.allocationKey(i), Sample.allocation(hash(i), 1), null));
                moves.add(Sample.put(Sample.allocationKey(subscribers + i), null, Sample.allocation(hash(i), 2)));
            }
            segment.commit(Sample.next(segment.position(), 1), moves);
            moved = last;
        }
        for (int i = 0; i < subscribers; i++) {
            byte[] key = Sample.allocationKey(i < moved ? subscribers + i : i);
            assertThat(heapIndex.find(hash(i))).hasSize(1);
            List<byte[]> keys = new ArrayList<>();
            segment.holdings(hash(i), (found, value) -> keys.add(found));
            assertThat(keys).containsExactly(key);
        }
    }

    private static long hash(int subscriber) {
        return new SplittableRandom(subscriber).nextLong();
    }

    @Test
    void cached_findsWhatIsInMemory_andSaysSoOfTheRest() {
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) { // more than one block, as opening reads the first
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(i, i)));
        }
        store.segment(1).commit(Sample.next(null, 1), rows);
        byte[] key = Sample.allocationKey(4_000);
        byte[] row = Sample.allocation(4_000, 4_000);
        assertThat(store.cached().segment(1).get(key)).isEqualTo(row);
        assertThat(cachedHoldings(4_000)).containsExactly(Sample.line(key, row));

        store.flush();
        store = crash();
        assertThatThrownBy(() -> store.cached().segment(1).get(key)).isInstanceOf(NotCachedException.class);
        assertThatThrownBy(() -> cachedHoldings(4_000)).isInstanceOf(NotCachedException.class);

        assertThat(store.segment(1).get(key)).isEqualTo(row);
        assertThat(Sample.held(store, 4_000)).hasSize(1);
        assertThat(store.cached().segment(1).get(key)).as("read a moment ago").isEqualTo(row);
        assertThat(cachedHoldings(4_000)).containsExactly(Sample.line(key, row));
    }

    @Test
    void cached_doesNotReadHundredsOfRows_ofOneSubscriber() {
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(7, i)));
        }
        store.segment(1).commit(Sample.next(null, 1), rows);

        assertThatThrownBy(() -> cachedHoldings(7)).isInstanceOf(NotCachedException.class);
        assertThat(Sample.held(store, 7)).hasSize(300);
    }

    private List<String> cachedHoldings(long hash) {
        List<String> found = new ArrayList<>();
        store.cached().holdings(hash, (segment, key, value) -> found.add(Sample.line(key, value)));
        return found;
    }

    @Test
    void open_twice_isRefused() {
        assertThatThrownBy(this::create).isInstanceOf(StorageFailureException.class);
    }

    @Test
    void open_damagedFile_fails() throws Exception {
        SegmentStore segment = store.segment(1);
        segment.commit(Sample.next(null, 1), List.of(Sample.put(Sample.poolKey(1), null, Sample.value(1))));
        store.flush();
        store.close();
        try (var files = Files.list(directory.resolve("store"))) {
            for (Path file : files.filter(f -> f.toString().endsWith(".sst")).toList()) {
                Files.delete(file);
            }
        }
        assertThatThrownBy(this::create).isInstanceOf(StorageFailureException.class);
    }

    @Test
    void close_whileSomebodyReads_waitsAndDoesNotFreeUnderThem() throws Exception {
        SegmentStore segment = store.segment(1);
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(i, i)));
        }
        segment.commit(Sample.next(null, 1), rows);
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch closing = new CountDownLatch(1);
        List<String> seen = new ArrayList<>();
        Thread reader = new Thread(() -> segment.scan(new byte[0], (key, value) -> {
            seen.add(Sample.line(key, value));
            reading.countDown();
            try {
                closing.await(10, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        SegmentStore.StoreSnapshot snapshot = Objects.requireNonNull(segment.snapshot());
        reader.start();
        reading.await();
        Thread closer = new Thread(store::close);
        closer.start();
        await("the gate is closed").until(() -> {
            boolean open = ((RocksNodeStore) store).columns().tryEnter();
            if (open) {
                ((RocksNodeStore) store).columns().leave();
            }
            return !open;
        });
        closing.countDown();
        reader.join();
        assertThat(seen).hasSize(1000);
        assertThat(closer.isAlive()).isTrue();
        assertThat(Sample.text(snapshot)).as("a snapshot can still be read").hasSize(1000);
        snapshot.close();
        snapshot.close();
        closer.join();
        assertThatThrownBy(() -> snapshot.get(Sample.poolKey(1))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void figures_sayWhatIsInMemoryAndWhatOnDisk() {
        StoreFigures before = store.figures();
        SegmentStore segment = store.segment(1);
        List<RowUpdate> rows = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            rows.add(Sample.put(Sample.allocationKey(i), null, Sample.allocation(i, i)));
        }
        segment.commit(Sample.next(null, 1), rows);
        long unflushed = store.figures().unflushedBytes();
        assertThat(unflushed).isGreaterThan(before.unflushedBytes());
        store.flush();
        assertThat(store.figures().unflushedBytes()).isLessThan(unflushed);
        assertThat(store.figures().diskBytes()).isGreaterThan(before.diskBytes());
        assertThat(store.figures().slowed()).isFalse();
    }

    @Test
    void storedPosition_keepsEveryField() {
        var position = new Position(65_534, 7, -3, 1L << 40, 12, 99, 1_800_000_000_000L, new Digest(-1, 5), 44);
        var stored = new StoredPosition(65_535, position);
        assertThat(StoredPosition.decode(stored.encode())).isEqualTo(stored);
        assertThat(StoredPosition.generationAfter(65_535)).isEqualTo(1);
        assertThatThrownBy(() -> StoredPosition.decode(new byte[3])).isInstanceOf(StorageFailureException.class);
    }
}
