package io.nexus.statemachine.compat;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.MapSnapshot;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.audit.SegmentAudit;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** An engine with its rows in memory. It records each batch that it applies as a {@link CommandLog.Entry}. */
public final class Replica {
    private static final HexFormat HEX = HexFormat.of();

    private final int segment;
    private final RuleListener listener;
    private final MapRows rows = new MapRows(new NexusIndexRule());
    private final List<CommandLog.Entry> entries = new ArrayList<>();
    private Engine engine;
    private List<RowUpdate> lastUpdates = List.of();
    private Digest digest = Digest.ZERO;
    private int incarnation = 1;
    private long seq;
    private long clockMillis;

    /** Creates an empty replica of a segment, or of the catalogue for segment 0. */
    Replica(int segment) {
        this(segment, RuleListener.NONE);
    }

    Replica(int segment, RuleListener listener) {
        this.listener = listener;
        this.segment = segment;
        engine = newEngine();
        engine.load(rows, null);
    }

    /** Applies the batch as a follower does: after encoding and decoding it. */
    public List<Outcome> apply(Batch batch) {
        byte[] encoded = BatchCodec.encode(batch);
        for (Envelope envelope : batch.commands()) {
            if (envelope.command() instanceof Command.BeginIncarnation begin) {
                incarnation = Math.max(incarnation, begin.incarnation().number());
            }
        }
        Applied applied = engine.apply(BatchCodec.decode(ByteBuffer.wrap(encoded)), incarnation, seq + 1);
        rows.commit(applied.updates());
        lastUpdates = applied.updates();
        for (RowUpdate update : applied.updates()) {
            digest = digest.minus(digestOf(update.key(), update.before())).plus(digestOf(update.key(), update.after()));
        }
        seq += applied.updates().isEmpty() ? 0 : 1;
        clockMillis = applied.clockMillis();
        List<String> outcomes = applied.outcomes().stream()
                .map(outcome -> HEX.formatHex(OutcomeCodec.encode(outcome)))
                .toList();
        entries.add(new CommandLog.Entry(HEX.formatHex(encoded), clockMillis, digest.hex(), outcomes));
        return applied.outcomes();
    }

    public Rows rows() {
        return rows;
    }

    /** Returns the commands that the leader would propose by itself at this time. */
    public List<Command> due(long nowMillis) {
        return engine.due(nowMillis, 100);
    }

    /** Replaces the engine with one that is loaded from the rows. */
    void restart() {
        engine = newEngine();
        engine.load(rows, Position.start(segment, incarnation, 0).atLog(1, entries.size(), clockMillis));
    }

    AuditResult audit() {
        NexusIndexRule rule = new NexusIndexRule();
        Position position = Position.start(segment, incarnation, 0).atLog(1, entries.size(), clockMillis);
        return SegmentAudit.run(new MapSnapshot(rows, position, rule), rule, bytes -> {});
    }

    CommandLog.Entry lastEntry() {
        return entries.get(entries.size() - 1);
    }

    long seq() {
        return seq;
    }

    /** Returns the rows that the last batch changed. */
    List<RowUpdate> lastUpdates() {
        return lastUpdates;
    }

    CommandLog log(String name) {
        return new CommandLog(name, segment, List.copyOf(entries));
    }

    private Engine newEngine() {
        return segment == 0 ? new CatalogueEngine() : new SegmentEngine(segment).withListener(listener);
    }

    private static Digest digestOf(byte[] key, byte[] value) {
        return value == null ? Digest.ZERO : Digest.of(key, value);
    }
}
