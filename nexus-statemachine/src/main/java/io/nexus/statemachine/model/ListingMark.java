package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/**
 * A <em>mark</em> says that a RADIUS BNG's session listing has shown the address. It keeps the lease or the suspect address from other
 * lines, even in a full pool. A row stores it among its sessions, as an INHERITED entry with an attempt number. Needs feature level 4.
 *
 * <p>A row has one mark for each BNG that has listed the address, and a free address becomes suspect to carry it. An Accounting-On
 * removes no mark, because a BNG may send one without a restart. A mark does not keep a user name online: after a lost Stop, the one-line
 * policy ignores it, and a takeover treats the holder's mark as an accounting packet.
 *
 * @param isOfHolder the listed session is known to be the holder's. Otherwise even the holder's redial gets another address.
 */
public record ListingMark(Bng bng, boolean isOfHolder, long listedAtMillis, long untilMillis) {
    private static final long OF_HOLDER = 1;
    private static final long OF_ANY_LINE = 2;

    /** Returns the mark that this entry stores, or null if it stores a session. */
    public static @Nullable ListingMark decode(AccountingSession entry) {
        return entry.isMark()
                ? new ListingMark(
                        entry.bng(), entry.attempt() == OF_HOLDER, entry.seenAtMillis(), entry.expiresAtMillis())
                : null;
    }

    public AccountingSession encode() {
        return new AccountingSession(
                AccountingSession.State.INHERITED,
                bng,
                "",
                "",
                0,
                isOfHolder ? OF_HOLDER : OF_ANY_LINE,
                0,
                listedAtMillis,
                untilMillis);
    }

    /** Returns the subscriber id of an address that a listing shows without a name. */
    public static String unknownUser(Prefix address) {
        return "listed:" + address.address();
    }
}
