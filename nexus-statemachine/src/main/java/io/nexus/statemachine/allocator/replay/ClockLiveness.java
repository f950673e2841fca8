package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.rows.ExpiryGuardRow;

/** Below feature level 2, the deadline alone ends a session. */
final class ClockLiveness extends Level3Liveness {
    ClockLiveness(long nowMillis) {
        super(nowMillis, new ExpiryGuardRow(ExpiryLimits.DEFAULT), bng -> null);
    }

    @Override
    public boolean isLive(AccountingSession session) {
        return !session.hasLapsed(nowMillis());
    }

    @Override
    protected boolean leavesDoubt(AccountingSession session) {
        return false;
    }
}
