package io.nexus.statemachine.compat;

import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Applies commands to a replica, and supplies their ids and timestamps. The {@code accept} and {@code reject} methods throw
 * if the outcome is not the expected one.
 */
final class CommandScript {
    private static final int COMMANDS_PER_BATCH = 1_000;

    private final Replica replica;
    private long lastCommandId;
    private long nowMillis = 1_790_000_000_000L;

    CommandScript(Replica replica) {
        this.replica = replica;
    }

    /** Applies a command that may have any outcome. */
    Outcome apply(Command command) {
        return applyAll(List.of(command)).get(0);
    }

    /** Applies {@code count} commands in one batch. */
    void applyMany(int count, IntFunction<Command> command) {
        applyAll(IntStream.range(0, count).mapToObj(command).toList());
    }

    /** Applies the commands that the leader would propose by itself now. */
    void applyDue() {
        List<Command> due = replica.due(nowMillis);
        if (!due.isEmpty()) {
            applyAll(due);
        }
    }

    List<Envelope> lastCommands() {
        return replica.lastEntry().decodedBatch().commands();
    }

    /** Applies commands again with the same ids, as after a change of leader. */
    void repeat(List<Envelope> commands) {
        replica.apply(new Batch(nowMillis, commands));
    }

    void repeatLast() {
        repeat(lastCommands());
    }

    /** Applies a command that must succeed. */
    Outcome accept(Command command) {
        return acceptAll(List.of(command)).get(0);
    }

    /** Applies {@code count} commands that must succeed, in as few batches as is practical. */
    void acceptMany(int count, IntFunction<Command> command) {
        for (int first = 0; first < count; first += COMMANDS_PER_BATCH) {
            acceptAll(IntStream.range(first, Math.min(count, first + COMMANDS_PER_BATCH))
                    .mapToObj(command)
                    .toList());
        }
    }

    /** Applies a command twice inside {@link DedupCommand.Once}. The duplicate must get a stored rejection. */
    void reject(Command command) {
        reject(++lastCommandId, command);
    }

    void reject(long commandId, Command command) {
        Batch batch = new Batch(nowMillis, List.of(new Envelope(commandId, new DedupCommand.Once(command, 7))));
        replica.apply(batch);
        Outcome outcome = replica.apply(batch).get(0);
        if (!(outcome instanceof Outcome.Replayed replayed && replayed.first() instanceof Outcome.Rejected)) {
            throw new IllegalStateException("No rejection was stored for " + command + ": " + outcome);
        }
    }

    long lastCommandId() {
        return lastCommandId;
    }

    long nowMillis() {
        return nowMillis;
    }

    void advanceClock(long millis) {
        nowMillis += millis;
    }

    Rows rows() {
        return replica.rows();
    }

    /** Returns the topology of a meta group replica. */
    ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(replica.rows().get(RowKeys.plan())));
    }

    private List<Outcome> applyAll(List<Command> commands) {
        List<Envelope> envelopes = new ArrayList<>();
        commands.forEach(command -> envelopes.add(new Envelope(++lastCommandId, command)));
        return replica.apply(new Batch(nowMillis, envelopes));
    }

    private List<Outcome> acceptAll(List<Command> commands) {
        List<Outcome> outcomes = applyAll(commands);
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Rejected rejected) {
                throw new IllegalStateException(commands.get(i) + " was rejected: " + rejected);
            }
        }
        return outcomes;
    }
}
