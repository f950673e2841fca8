package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/**
 * What the reports of an open session have shown about its timing. A session has it from feature level 2 on.
 *
 * @param loginAtMillis when the session's latest login was applied; 0 if it has claimed none
 * @param clockOffsetMillis the BNG's clock minus the lease clock, as the first report after that login showed; 0 if unknown
 * @param measuredAtMillis when the BNG sent the report from which the next interval is measured
 * @param intervalMillis the latest measured interval, which may span lost reports; 0 if none
 * @param namesAddress a report has named this lease's address
 * @param hasUpdated an Interim-Update has arrived
 * @param hasTwin a second device may use the address: its session has reported in turns with this one, or has ended by
 *     inference while this one was displaced. While the lease is in doubt, its other sessions and logins inherit the flag.
 * @param spannedBits the session reports a prefix of 2 to this power units around the lease, as 16 for a /40 in a pool of /56
 *     prefixes; 0 if it reports only the lease's own
 * @param displacedLine the session's line, if the lease has been bound to another line since; otherwise null. A pending login
 *     may have it too. It needs feature level 3.
 * @param path needs feature level 3, unless it is UNMEASURED
 * @param names how the reports have spelled the session id and the user name
 * @param rollbackLine the line to which the rollback of this pending login binds the lease, or null; needs feature level 3
 * @param rollbackWaitMillis how long the rollback of this pending login withholds the address, which was withheld before the login;
 *     needs feature level 6
 * @param counters those of the latest report; needs feature level 6
 */
public record SessionTiming(
        long loginAtMillis,
        long clockOffsetMillis,
        long measuredAtMillis,
        long intervalMillis,
        boolean namesAddress,
        boolean hasUpdated,
        boolean hasTwin,
        int spannedBits,
        @Nullable AccessLine displacedLine,
        SessionPath path,
        SentNames names,
        @Nullable AccessLine rollbackLine,
        long rollbackWaitMillis,
        TrafficCounters counters) {

    public static final int SPANNED_BITS_MAX = 32;
    public static final SessionTiming NONE = new SessionTiming(
            0,
            0,
            0,
            0,
            false,
            false,
            false,
            0,
            null,
            SessionPath.None.UNMEASURED,
            SentNames.NONE,
            null,
            0,
            TrafficCounters.NONE);

    public SessionTiming {
        if (loginAtMillis < 0 || measuredAtMillis < 0 || intervalMillis < 0) {
            throw new IllegalArgumentException("A time of an accounting session is negative");
        }
    }

    /** Returns the timing of a pending login. */
    public static SessionTiming ofLogin(@Nullable AccessLine rollbackLine, long rollbackWaitMillis) {
        return new SessionTiming(
                0,
                0,
                0,
                0,
                false,
                false,
                false,
                0,
                null,
                SessionPath.None.UNMEASURED,
                SentNames.NONE,
                rollbackLine,
                rollbackWaitMillis,
                TrafficCounters.NONE);
    }

    public SessionTiming withLoginAt(long millis) {
        return new SessionTiming(
                millis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                hasTwin,
                spannedBits,
                displacedLine,
                path,
                names,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public SessionTiming withTwin() {
        return new SessionTiming(
                loginAtMillis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                true,
                spannedBits,
                displacedLine,
                path,
                names,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public SessionTiming spanning(int bits) {
        return new SessionTiming(
                loginAtMillis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                hasTwin,
                Math.max(bits, spannedBits),
                displacedLine,
                path,
                names,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public SessionTiming withDisplacedLine(@Nullable AccessLine line) {
        return new SessionTiming(
                loginAtMillis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                hasTwin,
                spannedBits,
                line,
                path,
                names,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public SessionTiming superseded() {
        return new SessionTiming(
                loginAtMillis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                hasTwin,
                spannedBits,
                displacedLine,
                SessionPath.None.SUPERSEDED,
                names,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public SessionTiming withNames(SentNames next) {
        return new SessionTiming(
                loginAtMillis,
                clockOffsetMillis,
                measuredAtMillis,
                intervalMillis,
                namesAddress,
                hasUpdated,
                hasTwin,
                spannedBits,
                displacedLine,
                path,
                next,
                rollbackLine,
                rollbackWaitMillis,
                counters);
    }

    public boolean needsLevel6() {
        return rollbackWaitMillis != 0 || !counters.isNone();
    }

    public boolean isMeasured() {
        return path instanceof SessionPath.Measured;
    }

    public boolean isSuperseded() {
        return path == SessionPath.None.SUPERSEDED;
    }
}
