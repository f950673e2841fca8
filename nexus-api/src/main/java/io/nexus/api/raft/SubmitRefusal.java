package io.nexus.api.raft;

import org.jspecify.annotations.Nullable;

/**
 * Why one attempt did not get its command decided.
 *
 * @param leaderHint node id of who may know better; null if unknown
 * @param retryAfterMillis estimated time until there is room; 0 where it has no meaning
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

    /** True if the command may have been decided all the same. */
    public boolean unknown() {
        return failure == SubmitFailure.UNKNOWN;
    }
}
