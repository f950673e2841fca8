package io.nexus.api.raft.workaround;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a Raft log after two kinds of crash that Ratis 3.3.0 does not recover from. It runs before Ratis opens the
 * log.
 *
 * <ul>
 *   <li>A crash between the arrival of a snapshot marker and the purge leaves an open log file that ends before the
 *       marker. Ratis then refuses every append.
 *   <li>A crash during a purge leaves a gap, because Ratis deletes the newest file first. The whole server then fails
 *       to start.
 * </ul>
 *
 * <p>The repair deletes only files that the newest snapshot marker covers, which Ratis was about to delete as well.
 * {@code PullCrashTest} in the {@code ratislab} tests reproduces both crashes. This class can be removed when that test
 * passes without its own copy of the repair, {@code ToyLogRepair}.
 */
public final class RaftLogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogRepair.class);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d{1,18})");
    private static final Pattern MARKER = Pattern.compile("\\d{1,18}_(\\d{1,18})");

    private final SizeInBytes maxEntrySize;

    /**
     * Creates the repair.
     *
     * @param maxEntrySize the maximum entry size that Ratis is configured with
     */
    public RaftLogRepair(SizeInBytes maxEntrySize) {
        this.maxEntrySize = maxEntrySize;
    }

    /** One log file; {@code end} is -1 if it has no entry. */
    private record LogFile(Path path, long start, long end, boolean open) {}

    /** Repairs the log in a Raft group's directory, which contains {@code current} and {@code sm}. */
    public void repair(Path group) throws IOException {
        long marker = newestMarker(group.resolve("sm"));
        if (marker < 0) {
            return;
        }
        boolean gap = false;
        long next = -1;
        for (LogFile file : newestFirst(group.resolve("current"))) {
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

    private List<LogFile> newestFirst(Path directory) throws IOException {
        List<LogFile> files = new ArrayList<>();
        for (Path path : children(directory)) {
            String name = path.getFileName().toString();
            Matcher closed = CLOSED.matcher(name);
            Matcher open = OPEN.matcher(name);
            if (closed.matches()) {
                files.add(new LogFile(path, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2)), false));
            } else if (open.matches() && Files.size(path) > 0) { // a full disk leaves an empty file; Ratis deletes it
                files.add(new LogFile(path, Long.parseLong(open.group(1)), lastIndex(path), true));
            }
        }
        files.sort(Comparator.comparingLong(LogFile::start).reversed());
        return files;
    }

    private long lastIndex(Path file) throws IOException {
        AtomicLong last = new AtomicLong(-1);
        LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
        try {
            LogSegment.readSegmentFile(
                    file.toFile(),
                    segment.getStartEnd(),
                    maxEntrySize,
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entry -> last.set(entry.getIndex()));
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", file).setCause(e).log("Cannot read a log file to its end");
            // Keep the file: it may hold the only copy of later entries, and Ratis must reject it.
            return Long.MAX_VALUE;
        }
        return last.get();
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
