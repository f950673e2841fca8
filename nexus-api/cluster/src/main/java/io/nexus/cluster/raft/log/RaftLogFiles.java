package io.nexus.cluster.raft.log;

import com.google.protobuf.ByteString;
import io.nexus.cluster.raft.LogEntry;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * Read-only access to the log files of one Raft group, running or not. It bypasses the cache of Ratis and holds one
 * file (about 2 MB) in memory at a time. Blocks on disk.
 *
 * @param group the directory of the group
 */
public record RaftLogFiles(Path group) {
    private static final String CURRENT = "current";
    /** Above the entry limit in {@code RatisSettings}. */
    private static final SizeInBytes MAX_ENTRY_SIZE = SizeInBytes.valueOf("8MB");

    /** The logs of a segment below a directory of Raft groups, by incarnation. */
    public static Map<Integer, RaftLogFiles> in(Path root, int segment) throws IOException {
        Map<Integer, RaftLogFiles> logs = new TreeMap<>();
        for (Path group : children(root)) {
            RaftGroupId id =
                    RaftGroupId.valueOf(UUID.fromString(group.getFileName().toString()));
            if (GroupIds.segment(id) == segment) {
                logs.put(GroupIds.incarnation(id), new RaftLogFiles(group));
            }
        }
        return logs;
    }

    /**
     * The index at which the log starts; -1 without files. A crash during a purge can leave older files before a gap.
     */
    public long firstIndex() throws IOException {
        long first = -1;
        long next = -1;
        for (LogFile file : files()) {
            first = file.start == next ? first : file.start;
            next = file.end + 1;
        }
        return first;
    }

    /** The entries from this index to the end of their file, or to the first damaged one. Empty past the log's end. */
    public List<LogEntry> read(long from) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        LogFile file = files().stream()
                .filter(each -> each.start <= from)
                .max(Comparator.comparingLong(LogFile::start))
                .orElse(null);
        if (file != null && (file.end < 0 || from <= file.end)) {
            LogSegment.readSegmentFile(
                    file.segment.getPath().toFile(),
                    file.segment.getStartEnd(),
                    MAX_ENTRY_SIZE,
                    CorruptionPolicy.WARN_AND_RETURN,
                    null,
                    entry -> {
                        if (entry.getIndex() >= from) {
                            entries.add(entry(entry));
                        }
                    });
        }
        return entries;
    }

    /** Makes a durable group directory with the same log files, as hard links where the file system allows them. */
    public void linkInto(Path target) throws IOException {
        Path current = PrivateFiles.createDirectories(target.resolve(CURRENT));
        for (LogFile file : files()) {
            Path source = file.segment.getPath();
            Path link = current.resolve(source.getFileName());
            try {
                Files.createLink(link, source);
            } catch (FileSystemException | UnsupportedOperationException e) {
                DurableFile.sync(Files.copy(source, link));
            }
        }
        DurableFile.sync(current);
        DurableFile.sync(target);
    }

    private static LogEntry entry(LogEntryProto entry) {
        return new LogEntry(
                entry.getTerm(),
                entry.getIndex(),
                ByteString.copyFrom(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
    }

    /** One log file and its index range; {@code end} is -1 for the file that is still open. */
    private record LogFile(LogSegmentPath segment, long start, long end) {
        /** Ratis names the files {@code log_START-END} and {@code log_inprogress_START}. */
        static LogFile of(LogSegmentPath segment) {
            String name = segment.getPath().getFileName().toString();
            String range = name.substring(name.lastIndexOf('_') + 1);
            int dash = range.indexOf('-');
            return dash < 0
                    ? new LogFile(segment, Long.parseLong(range), -1)
                    : new LogFile(
                            segment,
                            Long.parseLong(range.substring(0, dash)),
                            Long.parseLong(range.substring(dash + 1)));
        }
    }

    /**
     * Lists the log files in order. Skips empty files first, because Ratis deletes an empty open file when it parses
     * its name.
     */
    private List<LogFile> files() throws IOException {
        return children(group.resolve(CURRENT)).stream()
                .filter(path -> path.toFile().length() > 0)
                .map(LogSegmentPath::matchLogSegment)
                .filter(Objects::nonNull)
                .map(LogFile::of)
                .sorted(Comparator.comparingLong(LogFile::start))
                .toList();
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return children.toList();
        }
    }
}
