package io.nexus.api.raft;

import org.jspecify.annotations.Nullable;

/**
 * Why one attempt did not get its command decided.
 *
 * @param leaderHint node id of who may know better; null if unknown
 * @param retryAfterMillis estimated time until there is room; 0 where it has no meaning
 */
public record Refusal(SubmitFailure failure, @Nullable String leaderHint, long retryAfterMillis) {
    public static Refusal of(SubmitFailure failure) {
        return new Refusal(failure, null, 0);
    }

    public static Refusal of(SubmitFailure failure, @Nullable String leaderHint) {
        return new Refusal(failure, leaderHint, 0);
    }

    public static Refusal overloaded(long retryAfterMillis) {
        return new Refusal(SubmitFailure.OVERLOADED, null, retryAfterMillis);
    }

    /** True if the command may have been decided all the same. */
    public boolean unknown() {
        return failure == SubmitFailure.UNKNOWN;
    }
}
