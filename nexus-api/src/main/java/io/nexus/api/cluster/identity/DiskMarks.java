package io.nexus.api.cluster.identity;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexus.api.peer.v1.DiskMark;
import io.nexus.api.peer.v1.KeptMarks;
import io.nexus.statemachine.model.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * By its marks a node recognises that its disk was put back from an old copy. Such a member forgot votes, and entries of
 * logs that it had confirmed: with it a majority could be had that knows nothing of an answer that was given.
 *
 * <p>While a node runs it writes a new mark to its disk every second, then tells the others, who keep it on their disks
 * with their own next mark. Whoever talks to a node says what it was told last; a node whose disk does not know that mark
 * must stop.
 *
 * <p><b>No false alarm.</b> A mark is synced before anybody hears of it, so a crash, a power cut or a log that a new
 * leader cut back never make a disk forget one. <b>No escape.</b> An old copy that runs on for a while, cut off from
 * those who know better, makes marks of runs of its own; each run has a nonce, so they never stand for the lost ones.
 * The others take a new mark only as the answer to a question that named the old one. What is not recognised: a copy that is
 * younger than the last mark that somebody heard (a second and a half), and one that is put back on a node without others.
 *
 * <p>The file has two blocks that are written in turn, in place: a crash leaves one of them whole, and a full disk does not
 * matter. Thread-safe; only {@link #open} and {@link #raise} block, on the disk.
 */
public final class DiskMarks {
    private static final int BLOCK = 4096;
    private static final int HEADER = 2 * Integer.BYTES;
    /** Who was away for longer than so many starts of a node cannot tell anything of its disk. */
    public static final int RUNS = 32;

    private final Path file;
    private final String nodeId;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, DiskMark> told = new ConcurrentHashMap<>();
    /** As they are on disk. */
    private volatile List<DiskMark> runs;

    private long version;
    private boolean running;

    private DiskMarks(Path file, String nodeId, KeptMarks kept) {
        this.file = file;
        this.nodeId = nodeId;
        this.version = kept.getVersion();
        this.runs = kept.getRunsList().stream()
                .filter(run -> run.getNodeId().equals(nodeId))
                .toList();
        kept.getToldList().forEach(mark -> told.put(mark.getNodeId(), mark));
    }

    /**
     * Reads the file; it may be missing.
     *
     * @throws UncheckedIOException if the disk fails
     */
    public static DiskMarks open(Path file, String nodeId) {
        try {
            return new DiskMarks(file, nodeId, read(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** The next mark, with what the others told, is on disk when this returns; nodes outside the roster are forgotten. */
    public synchronized void raise(Collection<String> roster) {
        told.keySet().retainAll(roster);
        List<DiskMark> next = new ArrayList<>(runs);
        DiskMark last = last();
        if (running) {
            next.set(
                    next.size() - 1,
                    last.toBuilder().setCount(last.getCount() + 1).build());
        } else {
            next.add(last.toBuilder()
                    .setNodeId(nodeId)
                    .setRun(last.getRun() + 1)
                    .setNonce(random.nextLong())
                    .setCount(1)
                    .build());
        }
        List<DiskMark> kept = next.subList(Math.max(0, next.size() - RUNS), next.size());
        KeptMarks content = KeptMarks.newBuilder()
                .setVersion(version + 1)
                .addAllRuns(kept)
                .addAllTold(told.values())
                .build();
        try {
            write(content);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        version++;
        running = true;
        runs = List.copyOf(kept);
    }

    /** The newest mark on this disk; what the others may be told. Of run 0 if there is none yet. */
    public DiskMark last() {
        List<DiskMark> all = runs;
        return all.isEmpty() ? DiskMark.getDefaultInstance() : all.get(all.size() - 1);
    }

    /** The data directory that the marks belong to. */
    public Path directory() {
        return file.toAbsolutePath().resolveSibling("");
    }

    /** The last mark of each run on this disk, oldest first. */
    public List<DiskMark> runs() {
        return runs;
    }

    /** True if this node told that mark and its disk does not know it. */
    public boolean forgot(DiskMark mark) {
        return forgot(nodeId, runs, mark);
    }

    /** The same check for any node, given the runs on its disk. */
    public static boolean forgot(String nodeId, List<DiskMark> known, DiskMark mark) {
        if (!mark.getNodeId().equals(nodeId) || mark.getRun() == 0) {
            return false; // another node was at this address, or nothing was told
        }
        if (!known.isEmpty() && mark.getRun() < known.get(0).getRun()) {
            return false; // too long ago
        }
        return known.stream().noneMatch(run -> run.getNonce() == mark.getNonce() && run.getCount() >= mark.getCount());
    }

    /** Another node says how far its disk is. */
    public void heard(DiskMark mark) {
        if (mark.getRun() > 0) {
            told.put(mark.getNodeId(), mark);
        }
    }

    /** What the node told last; of run 0 if it did not. */
    public DiskMark toldBy(String node) {
        return told.getOrDefault(node, DiskMark.getDefaultInstance());
    }

    public List<DiskMark> toldByAll() {
        return List.copyOf(told.values());
    }

    private static KeptMarks read(Path file) throws IOException {
        KeptMarks newest = KeptMarks.getDefaultInstance();
        if (Files.exists(file)) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            for (int at = 0; at + BLOCK <= bytes.capacity(); at += BLOCK) {
                KeptMarks found = decode(bytes.slice(at, BLOCK)).orElse(newest);
                newest = found.getVersion() > newest.getVersion() ? found : newest;
            }
        }
        return newest;
    }

    /** Empty for a block that was never written, or only in part. */
    private static Optional<KeptMarks> decode(ByteBuffer block) {
        int size = block.getInt();
        int crc = block.getInt();
        if (size <= 0 || size > BLOCK - HEADER || crc(block.slice(HEADER, size)) != crc) {
            return Optional.empty();
        }
        try {
            return Optional.of(KeptMarks.parseFrom(block.slice(HEADER, size)));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private void write(KeptMarks content) throws IOException {
        byte[] bytes = content.toByteArray();
        Invariant.check(bytes.length <= BLOCK - HEADER, "marks of %s bytes", bytes.length);
        ByteBuffer block = ByteBuffer.allocate(BLOCK)
                .putInt(bytes.length)
                .putInt(crc(ByteBuffer.wrap(bytes)))
                .put(bytes)
                .clear();
        boolean isNew = !Files.exists(file);
        try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
            if (isNew) {
                channel.write(ByteBuffer.allocate(2 * BLOCK), 0);
            }
            long at = content.getVersion() % 2 * BLOCK;
            while (block.hasRemaining()) {
                channel.write(block, at + block.position());
            }
            channel.force(false);
        }
        if (isNew) {
            try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent(), READ)) {
                directory.force(true);
            }
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
