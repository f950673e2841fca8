package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.storage.HeapIndex.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class HeapIndexTest {
    private static final long NO_LIMIT = 1 << 30;

    private final long seed = Long.getLong("seed", BaseSeed.get());
    private final SplittableRandom random = new SplittableRandom(seed);
    /** What lies on disk. */
    private final TreeMap<Long, TreeSet<byte[]>> disk = new TreeMap<>(Long::compareUnsigned);

    private HeapIndex index = new HeapIndex(NO_LIMIT);

    private Entry randomEntry(int subscribers) {
        long hash = new SplittableRandom(random.nextInt(subscribers)).nextLong();
        byte[] rowKey = ByteBuffer.allocate(13)
                .putInt(random.nextInt(1, 4))
                .put((byte) 3)
                .putInt(random.nextInt(3))
                .putInt(random.nextInt(4) - 2)
                .array();
        return new Entry(hash, rowKey);
    }

    /** A write of some entries, on disk first. */
    private void write(int subscribers) {
        List<Entry> fresh = new ArrayList<>();
        List<Entry> gone = new ArrayList<>();
        TreeSet<byte[]> touched = new TreeSet<>(Arrays::compareUnsigned); // a row changes once in a write
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            Entry entry = randomEntry(subscribers);
            if (!touched.add(entry.rowKey())) {
                continue;
            }
            TreeSet<byte[]> keys = disk.computeIfAbsent(entry.hash(), h -> new TreeSet<>(Arrays::compareUnsigned));
            if (keys.add(entry.rowKey())) {
                fresh.add(entry);
            } else {
                keys.remove(entry.rowKey());
                gone.add(entry);
            }
        }
        index.change(fresh, gone);
    }

    private boolean read(long from, long to, Consumer<Entry> entries) {
        List<Entry> seen = new ArrayList<>();
        disk.subMap(from, true, to, true).forEach((hash, keys) -> keys.forEach(key -> seen.add(new Entry(hash, key))));
        for (Entry entry : seen) {
            if (random.nextInt(4) == 0) {
                write(500); // after the moment that is read
            }
            entries.accept(entry);
        }
        return true;
    }

    private void check(int subscribers) {
        for (int subscriber = 0; subscriber < subscribers; subscriber++) {
            long hash = new SplittableRandom(subscriber).nextLong();
            List<byte[]> found = index.find(hash);
            if (found != null) {
                assertThat(found)
                        .as("seed %s", seed)
                        .containsExactlyElementsOf(disk.getOrDefault(hash, new TreeSet<>(Arrays::compareUnsigned)));
            }
        }
    }

    @Test
    void hasWhatIsOnDisk_alsoOfWhatIsWrittenWhileItIsRead() {
        for (int i = 0; i < 1_000; i++) {
            write(500);
        }
        assertThat(index.find(7)).as("not read yet").isNull();
        for (int part = 0; part < HeapIndex.PARTS; part++) {
            assertThat(index.load(part, this::read)).isTrue();
            check(500);
        }
        assertThat(index.residentParts()).isEqualTo(HeapIndex.PARTS);
        for (int i = 0; i < 20_000; i++) {
            write(500);
        }
        check(500);
        assertThat(index.find(7)).as("nobody's").isEmpty();
    }

    @Test
    void limitFor_heapOfAFourGigabyteMachine_holdsTenMillionEntries() {
        long bytesPerEntryAfterGrowth = 21;
        assertThat(HeapIndex.limitFor(930L << 20)).isGreaterThan(10_000_000 * bytesPerEntryAfterGrowth);
        assertThat(HeapIndex.limitFor(160L << 20)).isEqualTo(20L << 20);
    }

    @Test
    void beyondItsLimit_keepsSomeRangesWhole() {
        index = new HeapIndex(100_000);
        for (int part = 0; part < HeapIndex.PARTS; part++) {
            index.load(part, this::read);
        }
        for (int i = 0; i < 30_000; i++) {
            write(20_000);
        }
        assertThat(index.residentParts()).as("seed %s", seed).isBetween(10, HeapIndex.PARTS - 10);
        check(20_000);
    }

    @Test
    void aPartThatCannotBeRead_isNotKept_andCanBeReadLater() {
        write(500);
        assertThatThrownBy(() -> index.load(0, (from, to, entries) -> {
                    throw new StorageFailureException("a bad block", new IllegalStateException());
                }))
                .isInstanceOf(StorageFailureException.class);
        assertThat(index.load(1, (from, to, entries) -> false)).as("closed").isFalse();
        assertThat(index.residentParts()).isZero();
        for (int part = 0; part < HeapIndex.PARTS; part++) {
            assertThat(index.load(part, this::read)).isTrue();
        }
        check(500);
    }

    @Test
    void manyRowsOfOneSubscriber_areAllFound_inOrder() {
        for (int part = 0; part < HeapIndex.PARTS; part++) {
            index.load(part, this::read);
        }
        List<Entry> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            all.add(new Entry(-1, ByteBuffer.allocate(8).putInt(1).putInt(i).array()));
        }
        index.change(all, List.of());
        index.change(all, List.of());
        assertThat(index.find(-1))
                .containsExactlyElementsOf(all.stream().map(Entry::rowKey).toList());
        index.change(List.of(), all.subList(0, 299));
        assertThat(index.find(-1)).containsExactly(all.get(299).rowKey());
        assertThat(index.lacks(all.get(299))).isFalse();
        assertThat(index.lacks(all.get(0))).isTrue();
    }
}
