package io.nexus.statemachine.command;

import java.util.List;

/**
 * One entry of a Raft group's log.
 *
 * @param stampMillis the wall-clock time of the leader that proposed the batch; the state machine's clock is the
 *     maximum of all timestamps applied so far
 * @param commands the commands, which are applied in order
 */
public record Batch(long stampMillis, List<Envelope> commands) {
    public Batch {
        commands = List.copyOf(commands);
    }
}
