package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Reason;
import java.util.Locale;

/** The outcome of a membership command, and the resulting state. */
record MembershipDecision(Outcome outcome, ClusterState state) {
    static MembershipDecision changed(ClusterState state) {
        return new MembershipDecision(Accepted.CHANGED, state);
    }

    static MembershipDecision unchanged(ClusterState state) {
        return new MembershipDecision(Accepted.UNCHANGED, state);
    }

    static MembershipDecision refused(ClusterState state, String field, String format, Object... args) {
        return new MembershipDecision(
                new Rejected(Reason.MEMBERSHIP_REFUSED, field, String.format(Locale.ROOT, format, args)), state);
    }
}
