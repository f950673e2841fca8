package io.nexus.server.admin.recovery.replay;

import io.nexus.cluster.raft.LogEntry;
import java.io.IOException;
import java.util.List;

/** Reads one Raft log, on this node or another, in pages of a few megabytes. Blocks. */
@FunctionalInterface
public interface LogReader {
    /** Consecutive entries, starting with this index; empty past the end of the log. */
    List<LogEntry> read(long from) throws IOException;
}
