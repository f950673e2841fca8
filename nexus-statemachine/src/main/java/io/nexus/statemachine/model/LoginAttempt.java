package io.nexus.statemachine.model;

import java.util.List;

/**
 * One Access-Request as a node handles it.
 *
 * @param sessionId Acct-Session-Id; empty if the request had none
 * @param login equal for retransmissions of the request; 0 if they cannot be recognised
 * @param attempt unique to this handling of the request
 * @param leaseSeconds how long the login counts as a session without a report
 * @param rejectsSecondLine the user name may have only one line
 * @param featureLevel the {@link SessionRuleLevel}, which selects the rules that compare lines
 * @param takesOver the login gets its static address from another line of the user name that has missed a report; needs feature level 3
 * @param renewedIds if a request without a session id names the address of a lease, the ids of that lease's sessions and logins, as
 *     {@code SessionRenewals.idsOf} gives them; otherwise empty. They need feature level 5.
 */
public record LoginAttempt(
        LeaseUsage.Binding binding,
        Bng bng,
        String sessionId,
        long login,
        long attempt,
        long leaseSeconds,
        boolean rejectsSecondLine,
        int featureLevel,
        boolean takesOver,
        List<String> renewedIds) {

    public LoginAttempt {
        if (featureLevel < binding.line().requiredFeatureLevel() || featureLevel > SessionRuleLevel.NEWEST) {
            throw new IllegalArgumentException("The feature level does not fit the login: " + featureLevel);
        }
        if (takesOver && (rejectsSecondLine || featureLevel < FeatureLevel.LEVEL_3)) {
            throw new IllegalArgumentException("A takeover needs feature level 3, and excludes the one-line policy");
        }
        TextLimit.require("session id", sessionId, AccountingSession.ID_BYTES_MAX);
        renewedIds = List.copyOf(renewedIds);
        if (renewedIds.size() > 2 * LeaseUsage.SESSIONS_MAX) {
            throw new IllegalArgumentException("A renewal has more ids than a lease can have: " + renewedIds.size());
        }
        renewedIds.forEach(id -> TextLimit.require("renewed id", id, AccountingSession.ID_BYTES_MAX));
        if (!renewedIds.isEmpty() && (!sessionId.isEmpty() || featureLevel < FeatureLevel.LEVEL_4)) {
            throw new IllegalArgumentException(
                    "A renewal has no session id of its own, and needs the rules of feature level 4");
        }
        if (leaseSeconds < 1 || leaseSeconds > PoolRules.TTL_SECONDS_MAX) {
            throw new IllegalArgumentException("The lease time of a login is out of range: " + leaseSeconds);
        }
    }

    public boolean isRenewal() {
        return !renewedIds.isEmpty();
    }

    public AccessLine line() {
        return binding.line();
    }
}
