package io.nexus.server.admin.recovery.replay;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.LogDescription;
import io.nexus.cluster.raft.LogEntry;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.command.SyncCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes a non-empty Raft log, so that recovery can compare it with rows and other logs without transferring it.
 *
 * @param terms the term of the entries from each index on; the first key is the first index of the log
 * @param lastCommand index of the last entry with commands; -1 if there is none
 * @param lastPoolChange index of the last entry that may open, change or delete a pool in a segment; -1 if there is
 *     none
 * @param parent the rows from which this incarnation starts; null unless the log holds its first command
 */
public record LogSummary(
        int incarnation,
        NavigableMap<Long, Long> terms,
        long lastIndex,
        long lastCommand,
        long lastPoolChange,
        @Nullable Position parent) {

    /** Reads the log up to its end or its first undecodable entry; null if that leaves no entry. */
    public static @Nullable LogSummary read(int incarnation, long firstIndex, LogReader log) throws IOException {
        NavigableMap<Long, Long> terms = new TreeMap<>();
        long last = firstIndex - 1;
        long lastCommand = -1;
        long lastPoolChange = -1;
        Position parent = null;
        reading:
        for (List<LogEntry> page = log.read(firstIndex); !page.isEmpty(); page = log.read(last + 1)) {
            for (LogEntry entry : page) {
                List<Envelope> commands = commands(entry);
                if (commands == null) {
                    break reading;
                }
                last = entry.index();
                if (terms.isEmpty() || terms.lastEntry().getValue() != entry.term()) {
                    terms.put(last, entry.term());
                }
                for (Envelope envelope : commands) {
                    lastCommand = last;
                    lastPoolChange = changesPool(envelope.command()) ? last : lastPoolChange;
                    if (firstIndex == 0 && envelope.command() instanceof Command.BeginIncarnation begin) {
                        parent = begin.incarnation().parent();
                    }
                }
            }
        }
        return terms.isEmpty() ? null : new LogSummary(incarnation, terms, last, lastCommand, lastPoolChange, parent);
    }

    private static @Nullable List<Envelope> commands(LogEntry entry) {
        try {
            return entry.batch().isEmpty()
                    ? List.of()
                    : BatchCodec.decode(entry.batch().asReadOnlyByteBuffer()).commands();
        } catch (MalformedBytesException e) {
            return null;
        }
    }

    private static boolean changesPool(Command command) {
        return command instanceof Command.OpenPool
                || command instanceof SyncCommand.OpenPoolAwaiting
                || command instanceof Command.SealPool
                || command instanceof Command.EndPool
                || command instanceof ShrinkPool
                || command instanceof RestoreCommand;
    }

    public long firstIndex() {
        return terms.firstKey();
    }

    public long lastTerm() {
        return terms.lastEntry().getValue();
    }

    /** -1 if the log has no entry at this index. */
    public long termAt(long index) {
        Map.Entry<Long, Long> run = terms.floorEntry(index);
        return run == null || index > lastIndex ? -1 : run.getValue();
    }

    /**
     * True if this log holds the last entry of the other. By the Log Matching Property, the other then adds nothing.
     */
    public boolean covers(LogSummary other) {
        return incarnation == other.incarnation && termAt(other.lastIndex) == other.lastTerm();
    }

    /** True if the entries from {@link #indexAfter} on apply to rows at this committed position. */
    public boolean continues(Position rows) {
        if (rows.incarnation() == incarnation) {
            return rows.index() == firstIndex() - 1 || termAt(rows.index()) == rows.term();
        }
        return parent != null
                && parent.sameBranch(rows)
                && parent.seq() == rows.seq()
                && parent.digest().equals(rows.digest());
    }

    /** The first index that rows at this position have not applied. Each incarnation counts from 0. */
    public long indexAfter(Position rows) {
        return rows.incarnation() < incarnation ? 0 : rows.index() + 1;
    }

    /** True if the log continues the rows with at least one command. */
    public boolean extendsRows(Position rows) {
        return continues(rows) && lastCommand >= indexAfter(rows);
    }

    public LogDescription toMessage() {
        return LogDescription.newBuilder()
                .setIncarnation(incarnation)
                .putAllTerms(terms)
                .setLastIndex(lastIndex)
                .setLastCommand(lastCommand)
                .setLastPoolChange(lastPoolChange)
                .setParent(parent == null ? ByteString.EMPTY : ByteString.copyFrom(PositionCodec.encode(parent)))
                .build();
    }

    public static LogSummary of(LogDescription log) {
        return new LogSummary(
                log.getIncarnation(),
                new TreeMap<>(log.getTermsMap()),
                log.getLastIndex(),
                log.getLastCommand(),
                log.getLastPoolChange(),
                log.getParent().isEmpty()
                        ? null
                        : PositionCodec.decode(log.getParent().toByteArray()));
    }
}
