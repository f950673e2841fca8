package io.nexus.cli.backup;

import io.nexus.api.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.api.v1.ReadRecordsRequest;
import io.nexus.api.v1.ReadSegmentRequest;
import io.nexus.api.v1.RecordRows;
import io.nexus.api.v1.SegmentRows;
import io.nexus.cli.backup.Manifest.RecordsPart;
import io.nexus.cli.backup.Manifest.SegmentPart;
import io.nexus.cli.common.Plurals;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one backup. It reads each segment from a snapshot on one node, then the records, and stores the rows that
 * differ from the base backup. A segment whose position equals that of the base is not read. The directory gets its
 * final name atomically, once everything is on disk.
 */
public final class BackupRun {
    /** Ends the name of a directory that holds an incomplete backup. */
    static final String PARTIAL_SUFFIX = ".part";

    private static final String RECORDS_FILE = "records.rows.gz";

    private final BackupServiceBlockingStub node;
    private final Path target;
    private final @Nullable BackupChain base;
    private final AgeLimit maxAge;
    private final Progress progress;

    /** Receives the progress of a backup or restore. */
    @FunctionalInterface
    public interface Progress {
        void update(long rows, long expected, String note);
    }

    /**
     * Prepares a backup.
     *
     * @param base the base of an incremental backup, or null for a full one
     * @param maxAge the maximum staleness of each replica
     */
    public BackupRun(
            BackupServiceBlockingStub node,
            Path target,
            @Nullable BackupChain base,
            AgeLimit maxAge,
            Progress progress) {
        this.node = node;
        this.target = target.toAbsolutePath().normalize();
        this.base = base;
        this.maxAge = maxAge;
        this.progress = progress;
    }

    /**
     * Blocks until the backup is on disk.
     *
     * @throws BackupException if the backup cannot be made or would be too stale
     */
    public Manifest run() throws IOException {
        if (Files.exists(target)) {
            throw new BackupException(target + " already exists. Name a new directory.");
        }
        DescribeBackupResponse cluster = node.describeBackup(DescribeBackupRequest.getDefaultInstance());
        if (cluster.getClusterId().isEmpty()) {
            throw new BackupException("The node has not joined a cluster yet.");
        }
        checkBase(cluster.getClusterId());
        Map<Integer, Long> ages = AgeLimit.ages(cluster);
        maxAge.require(ages);
        Path stagingDir = target.resolveSibling(target.getFileName() + PARTIAL_SUFFIX);
        delete(stagingDir);
        PrivateFiles.createDirectories(stagingDir);
        long expected = cluster.getPositionsList().stream()
                .mapToLong(
                        position -> PositionCodec.decode(position.toByteArray()).live())
                .sum();
        List<SegmentPart> parts = new ArrayList<>();
        Counter counter = new Counter(Math.max(2, expected));
        for (int segment = 0; segment <= cluster.getSegments(); segment++) {
            parts.add(backUpSegment(segment, cluster, ages, stagingDir, counter));
        }
        // The level is read after the rows, because an upgrade may have been finalized meanwhile.
        int level =
                node.describeBackup(DescribeBackupRequest.getDefaultInstance()).getFeatureLevel();
        Manifest manifest = new Manifest(
                Manifest.FORMAT,
                cluster.getClusterId(),
                cluster.getNodeId(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                base == null ? null : String.valueOf(base.directory().getFileName()),
                base == null ? null : RowFile.sha256(base.directory().resolve(Manifest.NAME)),
                parts,
                backUpRecords(cluster, stagingDir, counter),
                level == FeatureLevel.BASE ? null : level);
        PrivateFiles.write(stagingDir.resolve(Manifest.NAME), manifest.encode());
        publish(stagingDir);
        progress.update(counter.expected, counter.expected, Plurals.count(counter.rows, "row"));
        return manifest;
    }

    private final class Counter {
        private final long expected;
        private long rows;

        private Counter(long expected) {
            this.expected = expected;
        }

        void row(String note) {
            rows++;
            if (rows % 1_000 == 0) {
                progress.update(Math.min(rows, expected - 1), expected, note);
            }
        }
    }

    private void checkBase(String clusterId) {
        BackupChain chain = base;
        if (chain == null) {
            return;
        }
        if (!chain.manifest().cluster().equals(clusterId)) {
            throw new BackupException(chain.directory() + " is a backup of cluster "
                    + chain.manifest().cluster() + ", but the node belongs to cluster " + clusterId + ".");
        }
        if (!Objects.equals(chain.directory().getParent(), target.getParent())) {
            throw new BackupException("The backup " + target + " must have the same parent directory as its base, "
                    + chain.directory() + ".");
        }
    }

    /** A quiet segment is complete beyond its last write, up to the start of the backup minus the replica's age. */
    private static String completeUntil(Position position, DescribeBackupResponse cluster, long ageMillis) {
        long currentAt = ageMillis < 0 ? 0 : cluster.getNowMs() - ageMillis;
        return Instant.ofEpochMilli(Math.max(position.clockMillis(), currentAt)).toString();
    }

    private SegmentPart backUpSegment(
            int segment, DescribeBackupResponse cluster, Map<Integer, Long> ages, Path stagingDir, Counter counter)
            throws IOException {
        SegmentPart basePart = base == null ? null : base.manifest().part(segment);
        if (basePart != null && isUnchanged(basePart.decoded(), cluster)) {
            return new SegmentPart(
                    segment,
                    basePart.incarnation(),
                    basePart.seq(),
                    basePart.logIndex(),
                    completeUntil(basePart.decoded(), cluster, ages.getOrDefault(segment, -1L)),
                    ages.get(segment),
                    basePart.allocations(),
                    basePart.position(),
                    basePart.rows(),
                    null,
                    0,
                    null);
        }
        String name = "segment-" + segment + ".rows.gz";
        Path file = stagingDir.resolve(name);
        SegmentResult result;
        try (RowFile.Writer out = new RowFile.Writer(file);
                RowDiffWriter difference =
                        new RowDiffWriter(base == null || basePart == null ? null : base.rows(segment), out)) {
            result = read(segment, difference, counter);
        }
        long age = AgeLimit.age(cluster, result.ageMillis);
        maxAge.require(Map.of(segment, age));
        Position position = result.position;
        return new SegmentPart(
                segment,
                position.incarnation(),
                position.seq(),
                position.index(),
                completeUntil(position, cluster, age),
                age,
                position.live(),
                Base64.getEncoder().encodeToString(PositionCodec.encode(position)),
                result.rows,
                name,
                result.written,
                RowFile.sha256(file));
    }

    /** Returns whether the segment is still at the given position. */
    private static boolean isUnchanged(Position basePosition, DescribeBackupResponse cluster) {
        return cluster.getPositionsList().stream()
                .map(position -> PositionCodec.decode(position.toByteArray()))
                .anyMatch(now -> now.sameBranch(basePosition)
                        && now.seq() == basePosition.seq()
                        && now.digest().equals(basePosition.digest()));
    }

    private record SegmentResult(Position position, long ageMillis, long rows, long written) {}

    private SegmentResult read(int segment, RowDiffWriter difference, Counter counter) throws IOException {
        Iterator<SegmentRows> messages = node.readSegment(
                ReadSegmentRequest.newBuilder().setSegment(segment).build());
        Digest digest = Digest.ZERO;
        long rows = 0;
        while (messages.hasNext()) {
            SegmentRows message = messages.next();
            if (!message.getPosition().isEmpty()) {
                Position position = PositionCodec.decode(message.getPosition().toByteArray());
                if (!position.digest().equals(digest)) {
                    throw new BackupException("The rows of segment " + segment
                            + " do not match its digest, so the node's replica is damaged. Back up another node.");
                }
                difference.finish();
                return new SegmentResult(position, message.getAgeMs(), rows, difference.written());
            }
            for (RowChange row : RowCodec.decode(message.getRows().toByteArray())) {
                digest = digest.plus(Digest.of(row.key(), Objects.requireNonNull(row.value())));
                rows++;
                difference.add(row);
                counter.row("segment " + segment);
            }
        }
        throw new BackupException(
                "The stream of segment " + segment + " ended before its position arrived. Try again.");
    }

    /** Backs up the records. They are always read in full, because no position shows whether they changed. */
    private RecordsPart backUpRecords(DescribeBackupResponse cluster, Path stagingDir, Counter counter)
            throws IOException {
        RecordsPart basePart = base == null ? null : base.manifest().records();
        Path file = stagingDir.resolve(RECORDS_FILE);
        Digest digest = Digest.ZERO;
        byte[] reportedDigest = {};
        long age = -1;
        long rows = 0;
        long written;
        try (RowFile.Writer out = new RowFile.Writer(file);
                RowDiffWriter difference =
                        new RowDiffWriter(base == null || basePart == null ? null : base.records(), out)) {
            Iterator<RecordRows> messages = node.readRecords(ReadRecordsRequest.getDefaultInstance());
            while (messages.hasNext()) {
                RecordRows message = messages.next();
                reportedDigest = message.getDigest().toByteArray();
                age = AgeLimit.age(cluster, message.getAgeMs());
                for (RowChange row : RowCodec.decode(message.getRows().toByteArray())) {
                    digest = digest.plus(Digest.of(row.key(), Objects.requireNonNull(row.value())));
                    rows++;
                    difference.add(row);
                    counter.row("records");
                }
            }
            difference.finish();
            written = difference.written();
        }
        if (!Arrays.equals(reportedDigest, RecordsPart.bytes(digest))) {
            throw new BackupException("The stream of records ended early. Try again.");
        }
        String digestHex = HexFormat.of().formatHex(reportedDigest);
        if (basePart != null && written == 0) {
            Files.delete(file);
            return new RecordsPart(rows, age, digestHex, null, 0, null);
        }
        return new RecordsPart(rows, age, digestHex, RECORDS_FILE, written, RowFile.sha256(file));
    }

    private void publish(Path stagingDir) throws IOException {
        try (Stream<Path> files = Files.list(stagingDir)) {
            for (Path file : files.toList()) {
                DurableFile.sync(file);
            }
        }
        DurableFile.sync(stagingDir);
        DurableFile.rename(stagingDir, target);
    }

    static void delete(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }
}
