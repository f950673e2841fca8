package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.rows.AllocationRow;

/** What feature level 3 does differently with a login. */
class Level3LoginRules extends LoginRules {
    Level3LoginRules(LineMatcher matcher) {
        super(matcher);
    }

    @Override
    public boolean mayBeRunning(AllocationRow lease, SessionLiveness liveness) {
        return false;
    }

    @Override
    protected boolean mayBeLinkOf(AllocationRow lease) {
        return false;
    }
}
