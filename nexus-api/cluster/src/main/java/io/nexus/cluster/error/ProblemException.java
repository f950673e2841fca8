package io.nexus.cluster.error;

/**
 * Carries a {@link Problem} through a future. It has no stack trace, because it is an expected response and not a bug.
 */
public class ProblemException extends RuntimeException {
    private final transient Problem problem;

    public ProblemException(Problem problem) {
        super(problem.reason() + ": " + problem.message(), null, false, false);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
