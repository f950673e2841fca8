package io.nexus.statemachine.model;

/**
 * One Access-Request as a node handles it.
 *
 * @param sessionId Acct-Session-Id; empty if the request had none
 * @param login equal for retransmissions of the request; 0 if they cannot be recognised
 * @param attempt unique to this handling of the request
 * @param leaseSeconds how long the login counts as a session without a report
 * @param rejectsSecondLine the user name may have only one line
 */
public record LoginAttempt(
        LeaseUsage.Binding binding,
        Bng bng,
        String sessionId,
        long login,
        long attempt,
        long leaseSeconds,
        boolean rejectsSecondLine) {
    public LoginAttempt {
        TextLimit.require("session id", sessionId, AccountingSession.ID_BYTES_MAX);
        if (leaseSeconds < 1 || leaseSeconds > PoolRules.TTL_SECONDS_MAX) {
            throw new IllegalArgumentException("The lease time of a login is out of range: " + leaseSeconds);
        }
    }

    public AccessLine line() {
        return binding.line();
    }
}
