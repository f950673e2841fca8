package io.nexus.statemachine.allocator.legacy;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.AccountingSession;

/** Below feature level 2, the deadline alone ends a session. */
@Internal
public final class ClockLiveness extends SessionLiveness {
    public ClockLiveness(long nowMillis) {
        super(nowMillis, bng -> null);
    }

    @Override
    public boolean isLive(AccountingSession session) {
        return !session.hasLapsed(nowMillis());
    }
}
