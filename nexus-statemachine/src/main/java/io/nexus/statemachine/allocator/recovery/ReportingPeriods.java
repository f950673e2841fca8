package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.BngWait.Reports;
import java.util.function.LongSupplier;

/**
 * Measures the <em>period</em> for which a learning pool has heard a BNG. A period is complete when its reports span 1.5
 * intervals. An outage of the cluster, or 1.5 intervals without a report, begins a new one. Pure.
 *
 * <p>Three <em>strict</em> rules apply to RADIUS from feature level 4. The examples have an interval of 60 s.
 *
 * <ul>
 *   <li>A gap of more than one interval, such as 69 s, is a pause and begins a new period.
 *   <li>A shorter pause looks like a time in which no report was due. The pool therefore waits two intervals, in which each
 *       session reports twice: if its report at 50 s is lost, the one at 110 s arrives.
 *   <li>The reports must continue for an interval after the last unheard session. One at 110 s thus asks for reports until 170 s.
 * </ul>
 */
record ReportingPeriods(SegmentRules rules, long outageEndedMillis) {
    /** A BNG with more leases in the pool rarely pauses for half an interval, unless its reports get lost. */
    private static final int BUSY_LEASES = 64;

    /** The stored end of a period lags by at most this, so that most reports write no row. */
    private static final long LAG_MILLIS_MAX = 30_000;

    /** Times that differ by less than this fraction of the interval count as equal. */
    private static final int JITTER_DIVISOR = 16;

    /**
     * Returns the period after a report. A period that was done is no longer so if the report shows a longer interval that it is too
     * short for, or if the third strict rule asks for one more interval.
     *
     * @param measuredMillis the time since the session's previous report, if it was on time; otherwise 0
     * @param isUnheard the pool had not heard the session since the loss
     */
    Reports afterReport(Reports before, long atMillis, long measuredMillis, boolean isUnheard, LongSupplier leases) {
        long interval = ReportInterval.exceeds(measuredMillis, before.intervalMillis())
                ? measuredMillis
                : before.intervalMillis();
        long jitter = interval / JITTER_DIVISOR;
        Reports known = new Reports(before.bng(), interval, before.firstMillis(), before.lastMillis());
        boolean endsPause =
                isStrict(known) && atMillis - known.lastMillis() > Math.max(interval, measuredMillis) + jitter;
        if (known.isSilent(atMillis) || (!known.isDone() && (endsPause || known.firstMillis() < outageEndedMillis))) {
            return new Reports(known.bng(), interval, atMillis, atMillis);
        }
        // A period with this beginning is done one interval after this report.
        long postponedFirst = atMillis + interval - known.neededMillis();
        if (isUnheard && isStrict(known) && postponedFirst > known.firstMillis() + jitter) {
            return new Reports(known.bng(), interval, postponedFirst, Math.max(atMillis, known.lastMillis()));
        }
        Reports next = new Reports(known.bng(), interval, known.firstMillis(), atMillis);
        // With few sessions, a stored end that lags would make the gap to the next report look like a pause.
        long lagMillis = Math.min(
                isStrict(known) && leases.getAsLong() <= BUSY_LEASES ? jitter / 4 : interval / 4, LAG_MILLIS_MAX);
        return !known.isDone() && (next.isDone() || atMillis - known.lastMillis() >= lagMillis) ? next : known;
    }

    /**
     * Returns when the sessions that a pause may hide will have reported; 0 if this report does not prolong the wait.
     *
     * @param leases counts the BNG's leases in the pool
     */
    long earliestEnd(Reports before, Reports after, long atMillis, LongSupplier leases) {
        if (isStrict(after) && after.firstMillis() == atMillis) {
            return atMillis + 2 * after.intervalMillis();
        }
        long interval = before.intervalMillis();
        long gap = atMillis - before.lastMillis();
        boolean endsPause = !before.isDone()
                && !before.isSilent(atMillis)
                && gap > interval / 2
                && (leases.getAsLong() > BUSY_LEASES
                        || (before.bng().isOnApi() && ReportInterval.exceeds(gap, interval)));
        return endsPause
                ? Math.min(atMillis + interval, before.firstMillis() + SessionLiveness.evidenceMillis(interval))
                : 0;
    }

    /**
     * Returns a period that cannot end before a lease time, or two intervals, after the loss. The BNG may be cut off while its
     * standby renews without an id, and its lost leases are valid until then.
     */
    static Reports outlastingLostLeases(Reports period, long lossEndedMillis) {
        long earliest = lostLeasesEndMillis(period, lossEndedMillis) - period.neededMillis();
        long first = Math.max(period.firstMillis(), Math.min(earliest, period.lastMillis()));
        return new Reports(period.bng(), period.intervalMillis(), first, period.lastMillis());
    }

    /** Returns when the lost leases of a BNG on the API have expired. Its interval is half a lease time. */
    static long lostLeasesEndMillis(BngWait wait, long lossEndedMillis) {
        return lossEndedMillis + 2 * wait.intervalMillis();
    }

    /** Without the strict rules, one interval of reports will do if the BNG then sends nothing for another. */
    boolean isComplete(BngWait wait, long nowMillis) {
        return wait.isDone()
                || (wait instanceof Reports period
                        && !isStrict(period)
                        && period.lastMillis() - period.firstMillis() >= period.intervalMillis()
                        && nowMillis - period.firstMillis() > 2 * period.intervalMillis()
                        && period.firstMillis() >= outageEndedMillis);
    }

    /** A BNG on the API repeats a failed renewal at once, whereas a lost report is replaced only by the next one. */
    private boolean isStrict(Reports period) {
        return rules.learnsOnlyFromReports() && !period.bng().isOnApi();
    }
}
