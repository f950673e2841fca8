package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * Decides whether a session on the API and a RADIUS session of the same user name, which use one address after lost writes, are
 * on one line. If they are, lost writes have moved the subscriber to the API, and the earlier session has stayed behind. Otherwise
 * two lines share the user name, and lost writes have hidden that the address has passed from one to the other. Pure.
 *
 * <p>The lease's identity does not decide this. For example, lost writes gave ann a new address and then moved her. If her RADIUS
 * session reports that address while a restored lease still has her plain identity, it gets the identity of a second line.
 *
 * <p>In a conflict, the session that Nexus hears of first gets the lease. After a move, a RADIUS session whose accounting arrives first
 * gets the lease, and the session in the table gets it when the RADIUS session has ended, unless the subscriber has another verified
 * lease. A reclaim takes the lease at once, so it fails if the RADIUS line has sent an Access-Request since the reclaim's last renewal,
 * if a third session uses the address, or if the subscriber has another verified lease.
 */
public class LostMoveMatcher {
    /** How the two sessions are related. */
    public enum Match {
        /** The subscriber has moved, so both sessions may keep the address. */
        SAME_LINE,
        /** The sessions have different MAC addresses, so they are in conflict even if they have the same identity. */
        OTHER_LINE,
        /** Nothing shows a lost move or rules one out, so the identities decide as usual. */
        UNKNOWN
    }

    /**
     * A lease, and the session on the API that uses its address.
     *
     * @param lease a lease that a report or a login has verified since the loss
     * @param repairedMillis the end of the last restore or recovery
     */
    public record Sessions(AllocationRow lease, Command.Allocate onApi, long repairedMillis) {
        /** True if a RADIUS session uses the lease under the user name of the session on the API, and neither has a DUID. */
        public boolean haveOneUserName() {
            Identity stored = lease.holder();
            Identity named = onApi.holder();
            return named.equals(Identity.of(named.subscriber()))
                    && stored.duid().length == 0
                    && Ids.spellings(named.subscriber()).contains(stored.subscriber())
                    && lease.usage().sessions().stream().anyMatch(AccountingSession::isUser);
        }

        /** True if a RADIUS session is old enough to have stayed behind in the lost period. */
        public boolean hasLoginBeforeRepair() {
            return lease.usage().sessions().stream()
                    .anyMatch(session -> session.isUser() && session.loginAtMillis() < repairedMillis);
        }
    }

    /**
     * Matches a session that a table lists.
     *
     * @param wasSpared an earlier table has taken the session for a move. That decision stands, because the RADIUS session may
     *     have authenticated again since, which looks like a later login.
     */
    public Match ofListed(Sessions sessions, boolean wasSpared) {
        return match(sessions, wasSpared);
    }

    /** Matches a session that a renewal with {@code in_use} states. */
    public Match ofReclaimed(Sessions sessions) {
        return match(sessions, false);
    }

    /**
     * Matches the RADIUS session if it reports second, so that the session on the API has the lease already. Only the MAC
     * addresses count here, because the report matches a lease of its user name anyway.
     */
    public Match ofReported(AllocationRow lease, SessionReport report) {
        Claim onApi = lease.claims().newest(Claim::mayContinue);
        return onApi == null || report.bng().hasLabel(onApi.gateway())
                ? Match.UNKNOWN
                : compareMacs(report.line().mac(), onApi.mac());
    }

    private static Match match(Sessions sessions, boolean wasSpared) {
        if (!sessions.haveOneUserName()) {
            return Match.UNKNOWN;
        }
        LeaseUsage.Binding binding = sessions.lease.usage().binding();
        Match byMac = compareMacs(binding == null ? 0 : binding.line().mac(), Claim.macOf(sessions.onApi.mac()));
        if (byMac == Match.SAME_LINE || (byMac == Match.OTHER_LINE && !hasOtherExplanation(sessions))) {
            return byMac;
        }
        boolean mayHaveStayedBehind = wasSpared || sessions.hasLoginBeforeRepair();
        return byMac == Match.UNKNOWN && mayHaveStayedBehind ? Match.SAME_LINE : Match.UNKNOWN;
    }

    private static Match compareMacs(long radiusMac, long apiMac) {
        if (radiusMac == 0 || apiMac == 0) {
            return Match.UNKNOWN;
        }
        return radiusMac == apiMac ? Match.SAME_LINE : Match.OTHER_LINE;
    }

    /**
     * True if different MAC addresses need not mean two lines. The lease may have a claim of the subscriber, so that the usual
     * rules for claims can order the sessions. Or one BNG states a single session in both ways, and names another device in each.
     */
    private static boolean hasOtherExplanation(Sessions sessions) {
        AllocationRow lease = sessions.lease;
        String gateway = sessions.onApi.attachment().gateway();
        return lease.claims().has(claim -> claim.mayContinue() || (claim.otherHolder() == null && claim.hasToEnd()))
                || lease.usage().sessions().stream()
                        .anyMatch(session -> session.isUser() && session.bng().hasLabel(gateway));
    }
}
