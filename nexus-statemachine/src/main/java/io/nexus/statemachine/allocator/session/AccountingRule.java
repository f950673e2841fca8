package io.nexus.statemachine.allocator.session;

/** What a packet does to a lease of its session's line. {@code ReportHandler} tries the rules in this order. */
public enum AccountingRule {
    /** The Stop is that of an earlier session with the same id, so it changes nothing. */
    STOP_OF_EARLIER_LOGIN,
    /**
     * A Stop with this session id has arrived before, and nothing shows that a new session reuses the id, so the
     * packet is late.
     */
    STOPPED_SESSION_ID,
    /** The Stop was sent before a login with which its session may have begun, so the lease stays. */
    STOP_BEFORE_LOGIN,
    /** The Stop ends the session, and the lease too if no other session uses it. */
    SESSION_ENDS,
    /** The Start or Interim-Update extends the lease. */
    SESSION_CONTINUES
}
