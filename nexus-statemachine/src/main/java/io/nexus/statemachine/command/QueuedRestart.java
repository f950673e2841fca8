package io.nexus.statemachine.command;

import io.nexus.statemachine.command.SessionCommand.EndBngSessions;

/**
 * The work that a BNG's acknowledged restart has left in one pool. Needs feature level 3.
 *
 * @param rest the command for the remaining leases; it is doubtful once a report in any pool has disproved the restart
 * @param queuedAtMillis when the segment inferred that the sessions had ended
 * @param isDisproved one of the sessions in this pool has reported since
 */
public record QueuedRestart(EndBngSessions rest, long queuedAtMillis, boolean isDisproved) {
    /** Returns the work from this unit on. It spares the sessions that start while it is queued, whatever the restart time is. */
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
