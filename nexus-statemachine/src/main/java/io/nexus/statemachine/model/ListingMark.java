package io.nexus.statemachine.model;

/**
 * A <em>mark</em> says that a RADIUS BNG's session listing has shown the address. It keeps the lease or the suspect address from
 * other lines, even in a full pool. The row stores it as an INHERITED session with an attempt number. Needs feature level 4.
 */
public final class ListingMark {
    private static final long OF_HOLDER = 1;
    private static final long OF_ANY_LINE = 2;

    private ListingMark() {}

    /** Returns a mark. Unless the listed session is known to be the holder's, even the holder's redial gets another address. */
    public static AccountingSession of(Bng bng, boolean isOfHolder, long atMillis, long untilMillis) {
        return new AccountingSession(
                AccountingSession.State.INHERITED,
                bng,
                "",
                "",
                0,
                isOfHolder ? OF_HOLDER : OF_ANY_LINE,
                0,
                atMillis,
                untilMillis);
    }

    public static boolean isMark(AccountingSession entry) {
        return entry.state() == AccountingSession.State.INHERITED && entry.attempt() != 0;
    }

    public static boolean isOfHolder(AccountingSession mark) {
        return mark.attempt() == OF_HOLDER;
    }

    public static boolean mayBeOfOtherLine(LeaseUsage usage) {
        return usage.sessions().stream().anyMatch(entry -> isMark(entry) && !isOfHolder(entry));
    }

    /** Returns when the last mark lapses; 0 if there is none. */
    public static long untilMillis(LeaseUsage usage) {
        long until = 0;
        for (AccountingSession entry : usage.sessions()) {
            until = isMark(entry) ? Math.max(until, entry.expiresAtMillis()) : until;
        }
        return until;
    }

    /** Returns the subscriber id of an address that a listing shows without a name. */
    public static String unknownUser(Prefix address) {
        return "listed:" + address.address();
    }
}
