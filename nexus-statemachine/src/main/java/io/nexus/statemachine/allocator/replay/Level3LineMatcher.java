package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.Reauthentication;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LoginAttempt;

/** How feature level 3 differs in matching a login. */
class Level3LineMatcher extends LineMatcher {
    Level3LineMatcher(LoginAttempt login, Attachment attachment) {
        super(login, attachment);
    }

    @Override
    protected boolean considers(Reauthentication result) {
        return result != Reauthentication.SAME_ACCESS && result != Reauthentication.REPORTS_ADDRESS;
    }
}
