package io.nexus.server.admin.recovery.replay;

import io.nexus.cluster.raft.log.RaftLogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The Raft logs on this node's disk: those of its Raft groups, and retired ones. A log is retired when a recovery
 * replaces its group. It stays until this node has durable rows of a newer incarnation, so that a second recovery can
 * still use it if the first one fails. Blocks on disk.
 */
public final class NodeLogs {
    private final Path raft;
    private final Path retired;
    private final RecoveryFiles files;

    /** @param raft the directory of the Raft groups */
    public NodeLogs(Path raft, RecoveryFiles files) {
        this.raft = raft;
        this.retired = files.directory().resolve("retired-logs");
        this.files = files;
    }

    /** Reads all logs of the segment. */
    public List<LogSummary> summaries(int segment) throws IOException {
        List<LogSummary> summaries = new ArrayList<>();
        for (Map.Entry<Integer, RaftLogFiles> each : all(segment).entrySet()) {
            RaftLogFiles log = each.getValue();
            LogSummary summary = LogSummary.read(each.getKey(), log.firstIndex(), log::read);
            if (summary != null) {
                summaries.add(summary);
            }
        }
        return summaries;
    }

    public LogReader reader(int segment, int incarnation) {
        return from -> {
            RaftLogFiles log = all(segment).get(incarnation);
            return log == null ? List.of() : log.read(from);
        };
    }

    /** Keeps the logs of the segment's groups older than this incarnation, which are about to be deleted. */
    public void retireBefore(int segment, int incarnation) throws IOException {
        for (Map.Entry<Integer, RaftLogFiles> each :
                RaftLogFiles.in(raft, segment).entrySet()) {
            RaftLogFiles log = each.getValue();
            String name = log.group().getFileName().toString();
            if (each.getKey() < incarnation && log.firstIndex() >= 0 && !Files.exists(retired.resolve(name))) {
                Path draft = files.newScratchDirectory();
                log.linkInto(draft);
                Directories.move(draft, retired, name);
            }
        }
    }

    /** By incarnation. */
    public Map<Integer, RaftLogFiles> retired(int segment) throws IOException {
        return RaftLogFiles.in(retired, segment);
    }

    public void deleteRetiredBefore(int segment, int incarnation) throws IOException {
        for (Map.Entry<Integer, RaftLogFiles> each : retired(segment).entrySet()) {
            if (each.getKey() < incarnation) {
                Directories.delete(each.getValue().group());
            }
        }
    }

    /** A group that still has entries wins over its retired log, because it may have received more. */
    private Map<Integer, RaftLogFiles> all(int segment) throws IOException {
        Map<Integer, RaftLogFiles> logs = retired(segment);
        for (Map.Entry<Integer, RaftLogFiles> live :
                RaftLogFiles.in(raft, segment).entrySet()) {
            if (live.getValue().firstIndex() >= 0) {
                logs.put(live.getKey(), live.getValue());
            }
        }
        return logs;
    }
}
