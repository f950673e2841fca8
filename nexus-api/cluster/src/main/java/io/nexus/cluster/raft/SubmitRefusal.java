package io.nexus.cluster.raft;

import org.jspecify.annotations.Nullable;

/**
 * The result of an attempt that produced no outcome, with hints for the retry.
 *
 * @param leaderHint the node id of the probable leader; null if unknown
 * @param retryAfterMillis the estimated time until the queue has room; 0 unless the failure is OVERLOADED
 */
public record SubmitRefusal(SubmitFailure failure, @Nullable String leaderHint, long retryAfterMillis) {
    public static SubmitRefusal of(SubmitFailure failure) {
        return new SubmitRefusal(failure, null, 0);
    }

    public static SubmitRefusal of(SubmitFailure failure, @Nullable String leaderHint) {
        return new SubmitRefusal(failure, leaderHint, 0);
    }

    public static SubmitRefusal overloaded(long retryAfterMillis) {
        return new SubmitRefusal(SubmitFailure.OVERLOADED, null, retryAfterMillis);
    }

    /** Returns whether the command may take effect despite this refusal. */
    public boolean outcomeUnknown() {
        return failure == SubmitFailure.UNKNOWN;
    }
}
