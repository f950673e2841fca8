package io.nexus.server.service.usage;

import static java.nio.file.StandardOpenOption.READ;

import io.nexus.api.v1.UsageSample;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores one utilization sample per pool and hour, outside of Raft. Each pool instance has one file, a ring of {@value
 * #HOURS} slots in which an hour overwrites the hour 60 days before it:
 *
 * <pre>
 * +---------------------+---------+---------------+----------+----------+------------+
 * | hours since 1970 u32| demo u8 | allocated u32 | held u32 | size u64 | CRC32C u32 |
 * +---------------------+---------+---------------+----------+----------+------------+
 * </pre>
 *
 * <p>Writes are not synced. A torn or missing slot fails its checksum and reads as an hour without a sample. The
 * checksum also covers the pool's id, so that no other pool can inherit the file. Thread-safe; blocks on disk.
 */
public final class UsageFiles {
    public static final int HOURS = 60 * 24;
    public static final long HOUR_SECONDS = 3_600;

    private static final int SLOT_BYTES = 25;
    private static final int CHECKED_BYTES = SLOT_BYTES - Integer.BYTES;
    private static final long U32_MAX = 0xffff_ffffL;

    private final Path directory;

    /** Uses the directory, which the first write creates. */
    public UsageFiles(Path directory) {
        this.directory = directory;
    }

    /** Returns the start of the hour that contains the instant, in Unix seconds. */
    public static long hourOf(Instant instant) {
        return instant.getEpochSecond() / HOUR_SECONDS * HOUR_SECONDS;
    }

    /** Returns the pool's samples of the last {@value #HOURS} hours, oldest first. */
    public List<UsageSample> read(String poolId, int instance, Instant now) throws IOException {
        ByteBuffer ring = ByteBuffer.allocate(HOURS * SLOT_BYTES);
        try (FileChannel file = FileChannel.open(file(instance), READ)) {
            readAt(file, ring, 0);
        } catch (NoSuchFileException e) {
            return List.of();
        }
        List<UsageSample> samples = new ArrayList<>();
        for (long time = hourOf(now) - (HOURS - 1) * HOUR_SECONDS; time <= hourOf(now); time += HOUR_SECONDS) {
            UsageSample sample = decode(poolId, time, ring.slice(offset(time), SLOT_BYTES));
            if (sample != null) {
                samples.add(sample);
            }
        }
        return samples;
    }

    /** Stores each sample, unless its hour already has one with more allocations. */
    public void merge(String poolId, int instance, List<UsageSample> samples) throws IOException {
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
        }
        try (FileChannel file = PrivateFiles.open(file(instance), READ)) {
            for (UsageSample sample : samples) {
                int offset = offset(sample.getTime());
                ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
                readAt(file, slot, offset);
                UsageSample stored = decode(poolId, sample.getTime(), slot);
                if (stored == null || (stored.getAllocated() <= sample.getAllocated() && !stored.equals(sample))) {
                    ByteBuffer bytes = encode(poolId, sample);
                    while (bytes.hasRemaining()) {
                        file.write(bytes, offset + bytes.position());
                    }
                }
            }
        }
    }

    /** Deletes the files of all other pool instances that were last written before the given time. */
    void deleteExcept(Set<Integer> instances, Instant writtenBefore) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        Set<Path> kept = instances.stream().map(this::file).collect(Collectors.toSet());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "pool-*")) {
            for (Path file : files) {
                if (!kept.contains(file)
                        && Files.getLastModifiedTime(file).toInstant().isBefore(writtenBefore)) {
                    Files.delete(file);
                }
            }
        }
    }

    private Path file(int instance) {
        return directory.resolve("pool-" + Integer.toUnsignedString(instance));
    }

    private static int offset(long time) {
        return Math.floorMod(time / HOUR_SECONDS, HOURS) * SLOT_BYTES;
    }

    /** Fills the buffer, and leaves zeros where the file ends early. */
    private static void readAt(FileChannel file, ByteBuffer buffer, long offset) throws IOException {
        int count = 0;
        while (count >= 0 && buffer.hasRemaining()) {
            count = file.read(buffer, offset + buffer.position());
        }
    }

    private static ByteBuffer encode(String poolId, UsageSample sample) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES)
                .putInt((int) (sample.getTime() / HOUR_SECONDS))
                .put((byte) (sample.getDemo() ? 1 : 0))
                .putInt((int) Math.min(sample.getAllocated(), U32_MAX))
                .putInt((int) Math.min(sample.getHeld(), U32_MAX))
                .putLong(sample.getSize());
        return slot.putInt(checksum(poolId, slot)).flip();
    }

    /** Returns null if the slot is damaged or empty, or belongs to another hour or pool. */
    private static @Nullable UsageSample decode(String poolId, long time, ByteBuffer slot) {
        if (slot.rewind().getInt() * HOUR_SECONDS != time || slot.getInt(CHECKED_BYTES) != checksum(poolId, slot)) {
            return null;
        }
        return UsageSample.newBuilder()
                .setTime(time)
                .setDemo(slot.get() != 0)
                .setAllocated(Integer.toUnsignedLong(slot.getInt()))
                .setHeld(Integer.toUnsignedLong(slot.getInt()))
                .setSize(slot.getLong())
                .build();
    }

    private static int checksum(String poolId, ByteBuffer slot) {
        CRC32C crc = new CRC32C();
        crc.update(poolId.getBytes(StandardCharsets.UTF_8));
        crc.update(slot.slice(0, CHECKED_BYTES));
        return (int) crc.getValue();
    }
}
