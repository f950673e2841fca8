package io.nexus.statemachine.compat;

import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Applies fixed commands to a replica, and throws if one is not accepted or rejected as the script expects. */
final class CommandScript {
    private static final int COMMANDS_PER_BATCH = 1_000;

    private final Replica replica;
    private long lastCommandId;
    private long nowMillis = 1_790_000_000_000L;

    CommandScript(Replica replica) {
        this.replica = replica;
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

    /** Returns the topology of a meta group replica. */
    ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(replica.rows().get(RowKeys.plan())));
    }

    private List<Outcome> acceptAll(List<Command> commands) {
        List<Envelope> envelopes = new ArrayList<>();
        commands.forEach(command -> envelopes.add(new Envelope(++lastCommandId, command)));
        List<Outcome> outcomes = replica.apply(new Batch(nowMillis, envelopes));
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Rejected rejected) {
                throw new IllegalStateException(commands.get(i) + " was rejected: " + rejected);
            }
        }
        return outcomes;
    }
}
