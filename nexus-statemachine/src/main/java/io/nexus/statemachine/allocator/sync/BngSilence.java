package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.SyncRow;
import java.util.Objects;

/**
 * Decides since when the other BNGs count as silent during the call of one BNG. An outage of the segment must not count, because any BNG
 * may be the first to call afterwards, and its table could then free the addresses of the others.
 *
 * <p>The log does not show a short outage, but the caller's table becomes due when it calls again after one. The silence of a BNG that
 * has called recently therefore counts only from that time. Pure.
 *
 * @param reachableSinceMillis when the caller's table last became due
 * @param recentAfterMillis only a BNG that has called after this time gets more time, so that a replaced key delays nothing for ever
 */
record BngSilence(long reachableSinceMillis, long recentAfterMillis) {
    /** Silence counts from the last call, as it does outside a call and below feature level 6. */
    static final BngSilence SINCE_LAST_CALL = new BngSilence(0, 0);

    static BngSilence seenBy(SyncRow caller, BatchTransaction transaction) {
        return transaction.rules().excludesOutagesFromSilence()
                ? new BngSilence(caller.wantedAtMillis(), recentAfterMillis(transaction, caller.wantedAtMillis()))
                : SINCE_LAST_CALL;
    }

    /** True if the BNG's silence may be due to an outage, as far as that can be judged without a caller. */
    static boolean hasCalledRecently(SyncRow row, BatchTransaction transaction) {
        return transaction.rules().excludesOutagesFromSilence()
                && row.caller().calledAtMillis() > recentAfterMillis(transaction, transaction.clockMillis());
    }

    /** A call is recent for ten minutes. If it was recent when an outage began, it is so for ten minutes after the outage. */
    private static long recentAfterMillis(BatchTransaction transaction, long atMillis) {
        ExpiryGuardRow guard = Objects.requireNonNull(transaction.guard().row());
        boolean followsOutage = atMillis - guard.outageEndedMillis() < TableReceiver.TOKEN_MILLIS_MAX;
        return (followsOutage ? Math.min(guard.outageBeganMillis(), atMillis) : atMillis)
                - TableReceiver.TOKEN_MILLIS_MAX;
    }

    long sinceMillis(SyncRow other) {
        long calledAt = other.caller().calledAtMillis();
        return calledAt > recentAfterMillis ? Math.max(calledAt, reachableSinceMillis) : calledAt;
    }

    /** True if the BNG reaches the pool, and has not been silent for three call intervals at this time. */
    boolean isCalling(SyncRow other, int instance, long millis) {
        return other.checks().pools().contains(instance) && millis - sinceMillis(other) < SyncCommand.OUTAGE_MILLIS;
    }
}
