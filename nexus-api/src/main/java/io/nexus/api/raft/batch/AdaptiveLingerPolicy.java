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
    private static final int WAITS = 16;
    private static final int PAUSE_MIN = 64;
    private static final int PAUSE_MAX = 2_048;
    /** Lingering stays enabled if commands arrive more than this many times as fast after a response as before. */
    private static final double FASTER = 2;

    private boolean waits = true;
    private int wavesLeft = WAITS;
    private int pause = PAUSE_MIN;
    private long cameMeanwhile;
    private long meanwhileNanos;
    private long cameAfter;
    private long afterNanos;

    /** Records the arrivals between the start of a round and its first response. */
    void meanwhile(long commands, long nanos) {
        cameMeanwhile += commands;
        meanwhileNanos += nanos;
    }

    /** Records the arrivals during a linger period. */
    void after(long commands, long nanos) {
        cameAfter += commands;
        afterNanos += nanos;
    }

    /** Returns whether to linger now. Call it at most once after each round, because it also counts the rounds. */
    boolean areWorthWaiting() {
        wavesLeft--;
        if (wavesLeft > 0) {
            return waits;
        }
        boolean isWorth = (double) cameAfter * meanwhileNanos > FASTER * cameMeanwhile * afterNanos;
        if (!waits || isWorth) {
            pause = waits ? PAUSE_MIN : pause;
            waits = true;
            wavesLeft = WAITS;
        } else {
            waits = false;
            wavesLeft = pause;
            pause = Math.min(2 * pause, PAUSE_MAX);
        }
        cameMeanwhile = 0;
        meanwhileNanos = 0;
        cameAfter = 0;
        afterNanos = 0;
        return waits;
    }
}
