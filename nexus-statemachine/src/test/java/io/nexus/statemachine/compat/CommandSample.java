package io.nexus.statemachine.compat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.SegmentEngine;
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
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A valid command with the state in which it was accepted. Tests apply other commands in its place.
 *
 * @param segment 0 for the meta group
 * @param rows the rows before the command, which no method changes
 * @param position the position of the rows, with the command's timestamp as its clock
 * @param following the next entries of the log
 */
public record CommandSample(int segment, MapRows rows, Position position, Envelope envelope, List<Batch> following) {
    private static final long DAY_MILLIS = 86_400_000;

    public Command command() {
        return envelope.command();
    }

    /**
     * Applies the command to a copy of the state, then the following entries and a day's maintenance, and restarts the
     * engine. Throws whatever would stop a replica, and returns the command's outcome.
     */
    public Outcome applyInstead(Command command) {
        Run run = new Run();
        long now = position.clockMillis();
        Outcome outcome = run.apply(new Batch(now, List.of(new Envelope(envelope.commandId(), command))))
                .get(0);
        following.forEach(run::apply);
        long later = run.clockMillis + DAY_MILLIS;
        List<Command> due = run.engine.due(later, 100);
        run.apply(
                new Batch(later, due.stream().map(each -> new Envelope(0, each)).toList()));
        run.restart();
        return outcome;
    }

    static Engine load(int segment, Rows rows, Position position) {
        Engine engine = segment == 0 ? new CatalogueEngine() : new SegmentEngine(segment);
        engine.load(rows, position);
        return engine;
    }

    static Position position(int segment, int incarnation, long seq, long clockMillis) {
        Position start = Position.start(segment, incarnation, 0);
        return new Position(segment, incarnation, 0, seq, 1, seq, clockMillis, start.digest(), 0);
    }

    private final class Run {
        private final MapRows copy = rows.copy();
        private final Engine engine = load(segment, copy, position);
        private long seq = position.seq();
        private long clockMillis = position.clockMillis();

        List<Outcome> apply(Batch batch) {
            Batch replicated = BatchCodec.decode(ByteBuffer.wrap(BatchCodec.encode(batch)));
            Applied applied = engine.apply(replicated, position.incarnation(), seq + 1);
            copy.commit(applied.updates());
            seq += applied.updates().isEmpty() ? 0 : 1;
            clockMillis = applied.clockMillis();
            applied.outcomes().forEach(outcome -> OutcomeCodec.decode(ByteBuffer.wrap(OutcomeCodec.encode(outcome))));
            return applied.outcomes();
        }

        void restart() {
            load(segment, copy, position(segment, position.incarnation(), seq, clockMillis));
        }
    }
}
