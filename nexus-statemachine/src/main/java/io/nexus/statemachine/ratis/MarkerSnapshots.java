package io.nexus.statemachine.ratis;

import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores Ratis snapshots as markers: directories {@code sm/<term>_<index>} with one small file. A marker records that
 * the store was durable up to that entry; it contains no rows. Ratis pushes the newest marker to a lagging follower,
 * replaces the follower's whole {@code sm} directory with it and adds a checksum file.
 *
 * <p>Only the group's updater thread writes. {@link #getLatestSnapshot} may run on any thread and does no I/O.
 */
final class MarkerSnapshots implements StateMachineStorage {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerSnapshots.class);
    private static final Pattern MARKER_NAME = Pattern.compile("(\\d{1,18})_(\\d{1,18})");
    private static final Pattern LOG_NAME = Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-\\d{1,18})?");
    private static final String MARKER_FILE = "position";
    private static final String TEMP_PREFIX = "draft-";
    private static final int MIN_RETAINED_MARKERS = 2;
    private static final long INSTALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long INSTALL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private volatile @Nullable Path directory;
    private volatile @Nullable SnapshotInfo latest;

    /** Cleans up after a marker push that a crash interrupted, and then finds the newest marker. */
    @Override
    public void init(RaftStorage storage) throws IOException {
        RaftStorageDirectory root = storage.getStorageDir();
        open(root.getStateMachineDir().toPath(), root.getTmpDir().toPath());
    }

    void open(Path markers, Path downloadDirectory) throws IOException {
        cleanUp(markers, downloadDirectory);
        PrivateFiles.createDirectories(markers);
        directory = markers;
        refresh();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** Returns the term and index of the newest marker, or (0, -1) if there is none. */
    TermIndex newest() {
        SnapshotInfo marker = latest;
        return marker == null ? TermIndex.INITIAL_VALUE : marker.getTermIndex();
    }

    boolean endBefore(long index) {
        return newest().getIndex() < index;
    }

    /** Reloads the newest marker from disk. Returns false, and changes nothing, if there is none. */
    private boolean refresh() throws IOException {
        List<Marker> markers = list(directory());
        if (markers.isEmpty()) {
            return false;
        }
        latest = markers.get(0).info();
        return true;
    }

    /** Writes a marker durably, unless the newest marker already has this term and index. */
    void write(TermIndex position, String text) throws IOException {
        if (newest().equals(position)) {
            return;
        }
        Path markers = directory();
        String name = position.getTerm() + "_" + position.getIndex();
        Path temp = markers.resolve(TEMP_PREFIX + name);
        deleteTree(temp);
        PrivateFiles.createDirectories(temp);
        PrivateFiles.write(temp.resolve(MARKER_FILE), (text + "\n").getBytes(StandardCharsets.UTF_8));
        DurableFile.sync(temp.resolve(MARKER_FILE));
        DurableFile.sync(temp);
        Path marker = markers.resolve(name);
        DurableFile.rename(temp, marker);
        latest = new Marker(position, marker).info();
    }

    /**
     * Returns the position of the marker that the leader pushed. Waits if a concurrent push has moved the marker
     * directory aside.
     */
    TermIndex awaitInstalledMarker() throws IOException {
        long end = System.nanoTime() + INSTALL_TIMEOUT_NANOS;
        while (!refresh() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(INSTALL_POLL_NANOS);
        }
        return newest();
    }

    /** Syncs pushed markers to disk, because Ratis does not. */
    void sync() {
        try {
            for (Marker marker : list(directory())) {
                DurableFile.sync(marker.path().resolve(MARKER_FILE));
                DurableFile.sync(marker.path());
            }
            DurableFile.sync(directory());
            Path group = directory().toAbsolutePath().getParent();
            if (group != null) {
                DurableFile.sync(group);
            }
        } catch (IOException e) {
            // A concurrent push moved them away, and its markers supersede these.
            LOG.atWarn().setCause(e).log("Cannot sync the snapshot markers");
        }
    }

    @Override
    public void format() {
        // Ratis formats the group's directory itself, and the markers need no further setup.
    }

    @Override
    public void cleanupOldSnapshots(@Nullable SnapshotRetentionPolicy policy) throws IOException {
        int retained = Math.max(
                MIN_RETAINED_MARKERS, policy == null ? MIN_RETAINED_MARKERS : policy.getNumSnapshotsRetained());
        List<Marker> markers = list(directory());
        for (Marker old : markers.subList(Math.min(retained, markers.size()), markers.size())) {
            deleteTree(old.path());
        }
    }

    /** Returns the first index of the group's log on disk, or -1 if there is no log. */
    static long logStart(RaftStorage storage) throws IOException {
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        if (!Files.isDirectory(current)) {
            return -1;
        }
        try (Stream<Path> files = Files.list(current)) {
            return files.map(file -> LOG_NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .mapToLong(name -> Long.parseLong(name.group(1)))
                    .min()
                    .orElse(-1);
        }
    }

    private Path directory() {
        Path markers = directory;
        if (markers == null) {
            throw new IllegalStateException("the snapshot marker storage is not initialized");
        }
        return markers;
    }

    /** Returns the markers in the directory, newest first. */
    private static List<Marker> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.flatMap(MarkerSnapshots::marker)
                    .sorted(Comparator.comparing(Marker::position).reversed())
                    .toList();
        } catch (NoSuchFileException | UncheckedIOException e) {
            return List.of(); // a concurrent push moved the directory
        }
    }

    private static Stream<Marker> marker(Path path) {
        Matcher name = MARKER_NAME.matcher(path.getFileName().toString());
        if (!name.matches() || !Files.isRegularFile(path.resolve(MARKER_FILE))) {
            return Stream.empty();
        }
        return Stream.of(
                new Marker(TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))), path));
    }

    /**
     * Deletes the temporary files of interrupted pushes and writes. A push moves {@code sm} aside before it moves the
     * new directory in. If the node crashed between the two moves, this method restores the old directory: without a
     * marker, the group would try to replay a log whose first entries are purged.
     */
    private static void cleanUp(Path markers, Path downloadDirectory) throws IOException {
        Path parent = markers.toAbsolutePath().getParent();
        String backupPrefix = markers.getFileName() + ".tmp";
        if (parent == null || !Files.isDirectory(parent)) {
            return;
        }
        List<Path> leftovers;
        try (Stream<Path> entries = Files.list(parent)) {
            leftovers = entries.filter(entry -> entry.getFileName().toString().startsWith(backupPrefix))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        for (Path leftover : leftovers) {
            if (list(markers).isEmpty()) {
                deleteTree(markers);
                DurableFile.rename(leftover, markers);
            } else {
                deleteTree(leftover);
            }
        }
        deleteAll(markers, TEMP_PREFIX);
        deleteAll(downloadDirectory, "snapshot-");
    }

    private static void deleteAll(Path parent, String prefix) throws IOException {
        if (!Files.isDirectory(parent)) {
            return;
        }
        List<Path> leftovers;
        try (Stream<Path> entries = Files.list(parent)) {
            leftovers = entries.filter(entry -> entry.getFileName().toString().startsWith(prefix))
                    .toList();
        }
        for (Path leftover : leftovers) {
            deleteTree(leftover);
        }
    }

    private static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(dir);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private record Marker(TermIndex position, Path path) {
        SnapshotInfo info() {
            // A null checksum is computed when the file is sent.
            FileInfo file = new FileInfo(path.resolve(MARKER_FILE).toAbsolutePath(), null);
            return new MarkerInfo(position, List.of(file));
        }
    }

    private record MarkerInfo(TermIndex position, List<FileInfo> files) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return position;
        }

        @Override
        public List<FileInfo> getFiles() {
            return files;
        }
    }
}
