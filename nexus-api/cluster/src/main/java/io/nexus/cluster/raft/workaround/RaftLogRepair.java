package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.cluster.raft.log.LogFileScan;
import io.nexus.cluster.raft.log.LogFileScan.Tail;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.ratis.StoreAheadFlag;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a Raft log before Ratis opens it, and repairs what a crash leaves and Ratis 3.3.0 does not recover from.
 *
 * <table>
 *   <caption>The states of a log, in the order in which they are handled</caption>
 *   <tr><th>State<th>Ratis alone<th>Here
 *   <tr><td>A power failure tore the last append<td>Never starts again<td>The open file is cut before the torn entry
 *   <tr><td>Any other damage, a failed read, or a torn entry that the store has applied<td>Stops, or silently drops entries
 *       <td>The node refuses to start and says what to do
 *   <tr><td>The process ended before its last append was synced<td>Acknowledges the entries from the page cache
 *       <td>The open file is written and synced again
 *   <tr><td>The open file ends before a snapshot marker that has just arrived<td>Refuses every append
 *       <td>The file is deleted
 *   <tr><td>A purge, which deletes the newest file first, left a gap<td>Never starts again
 *       <td>The files before the gap are deleted
 * </table>
 *
 * <p>A replica acknowledges an entry only after its sync, so a torn append was never acknowledged. A disk that later
 * zeroes a synced sector leaves the same pattern. The store tells the two apart for the entries that it has applied,
 * because a replica applies only synced entries unless {@link StoreAheadFlag} is set. {@link TornAppendTracker} protects
 * the others until a leader has sent them again. If the end of a log is missing without a trace, {@link ElectionGuard}
 * protects the applied entries.
 *
 * <p>This class can be removed when Ratis passes {@code TornLogProperties} without it, and {@code PullCrashTest} in the
 * {@code ratislab} tests without its own copy of the repair, {@code ToyLogRepair}.
 */
public final class RaftLogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogRepair.class);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d{1,18})");
    private static final Pattern MARKER = Pattern.compile("\\d{1,18}_(\\d{1,18})");
    private static final String WAS_CLOSED = "the file was complete when Ratis closed it";

    private final Path group;
    private final int segment;
    /** The store proves that the log was once on disk up to this index. */
    private final long syncedIndex;

    private RaftLogRepair(Path group, int segment, long syncedIndex) {
        this.group = group;
        this.segment = segment;
        this.syncedIndex = syncedIndex;
    }

    /**
     * One log file. {@code end} is below {@code start} if the file has no entry.
     *
     * @param shortened whether a closed file ends before the index in its name
     */
    private record LogFile(Path path, long start, long end, int length, boolean open, boolean shortened) {}

    /**
     * Repairs the log in a Raft group's directory, which contains {@code current} and {@code sm}. Blocks on disk.
     *
     * @param appliedIndex the index of the last entry of this log that the store contains; -1 if there is none
     * @return false if the log has lost entries that the store has applied
     * @throws IOException if an entry that this replica may have acknowledged is damaged; no entry is cut then
     */
    public static boolean repair(Path group, int segment, long appliedIndex) throws IOException {
        return new RaftLogRepair(group, segment, StoreAheadFlag.isSet(group) ? -1 : appliedIndex).repair();
    }

    /** Returns the empty file that says that the log has lost its end, and that no leader has restored it since. */
    static Path tornAppendMarker(Path group) {
        return group.resolve("torn-append");
    }

    /** Deletes all log files of a Raft group. A snapshot marker must cover them. */
    public static void deleteLog(Path group) throws IOException {
        for (Path path : children(group.resolve("current"))) {
            if (path.getFileName().toString().startsWith("log_")) {
                Files.delete(path);
            }
        }
    }

    private boolean repair() throws IOException {
        List<LogFile> files = new ArrayList<>();
        for (Path path : children(group.resolve("current"))) {
            Matcher closed = CLOSED.matcher(path.getFileName().toString());
            Matcher open = OPEN.matcher(path.getFileName().toString());
            if (closed.matches()) {
                files.add(checkClosed(path, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
            } else if (open.matches() && Files.size(path) > 0) { // a full disk leaves an empty file; Ratis deletes it
                files.add(repairOpen(path, Long.parseLong(open.group(1))));
            }
        }
        files.sort(Comparator.comparingLong(LogFile::start).reversed());
        for (int i = 1; i < files.size(); i++) {
            // A crash between a truncation and its rename also shortens a closed file, but leaves no gap behind it.
            if (files.get(i).shortened && files.get(i).end + 1 < files.get(i - 1).start) {
                throw damaged(files.get(i), WAS_CLOSED);
            }
        }
        long marker = newestMarker(group.resolve("sm"));
        deletePurgeLeftovers(files, marker);
        long lastIndex = Math.max(marker, files.isEmpty() ? -1 : files.get(0).end);
        if (lastIndex < syncedIndex) {
            LOG.atWarn()
                    .addKeyValue("segment", segment)
                    .addKeyValue("lastIndex", lastIndex)
                    .addKeyValue("appliedIndex", syncedIndex)
                    .log("The Raft log lacks entries that the store has applied, so the disk may have lost synced data."
                            + " The store keeps their effects");
        }
        return lastIndex >= syncedIndex;
    }

    /** Ratis syncs a file before it closes it, so a closed file cannot be torn. */
    private LogFile checkClosed(Path path, long start, long end) throws IOException {
        byte[] bytes = read(path, start, false);
        LogFileScan scan = LogFileScan.of(bytes, end - start + 1);
        long last = bytes.length == 0 ? end : start + scan.entries() - 1; // Ratis deletes an empty file
        LogFile file = new LogFile(path, start, last, scan.length(), false, last < end);
        if (scan.tail() != Tail.CLEAN) {
            throw damaged(file, WAS_CLOSED);
        }
        return file;
    }

    private LogFile repairOpen(Path path, long start) throws IOException {
        byte[] bytes = read(path, start, true);
        LogFileScan scan = LogFileScan.of(bytes, Long.MAX_VALUE);
        LogFile file = new LogFile(path, start, start + scan.entries() - 1, scan.length(), true, false);
        boolean applied = file.end < syncedIndex;
        if (scan.tail() == Tail.CORRUPT || (scan.tail() == Tail.TORN && applied)) {
            throw damaged(file, applied ? "the store has applied it" : "no interrupted write explains the damage");
        }
        if (scan.tail() == Tail.TORN) {
            DurableFile.replace(tornAppendMarker(group), new byte[0]);
        }
        try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
            // After a failed sync, Linux keeps the pages in its cache and marks them clean. Only a write renews them.
            out.write(bytes, 0, scan.length());
            out.setLength(scan.length());
            out.getFD().sync();
        }
        if (scan.tail() == Tail.TORN) {
            LOG.atWarn()
                    .addKeyValue("file", path)
                    .addKeyValue("index", file.end + 1)
                    .addKeyValue("offset", scan.length())
                    .log("Removed a torn append from the end of a Raft log");
        }
        return file;
    }

    /** An unreadable part may hold acknowledged entries, so it never counts as a torn append or as the end of the log. */
    private byte[] read(Path path, long start, boolean open) throws IOException {
        try {
            return FileContent.read(path);
        } catch (UnreadableFileException e) {
            byte[] readable = e.readablePart();
            LogFileScan scan = LogFileScan.of(readable, Long.MAX_VALUE);
            int length = Math.min(scan.length(), readable.length); // even the header may be unreadable
            throw damaged(
                    new LogFile(path, start, start + scan.entries() - 1, length, open, false),
                    "the rest of the file is unreadable (" + e.getMessage() + ")");
        }
    }

    /** Also sets the marker, because the operator may cut the log. */
    private IOException damaged(LogFile file, String why) {
        try {
            DurableFile.replace(tornAppendMarker(group), new byte[0]);
        } catch (IOException e) {
            return new IOException(
                    file.path + " is damaged, and its disk cannot be written. Repair the disk first.", e);
        }
        String cut = file.open
                ? "run 'truncate -s " + file.length + " " + file.path + "'"
                : "delete the files " + file.path.resolveSibling("log_*");
        return new IOException("Raft log entry " + (file.end + 1) + " of segment " + segment + " is damaged, at byte "
                + file.length + " of " + file.path + ". This node may have acknowledged it, because " + why
                + ". Check the disk. If other nodes have intact replicas of all its segments, empty this node's data"
                + " directory and start it, and it will join the cluster as a new node. If it has the only replica of"
                + " any segment, copy the data directory, " + cut
                + " and start the node, which keeps all that its store"
                + " has applied. See docs/operations/troubleshooting.md.");
    }

    /** Deletes only files that the newest snapshot marker covers, which Ratis was about to delete as well. */
    private static void deletePurgeLeftovers(List<LogFile> newestFirst, long marker) throws IOException {
        boolean gap = false;
        long next = -1;
        for (LogFile file : newestFirst) {
            gap |= !file.open && next >= 0 && file.end != next - 1;
            if ((gap || file.open) && file.start <= marker && file.end < marker) {
                Files.delete(file.path);
                LOG.atWarn()
                        .addKeyValue("file", file.path)
                        .addKeyValue("marker", marker)
                        .log("Deleted a log file left over from a crash during a purge");
            } else {
                next = file.start;
            }
        }
    }

    private static long newestMarker(Path directory) throws IOException {
        long newest = -1;
        for (Path path : children(directory)) {
            Matcher marker = MARKER.matcher(path.getFileName().toString());
            if (marker.matches()) {
                newest = Math.max(newest, Long.parseLong(marker.group(1)));
            }
        }
        return newest;
    }

    private static List<Path> children(Path directory) throws IOException {
        List<Path> children = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
                stream.forEach(children::add);
            }
        }
        return children;
    }
}
