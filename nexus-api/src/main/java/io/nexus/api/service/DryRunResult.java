package io.nexus.api.service;

import io.nexus.api.error.Problem;
import io.nexus.api.error.StatusTable;
import io.nexus.statemachine.command.Outcome.Foreseen;
import io.nexus.statemachine.model.Reason;
import org.jspecify.annotations.Nullable;

/**
 * What a subscriber's allocate in a pool would be answered now.
 *
 * @param foreseen what it would be given; null: nothing
 * @param refusal why it would be given nothing; null: it would
 */
public record DryRunResult(
        String poolId,
        @Nullable Foreseen foreseen,
        @Nullable Problem refusal) {
    /** One sentence. */
    public String why() {
        if (foreseen == null) {
            return refusal == null ? "" : refusal.message();
        }
        return switch (foreseen.prospect()) {
            case HELD_ALREADY -> "it has this already, and gets it again";
            case RETURNED -> "it had this last, and has the first right to it";
            case RESERVED -> "this is reserved for it";
            case REQUESTED -> "this is free for it";
            case NEXT_FREE -> "this is the next free one, unless somebody else comes first";
            case YIELDED -> "nothing is free but this, which its last owner has not come back to";
        };
    }

    /** What to do about a refusal; empty: there is none. */
    public String next() {
        if (refusal == null) {
            return "";
        }
        return refusal.reason() == Reason.POOL_EXHAUSTED
                ? "make the pool larger, add another to its group, release addresses, or hold them for a shorter time"
                : StatusTable.row(refusal.reason()).advice();
    }
}
