package io.nexus.api.raft.workaround;

import io.nexus.api.raft.log.LogFileScan;
import io.nexus.api.raft.log.LogFileScan.Tail;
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
 *   <tr><td>Any other damage, or a torn entry that the store has applied<td>Stops, or silently drops entries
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
 * zeroes a synced sector leaves the same pattern. The store tells the two apart, because a replica applies only synced
 * entries. If the end of a log is missing without a trace, {@link ElectionGuard} protects the applied entries until the
 * leader has sent them again.
 *
 * <p>This class can be removed when Ratis passes {@code TornLogProperties} without it, and {@code PullCrashTest} in the
 * {@code ratislab} tests without its own copy of the repair, {@code ToyLogRepair}.
 */
public final class RaftLogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogRepair.class);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d{1,18})");
    private static final Pattern MARKER = Pattern.compile("\\d{1,18}_(\\d{1,18})");

    private RaftLogRepair() {}

    /** One log file. {@code end} is below {@code start} if an open file has no entry. */
    private record LogFile(Path path, long start, long end, boolean open) {}

    /**
     * Repairs the log in a Raft group's directory, which contains {@code current} and {@code sm}. Blocks on disk.
     *
     * @param appliedIndex the index of the last entry of this log that the store contains; -1 if there is none
     * @throws IOException if an entry that this replica may have acknowledged is damaged; nothing is cut then
     */
    public static void repair(Path group, long appliedIndex) throws IOException {
        long syncedIndex = StoreAheadFlag.isSet(group) ? -1 : appliedIndex;
        List<LogFile> files = new ArrayList<>();
        for (Path path : children(group.resolve("current"))) {
            Matcher closed = CLOSED.matcher(path.getFileName().toString());
            Matcher open = OPEN.matcher(path.getFileName().toString());
            if (closed.matches()) {
                files.add(checkClosed(path, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
            } else if (open.matches() && Files.size(path) > 0) { // a full disk leaves an empty file; Ratis deletes it
                files.add(repairOpen(path, Long.parseLong(open.group(1)), syncedIndex));
            }
        }
        files.sort(Comparator.comparingLong(LogFile::start).reversed());
        long marker = newestMarker(group.resolve("sm"));
        deletePurgeLeftovers(files, marker);
        long lastIndex = Math.max(marker, files.isEmpty() ? -1 : files.get(0).end);
        if (lastIndex < syncedIndex) {
            LOG.atWarn()
                    .addKeyValue("group", group)
                    .addKeyValue("lastIndex", lastIndex)
                    .addKeyValue("appliedIndex", syncedIndex)
                    .log("The Raft log lacks entries that the store has applied, so the disk may have lost synced data."
                            + " The leader sends them again");
        }
    }

    /** Ratis syncs a file before it closes it, so a closed file cannot be torn. */
    private static LogFile checkClosed(Path file, long start, long end) throws IOException {
        LogFileScan scan = LogFileScan.of(Files.readAllBytes(file), end - start + 1);
        if (scan.tail() != Tail.CLEAN) {
            throw damaged(file, start, scan, "the file was complete when Ratis closed it", "");
        }
        return new LogFile(file, start, end, false);
    }

    private static LogFile repairOpen(Path file, long start, long syncedIndex) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        LogFileScan scan = LogFileScan.of(bytes, Long.MAX_VALUE);
        long next = start + scan.entries();
        boolean applied = next <= syncedIndex;
        if (scan.tail() == Tail.CORRUPT || (scan.tail() == Tail.TORN && applied)) {
            throw damaged(
                    file,
                    start,
                    scan,
                    applied ? "the store has applied it" : "no interrupted write explains the damage",
                    " If no other replica exists, keep a copy of the data directory and run 'truncate -s "
                            + scan.length() + " " + file + "', which loses only what the store has not applied.");
        }
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            // After a failed sync, Linux keeps the pages in its cache and marks them clean. Only a write renews them.
            out.write(bytes, 0, scan.length());
            out.setLength(scan.length());
            out.getFD().sync();
        }
        if (scan.tail() == Tail.TORN) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("index", next)
                    .addKeyValue("offset", scan.length())
                    .log("Removed a torn append from the end of a Raft log");
        }
        return new LogFile(file, start, next - 1, true);
    }

    private static IOException damaged(Path file, long start, LogFileScan scan, String why, String lastResort) {
        return new IOException("Raft log entry " + (start + scan.entries()) + " is damaged, at byte " + scan.length()
                + " of " + file + ". This node may have acknowledged it, because " + why + ". Check the disk. If the"
                + " other replicas are intact, empty this node's data directory and start it, and it will join the"
                + " cluster as a new node." + lastResort + " See docs/operations/troubleshooting.md.");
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
