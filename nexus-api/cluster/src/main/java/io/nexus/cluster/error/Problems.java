package io.nexus.cluster.error;

import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts any exception to the {@link Problem} that the client receives. */
public final class Problems {
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
    /** The retry delay if the problem gives none. It is a little longer than a leader election. */
    private static final Duration DEFAULT_RETRY_DELAY = Duration.ofSeconds(1);

    private Problems() {}

    /**
     * Unwraps the failure of a future. Anything but a {@link ProblemException} is an internal error: it is logged with
     * its stack trace, and the client gets no details.
     */
    public static Problem of(Throwable thrown) {
        Throwable cause = thrown;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof ProblemException known) {
            return withRetryDelay(known.problem());
        }
        LOG.atError().setCause(cause).log("Request failed with an internal error");
        return Problem.of(Reason.INVARIANT_BROKEN, "An internal error occurred. See this node's log for details.");
    }

    /** Ensures that every retryable problem has a retry delay. */
    private static Problem withRetryDelay(Problem problem) {
        boolean retryable = StatusTable.row(problem.reason()).retryable();
        return retryable && problem.retryAfter() == null
                ? new Problem(problem.reason(), problem.message(), problem.field(), DEFAULT_RETRY_DELAY)
                : problem;
    }
}
