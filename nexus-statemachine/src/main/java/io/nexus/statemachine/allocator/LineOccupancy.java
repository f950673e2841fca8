package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.replay.ClockLiveness;
import io.nexus.statemachine.allocator.replay.Level1LoginRules;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * Classifies a subscriber's lease relative to a new login: unused, used by the login's own access line, or used by
 * another line. It remains for programs that use it; {@link LineRule} has replaced it.
 */
public enum LineOccupancy {
    /** No session uses the lease, so any line may take it. */
    VACANT,
    SAME_LINE,
    OTHER_LINE;

    /**
     * Compares the lease with a login and its attachment by the rules of feature level 1.
     *
     * @param isNameShared the user name has further leases in the pool
     */
    public static LineOccupancy of(
            AllocationRow lease, LoginAttempt login, Attachment attachment, boolean isNameShared, long nowMillis) {
        LineRule rule = new Level1LoginRules(login, attachment)
                .matcher()
                .match(lease, isNameShared, false, new ClockLiveness(nowMillis));
        return rule.isSameLine() ? SAME_LINE : rule.isOtherLine() ? OTHER_LINE : VACANT;
    }
}
