package io.nexus.api.raft.batch;

/**
 * Whether it is worth waiting for callers who were just answered. Programs that keep a number of calls under way are back at
 * once, and fill the next batch. Subscribers call whenever they like: waiting finds as many of them as not waiting, and only
 * costs them time. So this compares how fast commands come while others are under way, and right after. It decides after
 * some waits, and asks again after a time that doubles each time the answer is no. Used under the lock of {@link BatchScheduler}.
 */
final class AdaptiveLingerPolicy {
    private static final int WAITS = 16;
    private static final int PAUSE_MIN = 64;
    private static final int PAUSE_MAX = 2_048;
    /** How many times as fast they must come as at other times. */
    private static final double FASTER = 2;

    private boolean waits = true;
    private int wavesLeft = WAITS;
    private int pause = PAUSE_MIN;
    private long cameMeanwhile;
    private long meanwhileNanos;
    private long cameAfter;
    private long afterNanos;

    /** So many commands came while a wave was under way and nobody had been answered yet. */
    void meanwhile(long commands, long nanos) {
        cameMeanwhile += commands;
        meanwhileNanos += nanos;
    }

    /** So many came while callers were waited for. */
    void after(long commands, long nanos) {
        cameAfter += commands;
        afterNanos += nanos;
    }

    /** To be asked once after each wave. */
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
