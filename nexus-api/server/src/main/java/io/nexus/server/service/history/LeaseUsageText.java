package io.nexus.server.service.history;

import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.List;

/** Describes the line, the RADIUS sessions and the claims of API BNGs of a lease for {@code explain}. */
final class LeaseUsageText {
    private LeaseUsageText() {}

    /** Clauses that each begin with a semicolon; empty for a lease that no BNG has touched. */
    static String of(AllocationRow lease, Scope reader, ClaimText claims) {
        if (lease.usage().isNone() && lease.claims().isNone()) {
            return "";
        }
        List<String> clauses = new ArrayList<>();
        if (!lease.attachment().circuit().isEmpty()) {
            clauses.add("line " + lease.attachment().circuit());
        }
        if (lease.holder().iaid() != 0) {
            clauses.add("IAID " + Integer.toUnsignedString(lease.holder().iaid()));
        }
        for (AccountingSession session : lease.usage().sessions()) {
            if (session.state() != AccountingSession.State.STOPPED) {
                clauses.add(
                        reader.allowsSession(session, lease.holder().subscriber())
                                ? clause(session)
                                : "CONFLICT: another " + (reader.hasForeignRealm(session) ? "ISP's " : "")
                                        + "subscriber uses it too");
            }
        }
        clauses.addAll(claims.leaseClauses(lease.claims().all(), lease.holder()));
        return clauses.isEmpty() ? "" : "; " + String.join("; ", clauses);
    }

    private static String clause(AccountingSession session) {
        String id = session.id().isEmpty() ? "" : " " + session.id();
        String where = session.bng().isAnonymous() ? "" : " at " + session.bng().describe();
        return switch (session.state()) {
            case OPEN, STOPPED -> "session" + id + where;
            case PENDING, PENDING_CREATOR, PENDING_ADOPTER -> "login" + id + where + " has sent no accounting yet";
            case INHERITED ->
                session.isMark()
                        ? "protected by a session table" + where
                        : "sessions from before the first accounting packet may exist";
            case OVERFLOW -> "further sessions are not listed";
            case FOREIGN -> "CONFLICT: session" + id + " of " + session.related() + where + " uses it too";
        };
    }
}
