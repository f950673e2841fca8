package io.nexus.statemachine.model;

/**
 * One reason to keep a lease: a RADIUS accounting session, or a login whose session has not reported yet.
 *
 * @param id Acct-Session-Id; empty if the packet had none
 * @param related the id of the parent session or multilink bundle, or empty; for {@link State#FOREIGN} the user name
 * @param login the number that the Class attribute carries; 0 if unknown
 * @param attempt identifies the Access-Request of a pending login; otherwise 0, except in a {@link ListingMark}
 * @param links the highest Acct-Link-Count that the session reported
 * @param seenAtMillis when its last packet was applied
 * @param expiresAtMillis the earliest time at which it lapses unless another packet arrives
 */
public record AccountingSession(
        State state,
        Bng bng,
        String id,
        String related,
        long login,
        long attempt,
        int links,
        long seenAtMillis,
        long expiresAtMillis,
        SessionTiming timing) {
    public static final int ID_BYTES_MAX = 64;

    /** Creates an entry without timing. */
    public AccountingSession(
            State state,
            Bng bng,
            String id,
            String related,
            long login,
            long attempt,
            int links,
            long seenAtMillis,
            long expiresAtMillis) {
        this(state, bng, id, related, login, attempt, links, seenAtMillis, expiresAtMillis, SessionTiming.NONE);
    }

    /** The order is part of the durable format. */
    public enum State {
        /** A login that joined a lease, or got its former address back. A rollback releases the lease as a Stop would. */
        PENDING,
        /** A login that created the lease. A rollback frees the address without a hold. */
        PENDING_CREATOR,
        /** A login that found a lease made without RADIUS. A rollback leaves the lease. */
        PENDING_ADOPTER,
        /** A session that has reported and not stopped. */
        OPEN,
        /** A stopped member of a bundle, kept to count the bundle's links. */
        STOPPED,
        /** Stands for the sessions of a lease whose login was not recorded. Its BNG holds the gateway id as its name. */
        INHERITED,
        /** Stands for the sessions that did not fit into the row. No report ends it. */
        OVERFLOW,
        /** A session of another line that reports the same address. */
        FOREIGN
    }

    public AccountingSession {
        TextLimit.require("session id", id, ID_BYTES_MAX);
        TextLimit.require("related id", related, state == State.FOREIGN ? Ids.SUBSCRIBER_MAX : ID_BYTES_MAX);
        if (links < 0 || seenAtMillis < 0 || expiresAtMillis < seenAtMillis) {
            throw new IllegalArgumentException("The link count or a time of an accounting session is out of range");
        }
    }

    /** An entry that stands for sessions whose ids are unknown. */
    public static AccountingSession placeholder(State state, Bng bng, long seenAtMillis, long expiresAtMillis) {
        return new AccountingSession(state, bng, "", "", 0, 0, 0, seenAtMillis, expiresAtMillis);
    }

    /** True if the entry is no session, but stores a {@link ListingMark}. */
    public boolean isMark() {
        return state == State.INHERITED && attempt != 0;
    }

    public boolean isPending() {
        return state == State.PENDING || state == State.PENDING_CREATOR || state == State.PENDING_ADOPTER;
    }

    /** True if the session belongs to the lease's line and has not stopped. */
    public boolean isUser() {
        return state != State.STOPPED && state != State.FOREIGN;
    }

    /** True for an open or foreign session, from which further reports are due. */
    public boolean isReporting() {
        return state == State.OPEN || state == State.FOREIGN;
    }

    /** True once the deadline has passed. From feature level 2 on, that alone does not end the session. */
    public boolean hasLapsed(long nowMillis) {
        return expiresAtMillis <= nowMillis;
    }

    public boolean isAt(Bng other) {
        boolean hasOnlyLabel = state == State.INHERITED && !(isMark() && bng.hasAddress());
        return hasOnlyLabel ? other.hasLabel(bng.name()) : bng.mayBe(other);
    }

    /** The same session with a deadline that is at least this late. */
    public AccountingSession lastingUntil(long deadlineMillis) {
        return new AccountingSession(
                state,
                bng,
                id,
                related,
                login,
                attempt,
                links,
                seenAtMillis,
                Math.max(expiresAtMillis, deadlineMillis),
                timing);
    }

    public AccountingSession withTiming(SessionTiming next) {
        return new AccountingSession(
                state, bng, id, related, login, attempt, links, seenAtMillis, expiresAtMillis, next);
    }

    /** When the session's latest login was applied; 0 if unknown. */
    public long loginAtMillis() {
        return isPending() ? seenAtMillis : timing.loginAtMillis();
    }

    /** True if the lease has been bound to another line than this session's. */
    public boolean isDisplaced() {
        return timing.displacedLine() != null;
    }

    /** True if the session reports the lease's address from a line that the lease is not bound to. */
    public boolean reportsFromOtherLine() {
        return state == State.FOREIGN || (state == State.OPEN && isDisplaced());
    }

    /** Returns the entry in the form of a foreign one, which has a user name and no line. */
    public AccountingSession asForeign(String holder) {
        return state == State.FOREIGN
                ? this
                : new AccountingSession(
                        State.FOREIGN,
                        bng,
                        id,
                        holder,
                        0,
                        0,
                        0,
                        seenAtMillis,
                        expiresAtMillis,
                        timing.withDisplacedLine(null));
    }
}
