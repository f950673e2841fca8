package io.nexus.cluster.membership.identity;

import static java.nio.file.StandardOpenOption.READ;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.KeptMarks;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a node's disk was rolled back to an earlier copy. A rolled-back replica has lost Raft votes and log
 * entries that it acknowledged, so it could form a majority that lacks a committed entry.
 *
 * <p>A <em>mark</em> consists of a run number, which increases with every process start, a random nonce for that run,
 * and a counter. A running node syncs a new mark to disk every second and then sends it to its peers, which persist it
 * with their own next mark. Hello and heartbeat requests carry the receiver's latest known mark. A node whose disk
 * lacks that mark must stop.
 *
 * <p><b>No false positives.</b> A mark is synced before any peer sees it, so no crash, power failure or log truncation
 * by a new leader can remove it.
 *
 * <p><b>A rollback cannot be hidden.</b> An old copy that runs for a while, isolated from the peers that know the newer
 * disk, writes marks of its own runs. Their nonces differ, so they never match the lost marks. Peers accept a new mark
 * only in reply to a request that carried the previous one.
 *
 * <p><b>Limits.</b> A rollback goes undetected if the copy contains the last mark that any peer received, which can be
 * a second and a half old, or if the node has no peers.
 *
 * <p>The file has two blocks that are overwritten alternately, in place. A crash leaves one of them intact, and a full
 * disk does not prevent the write. Each block holds a length, a CRC32C and a {@code KeptMarks} message.
 *
 * <p>Thread-safe. Only {@link #open} and {@link #advance} block on disk.
 *
 * <p>Log positions cannot reveal a rollback, because a new leader legitimately truncates logs.
 */
public final class DiskMarks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMarks.class);
    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    /** The number of runs kept. A peer's mark from an earlier run can no longer be checked. */
    public static final int MAX_RUNS = 32;

    private final Path file;
    private final String nodeId;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, DiskMark> peerMarks = new ConcurrentHashMap<>();
    /** The last mark of each run, as persisted. */
    private volatile List<DiskMark> runs;

    private volatile List<String> syncsInProgress = List.of();
    private long version;
    private boolean runStarted;

    private DiskMarks(Path file, String nodeId, KeptMarks kept) {
        this.file = file;
        this.nodeId = nodeId;
        this.version = kept.getVersion();
        this.runs = kept.getRunsList().stream()
                .filter(run -> run.getNodeId().equals(nodeId))
                .toList();
        kept.getToldList().forEach(mark -> peerMarks.put(mark.getNodeId(), mark));
    }

    /**
     * Reads the file, which need not exist.
     *
     * @throws UncheckedIOException if the file cannot be opened
     */
    public static DiskMarks open(Path file, String nodeId) {
        try {
            return new DiskMarks(file, nodeId, read(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /**
     * Syncs the next mark to disk, together with the peers' marks. Marks of nodes that are not cluster members are
     * dropped.
     */
    public synchronized void advance(Collection<String> memberIds) {
        peerMarks.keySet().retainAll(memberIds);
        List<DiskMark> next = new ArrayList<>(runs);
        DiskMark last = last();
        if (runStarted) {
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
        List<DiskMark> kept = next.subList(Math.max(0, next.size() - MAX_RUNS), next.size());
        KeptMarks content = KeptMarks.newBuilder()
                .setVersion(version + 1)
                .addAllRuns(kept)
                .addAllTold(peerMarks.values())
                .build();
        syncsInProgress = List.of("disk mark " + content.getVersion());
        try {
            write(content);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        } finally {
            syncsInProgress = List.of();
        }
        version++;
        runStarted = true;
        runs = List.copyOf(kept);
    }

    /** Names the mark that is being written, if any. The marks thereby reveal a stalled disk even on an idle node. */
    public List<String> syncsInProgress() {
        return syncsInProgress;
    }

    /** Returns the newest persisted mark, which is safe to send to peers. Its run is 0 if there is none yet. */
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

    /** Returns whether this node once sent the mark but its disk does not contain it, which proves a rollback. */
    public boolean lacks(DiskMark mark) {
        return lacks(nodeId, runs, mark);
    }

    /** The same check for any node, given the runs on its disk. */
    public static boolean lacks(String nodeId, List<DiskMark> known, DiskMark mark) {
        if (!mark.getNodeId().equals(nodeId) || mark.getRun() == 0) {
            return false; // the mark is from a previous node at this address, or is unset
        }
        if (!known.isEmpty() && mark.getRun() < known.get(0).getRun()) {
            return false; // the run is older than those that are kept
        }
        return known.stream().noneMatch(run -> continues(run, mark));
    }

    /** Returns whether {@code later} is the same mark as {@code earlier}, or follows it in the same run. */
    public static boolean continues(DiskMark later, DiskMark earlier) {
        return later.getNonce() == earlier.getNonce() && later.getCount() >= earlier.getCount();
    }

    /** Records a peer's latest mark. It is persisted with this node's next mark. */
    public void recordPeerMark(DiskMark mark) {
        if (mark.getRun() > 0) {
            peerMarks.put(mark.getNodeId(), mark);
        }
    }

    /** Returns the latest mark received from a peer. Its run is 0 if there is none. */
    public DiskMark peerMark(String node) {
        return peerMarks.getOrDefault(node, DiskMark.getDefaultInstance());
    }

    public List<DiskMark> peerMarks() {
        return List.copyOf(peerMarks.values());
    }

    private static KeptMarks read(Path file) throws IOException {
        KeptMarks newest = KeptMarks.getDefaultInstance();
        if (Files.exists(file)) {
            try (FileChannel channel = FileChannel.open(file, READ)) {
                for (int offset = 0; offset < 2 * BLOCK_BYTES; offset += BLOCK_BYTES) {
                    KeptMarks found = readBlock(file, channel, offset).orElse(newest);
                    newest = found.getVersion() > newest.getVersion() ? found : newest;
                }
            }
        }
        return newest;
    }

    /** An unreadable block counts as a damaged one. Each block has its own read, so that the other one remains usable. */
    private static Optional<KeptMarks> readBlock(Path file, FileChannel channel, int offset) {
        try {
            byte[] block = Channels.newInputStream(channel.position(offset)).readNBytes(BLOCK_BYTES);
            return block.length == BLOCK_BYTES ? decode(ByteBuffer.wrap(block)) : Optional.empty();
        } catch (IOException e) {
            LOG.atWarn()
                    .log(
                            "The block at byte {} of {} is unreadable ({}). Check the disk.",
                            offset,
                            file,
                            e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns empty for a block that was never written or was only partly written. */
    private static Optional<KeptMarks> decode(ByteBuffer block) {
        int size = block.getInt();
        int crc = block.getInt();
        if (size <= 0 || size > BLOCK_BYTES - HEADER_BYTES || crc(block.slice(HEADER_BYTES, size)) != crc) {
            return Optional.empty();
        }
        try {
            return Optional.of(KeptMarks.parseFrom(block.slice(HEADER_BYTES, size)));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private void write(KeptMarks content) throws IOException {
        byte[] bytes = content.toByteArray();
        Invariant.check(
                bytes.length <= BLOCK_BYTES - HEADER_BYTES,
                "disk marks of %s bytes exceed the block size",
                bytes.length);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES)
                .putInt(bytes.length)
                .putInt(crc(ByteBuffer.wrap(bytes)))
                .put(bytes)
                .clear();
        boolean isNew = !Files.exists(file);
        try (FileChannel channel = PrivateFiles.open(file)) {
            if (isNew) {
                channel.write(ByteBuffer.allocate(2 * BLOCK_BYTES), 0);
            }
            long offset = content.getVersion() % 2 * BLOCK_BYTES;
            while (block.hasRemaining()) {
                channel.write(block, offset + block.position());
            }
            channel.force(false);
        }
        if (isNew) {
            DurableFile.sync(file.toAbsolutePath().resolveSibling("."));
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
