package io.nexus.server.radius;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.config.Reauthenticates;
import io.nexus.server.radius.session.SessionEvidence;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletionException;

/**
 * A pool's refusal of a login, with what decides between an Access-Reject and silence. Silence makes a BNG try another server,
 * and some BNGs then withhold their accounting too. An Access-Reject ends a running session.
 */
public final class LoginRefusedException extends ProblemException {
    private final SessionEvidence evidence;
    private final boolean involvesLearningPool;

    LoginRefusedException(Problem problem, LineLogin login) {
        super(problem);
        this.evidence = login.sessionEvidence();
        this.involvesLearningPool = login.involvesLearningPool();
    }

    /** Returns whether a login that has failed in this way gets an Access-Reject. Otherwise it gets no answer. */
    public static boolean isRejected(Throwable thrown, Reauthenticates setting) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (!(cause instanceof ProblemException failure)) {
            return false;
        }
        SessionEvidence evidence =
                failure instanceof LoginRefusedException refusal ? refusal.evidence : SessionEvidence.POSSIBLE;
        if (evidence == SessionEvidence.LISTED) {
            return false;
        }
        Problem problem = failure.problem();
        boolean isFinal = StatusTable.isFinal(problem.reason());
        boolean mayBeOutdated =
                isFinal && failure instanceof LoginRefusedException refusal && refusal.involvesLearningPool;
        if (problem.reason() != Reason.SEGMENT_RECOVERING && !mayBeOutdated) {
            return isFinal;
        }
        return switch (setting) {
            case TRUE -> false;
            case FALSE -> true;
            // While a restore, recovery or split is still adding rows, the lack of a lease shows nothing.
            case AUTO ->
                evidence == SessionEvidence.NONE
                        && (mayBeOutdated
                                || problem.message().contains(LearningCommand.REFUSAL)
                                || problem.message().contains(LearningCommand.UNVOUCHED_REFUSAL));
        };
    }
}
