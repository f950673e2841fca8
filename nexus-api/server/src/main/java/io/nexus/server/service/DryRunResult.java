package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.statemachine.command.Outcome.Predicted;
import io.nexus.statemachine.model.Reason;
import org.jspecify.annotations.Nullable;

/**
 * The predicted result of an allocate in one pool.
 *
 * @param prediction the address that would be allocated; null if the request would be rejected
 * @param refusal the reason for the rejection; null if the request would succeed
 */
public record DryRunResult(
        String poolId,
        @Nullable Predicted prediction,
        @Nullable Problem refusal) {
    /** Explains the result in one sentence. */
    public String explanation() {
        if (prediction == null) {
            return refusal == null ? "" : refusal.message();
        }
        return switch (prediction.prospect()) {
            case HELD_ALREADY -> "The subscriber already holds this address and would keep it.";
            case RETURNED -> "The subscriber was the last holder of this address and has priority for it.";
            case RESERVED -> "This address is reserved for the subscriber.";
            case REQUESTED -> "The requested address is available to the subscriber.";
            case NEXT_FREE -> "This is the next free address, unless another request takes it first.";
            case YIELDED ->
                "No address is free in the pool or in the BNG's blocks, so the subscriber would get this one, which is on hold for its last holder or suspect.";
        };
    }

    /** Returns advice for a rejection, or an empty string if the request would succeed. */
    public String advice() {
        if (refusal == null) {
            return "";
        }
        return refusal.reason() == Reason.POOL_EXHAUSTED
                ? "enlarge the pool, add a pool to its pool group, or shorten the hold time"
                : StatusTable.row(refusal.reason()).advice();
    }
}
