package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Heartbeat;
import org.jspecify.annotations.Nullable;

/** Dates one report, and learns its session's interval from it. */
public interface SessionTimer {
    /**
     * True if a Stop belongs to an earlier session with the same id.
     *
     * @param unclaimedLoginMillis see {@link SessionTracker#unclaimedLoginMillis}
     */
    boolean isOlderThanLogin(SessionTracker.Result result, long unclaimedLoginMillis);

    /** True if the report does not show that its session was up at the same time as the other one. */
    boolean rulesOutOverlap(AccountingSession session, AccountingSession other);

    /** Returns the session with the timing of a Start or Interim-Update, whose prefix spans these bits around the lease. */
    AccountingSession time(SessionTracker.Result result, boolean namesAddress, long requestedMillis, int spannedBits);

    /** Returns the time of a new lease for a reported unit. */
    long reclaimSeconds(long unit, long leaseSeconds);

    /** Records the report in its BNG's row. Returns what the report shows to the BNG's other pools, or null. */
    @Nullable
    Heartbeat finish(int conflicts);

    /** Returns when the BNG sent the report, at the latest. */
    long sentAtMillis();
}
