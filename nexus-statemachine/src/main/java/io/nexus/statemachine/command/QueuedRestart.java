package io.nexus.statemachine.command;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;

/**
 * The work that a BNG's acknowledged restart has left in one pool. Needs feature level 3.
 *
 * @param queuedAtMillis when the segment inferred that the sessions had ended
 * @param isDisproved one of these sessions has reported since
 */
@Internal
public record QueuedRestart(EndBngSessions rest, long queuedAtMillis, boolean isDisproved) {
    /** A restart time that is ahead of the log would also end the sessions that start while the work is queued. */
    public QueuedRestart from(long unit, boolean isDoubtful) {
        long restartedAt = Math.min(rest.restartedAtMillis(), queuedAtMillis);
        return new QueuedRestart(
                new EndBngSessions(
                        rest.instance(),
                        rest.bng(),
                        rest.isUnbound(),
                        restartedAt,
                        unit,
                        rest.eventMillis(),
                        rest.isDoubtful() || isDoubtful),
                queuedAtMillis,
                isDisproved);
    }

    public QueuedRestart doubted() {
        return from(rest.fromUnit(), true);
    }

    public QueuedRestart disproved() {
        return new QueuedRestart(rest, queuedAtMillis, true);
    }
}
