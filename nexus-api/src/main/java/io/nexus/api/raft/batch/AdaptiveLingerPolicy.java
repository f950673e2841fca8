package io.nexus.api.raft.batch;

/**
 * Decides whether {@link BatchScheduler} should linger, that is, delay the next round for callers that just received a
 * response.
 *
 * <p>A closed-loop client keeps a fixed number of calls in flight, so it sends its next command right after a response,
 * and lingering fills the next batch. Independent subscribers arrive at their own pace, and lingering only delays them.
 * The policy tells the two apart by comparing the arrival rate during a round with the rate while lingering after it.
 *
 * <p>It measures over a trial of several rounds with lingering enabled. After a negative result it disables lingering
 * for a number of rounds that doubles with each negative result in a row, and then runs another trial.
 *
 * <p>Guarded by the lock of {@link BatchScheduler}.
 */
final class AdaptiveLingerPolicy {
    private static final int TRIAL_ROUNDS = 16;
    private static final int MIN_BACKOFF_ROUNDS = 64;
    private static final int MAX_BACKOFF_ROUNDS = 2_048;
    /** Lingering stays enabled if commands arrive more than this many times as fast after a response as before. */
    private static final double MIN_ARRIVAL_RATE_RATIO = 2;

    private boolean lingering = true;
    private int roundsUntilDecision = TRIAL_ROUNDS;
    private int backoffRounds = MIN_BACKOFF_ROUNDS;
    private long arrivalsInFlight;
    private long inFlightNanos;
    private long arrivalsLingering;
    private long lingeringNanos;

    /** Records the arrivals between the start of a round and its first response. */
    void recordInFlight(long commands, long nanos) {
        arrivalsInFlight += commands;
        inFlightNanos += nanos;
    }

    /** Records the arrivals during a linger period. */
    void recordLinger(long commands, long nanos) {
        arrivalsLingering += commands;
        lingeringNanos += nanos;
    }

    /** Returns whether to linger now. Call it at most once after each round, because it also counts the rounds. */
    boolean shouldLinger() {
        roundsUntilDecision--;
        if (roundsUntilDecision > 0) {
            return lingering;
        }
        boolean callersReturn =
                (double) arrivalsLingering * inFlightNanos > MIN_ARRIVAL_RATE_RATIO * arrivalsInFlight * lingeringNanos;
        if (!lingering || callersReturn) {
            backoffRounds = lingering ? MIN_BACKOFF_ROUNDS : backoffRounds;
            lingering = true;
            roundsUntilDecision = TRIAL_ROUNDS;
        } else {
            lingering = false;
            roundsUntilDecision = backoffRounds;
            backoffRounds = Math.min(2 * backoffRounds, MAX_BACKOFF_ROUNDS);
        }
        arrivalsInFlight = 0;
        inFlightNanos = 0;
        arrivalsLingering = 0;
        lingeringNanos = 0;
        return lingering;
    }
}
