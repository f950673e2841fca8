package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.raft.log.LogFileScan;
import io.nexus.crdt.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages log files that Ratis wrote, repairs them, and lets Ratis read them with the policy of a node. The last append
 * of each log has one to three entries and is the only one that was not synced.
 */
class TornLogProperties {
    private static final int SECTOR = 512;
    private static final int PREALLOCATED = 8_192;
    private static final long FIRST_INDEX = 120;

    @TempDir
    private Path group;

    private Path file;

    /**
     * A log file before and after its last append.
     *
     * @param ends the offset behind each entry
     * @param synced the number of entries before the last append
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Log(byte[] before, byte[] after, List<LogEntryProto> entries, List<Integer> ends, int synced) {
        int appendStart() {
            return ends.get(synced - 1);
        }

        int appendEnd() {
            return ends.get(ends.size() - 1);
        }

        long lastSyncedIndex() {
            return FIRST_INDEX + synced - 1;
        }
    }

    @FunctionalInterface
    private interface Property {
        void check(Log log, Random random) throws IOException;
    }

    @BeforeEach
    void directories() throws IOException {
        file = Files.createDirectories(group.resolve("current")).resolve("log_inprogress_" + FIRST_INDEX);
    }

    @Test
    void appendCutAtEverySectorBoundary_keepsEveryWholeEntry() {
        forEachLog(25, (log, random) -> {
            for (int cut = log.appendStart() / SECTOR * SECTOR; cut < log.appendEnd(); cut += SECTOR) {
                int boundary = cut;
                assertRepaired(log, mix(log, sector -> sector < boundary));
                assertRepaired(log, mix(log, sector -> sector > boundary));
                assertRepaired(log, mix(log, sector -> sector != boundary));
                // The file's new size did not reach the disk.
                assertRepaired(log, Arrays.copyOf(log.after, Math.max(boundary, log.appendStart())));
            }
        });
    }

    @Test
    void anySubsetOfTheAppendsSectors_keepsEveryWholeEntry() {
        forEachLog(100, (log, random) -> assertRepaired(log, mix(log, sector -> random.nextBoolean())));
    }

    @Test
    void appendCutAtAnyByteBeforeItsChecksum_isTorn() {
        forEachLog(10, (log, random) -> {
            int start = log.ends.get(log.ends.size() - 2);
            for (int cut = start + 1; cut <= log.appendEnd() - Integer.BYTES; cut++) {
                byte[] disk = log.after.clone();
                Arrays.fill(disk, cut, disk.length, (byte) 0);
                assertThat(LogFileScan.of(disk, Long.MAX_VALUE))
                        .as("cut at %d", cut)
                        .isEqualTo(new LogFileScan(log.entries.size() - 1, start, LogFileScan.Tail.TORN));
            }
        });
    }

    /** That includes the bits of a length, which make an entry reach into the preallocated zeros. */
    @Test
    void everyFlippedBit_isCorruption() {
        forEachLog(10, (log, random) -> {
            for (int bit = 0; bit < log.appendEnd() * Byte.SIZE; bit++) {
                log.after[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                assertThat(LogFileScan.of(log.after, Long.MAX_VALUE).tail())
                        .as("bit %d", bit)
                        .isEqualTo(LogFileScan.Tail.CORRUPT);
                log.after[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            }
            log.after[log.appendEnd() - 1 - random.nextInt(8)] ^= 4;
            assertRefused(file, log.after, -1);
        });
    }

    @Test
    void zeroedSectorInAnAppliedEntry_stopsTheStart() {
        forEachLog(25, (log, random) -> {
            for (int sector = 0; sector + SECTOR < log.appendEnd(); sector += SECTOR) {
                byte[] disk = log.after.clone();
                Arrays.fill(disk, sector, sector + SECTOR, (byte) 0);
                assertRefused(file, disk, FIRST_INDEX + log.entries.size() - 1);
            }
        });
    }

    @Test
    void zeroedSectorInAClosedFile_stopsTheStart() {
        forEachLog(5, (log, random) -> {
            Files.delete(file);
            Path closed = file.resolveSibling("log_" + FIRST_INDEX + "-" + (FIRST_INDEX + log.entries.size() - 1));
            Arrays.fill(log.after, SECTOR, 2 * SECTOR, (byte) 0);
            assertRefused(closed, log.after, -1);
            Files.delete(closed);
        });
    }

    @Test
    void closedFileThatLostItsLastEntries_stopsTheStart_unlessItIsTheNewest() {
        forEachLog(5, (log, random) -> {
            Files.delete(file);
            long last = FIRST_INDEX + log.entries.size() - 1;
            Path closed = Files.write(file.resolveSibling("log_" + FIRST_INDEX + "-" + last), log.before);
            assertThat(RaftLogRepair.repair(group, 1, log.lastSyncedIndex())).isTrue();
            assertThat(RaftLogRepair.repair(group, 1, last)).isFalse();

            Path next = Files.writeString(file.resolveSibling("log_inprogress_" + (last + 1)), "RaftLog1");
            assertRefused(closed, log.before, -1);
            Files.delete(closed);
            Files.delete(next);
        });
    }

    /** A new replica has the rows of entries that its log is only just receiving. */
    @Test
    void tornAppendBelowAStoreThatIsAheadOfTheLog_isCut() {
        forEachLog(5, (log, random) -> {
            Files.write(group.resolve("store-ahead"), new byte[0]);
            Files.write(file, mix(log, sector -> sector > log.appendStart()));
            RaftLogRepair.repair(group, 1, log.lastSyncedIndex() + 50);
            assertThat(readWithRatis()).isEqualTo(log.entries.subList(0, log.synced));
        });
    }

    /** Shows the defect. If a new version of Ratis fails this test, review {@link RaftLogRepair}. */
    @Test
    void tornAppend_withRatisAlone_isUnreadable() {
        forEachLog(5, (log, random) -> {
            Arrays.fill(log.after, log.appendEnd() - 20, log.appendEnd(), (byte) 0);
            Files.write(file, log.after);
            assertThatThrownBy(this::readWithRatis).hasMessageContaining("checksum");
        });
    }

    private void assertRepaired(Log log, byte[] disk) throws IOException {
        int firstDifference = Arrays.mismatch(disk, log.after);
        int whole = (int) log.ends.stream()
                .filter(end -> firstDifference < 0 || end <= firstDifference)
                .count();
        Files.write(file, disk);
        RaftLogRepair.repair(group, 1, log.lastSyncedIndex());
        assertThat(whole).isGreaterThanOrEqualTo(log.synced);
        assertThat(readWithRatis()).isEqualTo(log.entries.subList(0, whole));
    }

    private void assertRefused(Path damaged, byte[] disk, long appliedIndex) throws IOException {
        Files.write(damaged, disk);
        assertThatThrownBy(() -> RaftLogRepair.repair(group, 1, appliedIndex))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(damaged.toString(), "segment 1", "empty this node's data directory");
        assertThat(damaged).hasBinaryContent(disk);
    }

    /** Returns the file with the new content in the sectors whose offsets pass the test, and the old in the others. */
    private static byte[] mix(Log log, IntPredicate written) {
        byte[] disk = Arrays.copyOf(log.before, log.after.length);
        for (int sector = 0; sector < disk.length; sector += SECTOR) {
            if (written.test(sector)) {
                System.arraycopy(log.after, sector, disk, sector, Math.min(SECTOR, disk.length - sector));
            }
        }
        return disk;
    }

    private List<LogEntryProto> readWithRatis() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        LogSegment.readSegmentFile(
                file.toFile(),
                LogSegmentPath.matchLogSegment(file).getStartEnd(),
                SizeInBytes.ONE_MB,
                CorruptionPolicy.EXCEPTION,
                null,
                entries::add);
        return entries;
    }

    private void forEachLog(int seeds, Property property) {
        Seeds.forEach(seeds, seed -> {
            Random random = new Random(seed);
            try {
                property.check(write(random), random);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private Log write(Random random) throws IOException {
        int synced = 4 + random.nextInt(6);
        int count = synced + 1 + random.nextInt(3);
        List<LogEntryProto> entries = new ArrayList<>();
        List<Integer> ends = new ArrayList<>();
        byte[] before = {};
        int end = "RaftLog1".length();
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, 1 << 20, PREALLOCATED, ByteBuffer.allocate(1 << 16))) {
            for (int i = 0; i < count; i++) {
                if (i == synced) {
                    out.flush();
                    before = Files.readAllBytes(file);
                }
                byte[] data = new byte[i < 2 ? 600 : 30 + random.nextInt(random.nextBoolean() ? 60 : 2_500)];
                random.nextBytes(data);
                LogEntryProto entry = LogEntryProto.newBuilder()
                        .setTerm(3)
                        .setIndex(FIRST_INDEX + i)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                        .build();
                out.write(entry);
                entries.add(entry);
                end += (entry.getSerializedSize() < 128 ? 1 : 2) + entry.getSerializedSize() + Integer.BYTES;
                ends.add(end);
            }
            out.flush();
            return new Log(before, Files.readAllBytes(file), entries, ends, synced);
        }
    }
}
