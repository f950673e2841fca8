package io.nexus.server.admin.recovery;

import com.google.protobuf.ByteString;
import io.nexus.cluster.raft.LogEntry;
import io.nexus.server.admin.recovery.replay.LogReader;
import io.nexus.server.admin.recovery.replay.LogSummary;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A Raft log in memory, read in small pages. */
final class TestRaftLog implements LogReader {
    static final long START_MILLIS = 1_800_000_000_000L;
    private static final int PAGE = 3;

    private final int incarnation;
    private final List<LogEntry> entries = new ArrayList<>();
    private long term;
    private long clockMillis = START_MILLIS;

    /** Starts with the configuration entry of term 1. */
    TestRaftLog(int incarnation) {
        this.incarnation = incarnation;
        elect(1);
    }

    TestRaftLog copy() {
        TestRaftLog copy = new TestRaftLog(incarnation);
        copy.entries.clear();
        copy.entries.addAll(entries);
        copy.term = term;
        copy.clockMillis = clockMillis;
        return copy;
    }

    TestRaftLog elect(long newTerm) {
        term = newTerm;
        entries.add(new LogEntry(term, entries.size(), ByteString.EMPTY));
        return this;
    }

    TestRaftLog afterSeconds(long seconds) {
        clockMillis += seconds * 1_000;
        return this;
    }

    /** Appends one entry with all these commands. */
    TestRaftLog append(Command... commands) {
        List<Envelope> envelopes = new ArrayList<>();
        for (Command command : commands) {
            envelopes.add(new Envelope(term << 48 | (long) entries.size() << 24 | envelopes.size(), command));
        }
        byte[] batch = BatchCodec.encode(new Batch(clockMillis, envelopes));
        entries.add(new LogEntry(term, entries.size(), ByteString.copyFrom(batch)));
        return this;
    }

    long lastIndex() {
        return entries.size() - 1L;
    }

    LogSummary summary() {
        return summaryFrom(0);
    }

    /** As if the entries before this index were purged. Passes through the wire format. */
    LogSummary summaryFrom(long firstIndex) {
        try {
            return LogSummary.of(Objects.requireNonNull(LogSummary.read(incarnation, firstIndex, this))
                    .toMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<LogEntry> read(long from) {
        return entries.stream().skip(from).limit(PAGE).toList();
    }
}
