package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.statemachine.command.Outcome;

/** Interprets the outcome of an applied command for the services. Pure. */
public final class Outcomes {
    private Outcomes() {}

    /** Returns the outcome, or that of the first attempt for a replay. Throws a {@code ProblemException} for a rejection. */
    public static Outcome accepted(CommandResult result) {
        Outcome outcome = Outcome.Replayed.unwrap(result.outcome());
        if (outcome instanceof Outcome.Rejected rejected) {
            throw problem(rejected);
        }
        return outcome;
    }

    /** Whether an earlier attempt produced this outcome, so that the command changed nothing now. */
    public static boolean isReplay(CommandResult result) {
        return result.outcome() instanceof Outcome.Replayed;
    }

    /** Converts a rejection into the exception that the caller receives. */
    public static RuntimeException problem(Outcome.Rejected rejected) {
        return new Problem(rejected.reason(), rejected.detail(), rejected.field(), null).exception();
    }
}
