package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Reason;
import java.util.Locale;

/** The outcome of a membership command, and the resulting state. */
record RosterDecision(Outcome outcome, RosterState state) {
    static RosterDecision changed(RosterState state) {
        return new RosterDecision(Accepted.CHANGED, state);
    }

    static RosterDecision unchanged(RosterState state) {
        return new RosterDecision(Accepted.UNCHANGED, state);
    }

    static RosterDecision refused(RosterState state, String field, String format, Object... args) {
        return new RosterDecision(
                new Rejected(Reason.MEMBERSHIP_REFUSED, field, String.format(Locale.ROOT, format, args)), state);
    }
}
