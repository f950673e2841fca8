package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.SessionTiming;

/**
 * Measures the time between two Interim-Updates of one session, and says what it shows about the BNG. Pure.
 *
 * <p>An interval that is much longer than expected may span an outage, or the BNG may override the requested interval
 * (RFC 2869, section 2.1). Only the second repeats, so two equal intervals in a row count as the BNG's own. For example,
 * with 60 s requested, 70 s is on time, 120 s shows nothing, 600 s shows lost reports, and a second 600 s is on time.
 *
 * @param millis the time since the report from which the session's interval is measured
 */
public record ReportInterval(Kind kind, long millis) {
    /** The shortest interval that RFC 2869, section 5.16, allows. */
    public static final long STANDARD_MILLIS_MIN = 60_000;

    /** The longest interval that an Access-Accept asks for, unless the operator sets one. */
    public static final long AUTO_MILLIS_MAX = 1_200_000;

    /** After a shorter time, a report may be a retransmission or may be triggered by an event. */
    public static final long MILLIS_MIN = 45_000;

    public enum Kind {
        /** The measurement continues until a later report. */
        TOO_SHORT,
        ON_TIME,
        /** One report may have been lost. */
        LATE,
        /** At least two reports may have been lost. */
        AFTER_LOSSES
    }

    /**
     * Measures the interval that a report ends.
     *
     * @param previous the session's entry before the report
     * @param expectedMillis the interval that the pool expects of the BNG
     * @param keepsInterval the session's earlier measurement stays valid, and limits the interval that its deadline suggests.
     *     A service session extends its parent's deadline, so the parent's gap could otherwise seem on time.
     */
    public static ReportInterval of(
            AccountingSession previous, long sentAtMillis, long expectedMillis, boolean keepsInterval) {
        long millis = sentAtMillis - measuredAtMillis(previous);
        long leaseMillis = previous.expiresAtMillis() - previous.seenAtMillis();
        long measured = previous.timing().intervalMillis();
        long limit = keepsInterval && measured > 0 ? measured : Long.MAX_VALUE;
        long expected = Math.max(expectedMillis, Math.min(limit, leaseMillis / SessionLiveness.REPORTS_PER_LEASE));
        if (millis < MILLIS_MIN) {
            return new ReportInterval(Kind.TOO_SHORT, millis);
        }
        if (isWithin(millis, expected) || isAbout(millis, measured)) {
            return new ReportInterval(Kind.ON_TIME, millis);
        }
        return new ReportInterval(
                millis < SessionLiveness.evidenceMillis(expected) ? Kind.LATE : Kind.AFTER_LOSSES, millis);
    }

    public static long measuredAtMillis(AccountingSession session) {
        return session.timing().equals(SessionTiming.NONE)
                ? session.seenAtMillis()
                : session.timing().measuredAtMillis();
    }

    /** True if the time is too short for a report of this interval to have been lost in it. */
    public static boolean isWithin(long millis, long intervalMillis) {
        return millis <= intervalMillis + intervalMillis / 2;
    }

    /** True if the time is longer than the interval by more than jitter. */
    public static boolean exceeds(long millis, long intervalMillis) {
        return millis > intervalMillis + intervalMillis / 4;
    }

    public static boolean isAbout(long millis, long intervalMillis) {
        return !exceeds(millis, intervalMillis) && !exceeds(intervalMillis, millis);
    }
}
