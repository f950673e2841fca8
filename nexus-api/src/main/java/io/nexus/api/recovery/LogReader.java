package io.nexus.api.recovery;

import io.nexus.api.consensus.LogEntry;
import java.io.IOException;
import java.util.List;

/** Reads one Raft log, on this node or another, in pages of a few megabytes. Blocks. */
@FunctionalInterface
interface LogReader {
    /** Consecutive entries, starting with this index; empty past the end of the log. */
    List<LogEntry> read(long from) throws IOException;
}
