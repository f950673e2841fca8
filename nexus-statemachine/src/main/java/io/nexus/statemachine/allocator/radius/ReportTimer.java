package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SessionTimer;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.BngTable;
import io.nexus.statemachine.allocator.state.ExpiryGuard;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.rows.BngRow;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies the timing of one report: to its session, and to the row of its BNG. Lives for one command.
 *
 * <p>A packet was sent at the earlier of the times that Acct-Delay-Time and Event-Timestamp give. The timestamp is corrected by
 * the clock error of the session's Start, and ignored if it is more than 30 days old. A Start that seems more than five seconds
 * newer than its own Stop counts as a reuse of the session id, so the lease stays until it expires.
 */
final class ReportTimer implements SessionTimer {
    private static final long RECLAIM_SECONDS_MAX = TimeUnit.DAYS.toSeconds(2);
    /** Acct-Delay-Time omits the time that a packet spends in the network, which is less than this. */
    private static final long TRANSIT_MILLIS_MAX = 30_000;

    /** Covers a session time in whole seconds. */
    private static final long ROUNDING_MILLIS = 2_000;

    private final BatchTransaction transaction;
    private final ReportRules rules;
    private final ExpiryGuard guard;
    private final PoolState pool;
    private final ReportTiming timing;
    private final long nowMillis;
    private final long beganAtMillis;
    private final long lostUntilMillis;

    /** The session may be a further link, a service or the IPv6 part of a connection. */
    private final boolean mayBeSubSession;

    private Bng bng;
    private long requestedMillis;
    private long observedMillis;
    private @Nullable Heartbeat heartbeat;

    ReportTimer(
            BatchTransaction transaction,
            PoolState pool,
            SessionCommand.Report command,
            ReportRules rules,
            ReportTiming timing,
            long lostUntilMillis) {
        this.lostUntilMillis = lostUntilMillis;
        this.transaction = transaction;
        this.rules = rules;
        this.guard = transaction.guard();
        this.pool = pool;
        this.timing = timing;
        this.nowMillis = transaction.clockMillis();
        this.beganAtMillis = command.report().beganAtMillis();
        this.mayBeSubSession =
                !command.report().parentId().isEmpty() || command.report().is(SessionReport.Flag.ONLY_IPV6);
        this.bng = command.report().bng();
        this.requestedMillis = TimeUnit.SECONDS.toMillis(command.leaseSeconds()) / SessionLiveness.REPORTS_PER_LEASE;
    }

    /**
     * True if the report's event is older than a login with which its session may have begun, or much older than a report of that session.
     * Such a Stop belongs to an earlier session with the same id, and was held up or comes from a replayed detail file.
     */
    @Override
    public boolean isOlderThanLogin(SessionTracker.Result result, long unclaimedLoginMillis) {
        SessionTiming before = result.previous() == null
                ? SessionTiming.NONE
                : result.previous().timing();
        long latest = timing.latestMillis(nowMillis, corrected(before.clockOffsetMillis()));
        long loginAt = loginAtMillis(result);
        // A clock that was set back during the session should not delay the release. Acct-Session-Time then fits the
        // login.
        boolean fitsLogin = loginAt != 0 && Math.abs(beganAtMillis - loginAt) < TRANSIT_MILLIS_MAX;
        long eventAt = fitsLogin ? nowMillis - timing.ageMillis() : latest;
        return latest < loginAt
                || (transaction.rules().sparesUnclaimedLogins() && latest < unclaimedLoginMillis)
                || eventAt < before.measuredAtMillis() - TRANSIT_MILLIS_MAX
                || beganBeforeLogin(result, loginAt);
    }

    /** A session's first report cannot be dated by a wrong clock, but Acct-Session-Time may show that it precedes the login. */
    private boolean beganBeforeLogin(SessionTracker.Result result, long loginAt) {
        boolean hasWrongClock = timing.eventMillis() != 0
                && Math.abs(nowMillis - timing.ageMillis() - timing.eventMillis()) > TRANSIT_MILLIS_MAX;
        return hasWrongClock && beganAtMillis + ROUNDING_MILLIS < loginAt && result.previous() == null;
    }

    /**
     * True if the report does not show that its session was up at the same time as the other one. It may be replayed from
     * before the other's login or latest report, or be that of a later session with a reused id.
     */
    @Override
    public boolean rulesOutOverlap(AccountingSession session, AccountingSession other) {
        long sentAt = nowMillis - timing.ageMillis();
        boolean statesBeginning = !timing.isUpdate() || beganAtMillis < sentAt - SessionTracker.CLOCK_SLACK_MILLIS;
        long otherUpAt = Math.max(other.loginAtMillis(), other.timing().measuredAtMillis() - TRANSIT_MILLIS_MAX);
        long latestByLogin = session.loginAtMillis() + LineMatcher.START_MILLIS_MAX + (sentAt - beganAtMillis);
        return timing.latestMillis(nowMillis, session.timing().clockOffsetMillis()) < otherUpAt
                || (rules.detectsHiddenDelays()
                        && statesBeginning
                        && session.loginAtMillis() != 0
                        && latestByLogin < otherUpAt)
                || (statesBeginning
                        && beganAtMillis + SessionTracker.CLOCK_SLACK_MILLIS
                                >= rules.lastKnownUpMillis(
                                        ReportInterval.measuredAtMillis(other), other.seenAtMillis()));
    }

    private static long loginAtMillis(SessionTracker.Result result) {
        long latest = 0;
        for (AccountingSession entry : result.replaced()) {
            latest = Math.max(latest, entry.loginAtMillis());
        }
        return latest;
    }

    /**
     * Returns the session with the timing of a Start or Interim-Update, and with a deadline that fits the interval that
     * the BNG really uses.
     *
     * @param sessionRequestedMillis the interval that fits the session's lease time
     */
    @Override
    public AccountingSession time(
            SessionTracker.Result result, boolean namesAddress, long sessionRequestedMillis, int spannedBits) {
        AccountingSession previous = result.previous();
        SessionTiming before = previous == null ? SessionTiming.NONE : previous.timing();
        bng = result.session().bng();
        requestedMillis = sessionRequestedMillis;
        BngTable bngs = guard.bngs(pool);
        BngRow row = bngs.touch(bng, requestedMillis, nowMillis);
        filter(result.replaced(), BngIndex::isIndexed).forEach(entry -> bngs.alias(entry.bng(), bng));

        long sentAt = sentAtMillis();
        long measuredAt = previous == null ? sentAt : ReportInterval.measuredAtMillis(previous);
        long interval = before.intervalMillis();
        boolean isOnTime = false;
        if (previous != null && timing.isUpdate()) {
            // The time since a restored report includes the lost period, so it is no measurement.
            boolean keepsInterval = rules.tracksPath() && measuredAt < lostUntilMillis;
            ReportInterval measured = ReportInterval.of(previous, sentAt, row.expectedMillis(), keepsInterval);
            if (measured.kind() != ReportInterval.Kind.TOO_SHORT) {
                measuredAt = sentAt;
                interval = keepsInterval ? interval : measured.millis();
            } else if (measuredAt > nowMillis && rules.revealsLostWrites()) {
                measuredAt = sentAt; // the backup comes from a log that was ahead
            }
            isOnTime = measured.kind() == ReportInterval.Kind.ON_TIME;
            if (!(isOnTime && isNoEvidence(previous, row.expectedMillis()))) {
                record(measured, previous);
            }
            boolean isShort = observedMillis < ReportInterval.MILLIS_MIN;
            // A log that is ahead runs slowly. New sessions would be asked for ever shorter intervals if its gaps
            // counted.
            boolean isLogSlow = guard.clockSteps().offsetMillis() < 0;
            if (isLogSlow
                    || (rules.tracksPath() && isReplayed(before, isShort))
                    || (isShort && !rules.countsShortGap(row, isOnTime && !before.isMeasured()))) {
                observedMillis = 0;
            }
        } else {
            measuredAt = Math.max(measuredAt, sentAt);
        }
        boolean isMeasured = rules.tracksPath() && timing.isUpdate() && (isOnTime || before.isMeasured());
        bngs.arrived(bng, timing, isMeasured, nowMillis);
        long loginAt = loginAtMillis(result);
        // Only a report right after the login is known to be new, so that its timestamp shows the BNG's clock.
        // A session without a login, such as a service, has only its Start.
        boolean followsLogin = (previous == null || !timing.isUpdate())
                && loginAt > before.loginAtMillis()
                && (nowMillis - loginAt < LineMatcher.START_MILLIS_MAX || hasUnusableTimestamp());
        boolean startsWithoutLogin = loginAt == 0 && previous == null && !timing.isUpdate();
        boolean showsClock = timing.eventMillis() != 0 && (followsLogin || startsWithoutLogin);
        long waitMillis = Objects.requireNonNull(bngs.get(bng)).heard().longestWaitMillis();
        long ownMillis = ReportInterval.exceeds(waitMillis, requestedMillis) ? waitMillis : 0;
        return result.session()
                .lastingUntil(nowMillis + SessionLiveness.REPORTS_PER_LEASE * ownMillis)
                .withTiming(new SessionTiming(
                        loginAt,
                        showsClock ? clockOffsetMillis(loginAt) : before.clockOffsetMillis(),
                        measuredAt,
                        interval,
                        namesAddress || before.namesAddress(),
                        timing.isUpdate() || before.hasUpdated(),
                        before.hasTwin(),
                        Math.max(spannedBits, before.spannedBits()),
                        null,
                        isMeasured ? SessionPath.named(timing.path()) : SessionPath.None.UNMEASURED,
                        timing.names().or(before.names()),
                        null,
                        0,
                        timing.counters()));
    }

    /** A clock that is ahead or not set dates no report without an offset, so even that of a late report is better than none. */
    private boolean hasUnusableTimestamp() {
        return rules.detectsHiddenDelays()
                && Math.abs(timing.eventMillis() - sentAtMillis()) > TRANSIT_MILLIS_MAX
                && timing.latestMillis(nowMillis, 0) > sentAtMillis();
    }

    /** No report comes from the future, so the offset of a slow clock is outdated if it puts the report there. */
    private long corrected(long offsetMillis) {
        long shown = Math.min(0, timing.eventMillis() - sentAtMillis());
        return rules.detectsHiddenDelays() && shown > offsetMillis + TRANSIT_MILLIS_MAX ? 0 : offsetMillis;
    }

    /** A Start that is dated between its login and its arrival shows a retransmission, and no slow clock. */
    private long clockOffsetMillis(long loginAtMillis) {
        long offset = timing.eventMillis() - sentAtMillis();
        boolean fitsLogin = loginAtMillis != 0 && timing.eventMillis() + ROUNDING_MILLIS / 2 >= loginAtMillis;
        return rules.detectsHiddenDelays() && fitsLogin ? Math.max(0, offset) : offset;
    }

    /**
     * True if the report was held up, as in a detail file, so that its arrival shows no interval. A wrong clock of the BNG
     * looks the same, so without Acct-Delay-Time only an unusually short gap is doubted.
     */
    private boolean isReplayed(SessionTiming session, boolean isGapShort) {
        // The retransmission of a report is as late as its gap is long.
        long lateMillis = Math.min(TRANSIT_MILLIS_MAX, Math.max(ROUNDING_MILLIS, observedMillis / 2));
        boolean hasOldTimestamp = nowMillis - timing.latestMillis(nowMillis, session.clockOffsetMillis()) > lateMillis;
        boolean hasOldSessionTime = session.loginAtMillis() != 0
                && beganAtMillis < sentAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS
                && beganAtMillis > session.loginAtMillis() + lateMillis;
        // Only a login lets Acct-Session-Time expose a retransmission. In shadow mode, even main sessions have none.
        boolean lacksLogin = session.loginAtMillis() == 0
                && (mayBeSubSession
                        || pool.lostWrites().isAvoiding()
                        || (rules.detectsHiddenDelays() && !timing.isCopy()));
        return timing.ageMillis() > ROUNDING_MILLIS
                || (isGapShort && (hasOldTimestamp || hasOldSessionTime || lacksLogin));
    }

    /**
     * True if the report does not show that other sessions could report. Either it arrives again and again, as from a stuck
     * detail file that holds up all others, or it is older than a clock step, and thus than logins that seem to precede it.
     */
    private boolean isNoEvidence(AccountingSession previous, long expectedMillis) {
        long hiddenDelayMillis = previous.loginAtMillis() != 0
                        && beganAtMillis < sentAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS
                ? beganAtMillis - previous.loginAtMillis()
                : sentAtMillis()
                        - timing.latestMillis(nowMillis, previous.timing().clockOffsetMillis());
        boolean isRepeated = ReportInterval.exceeds(expectedMillis, nowMillis - previous.seenAtMillis())
                && hiddenDelayMillis > 2 * TRANSIT_MILLIS_MAX;
        return rules.detectsHiddenDelays() && (isRepeated || guard.clockSteps().hasSteppedSince(sentAtMillis()));
    }

    private void record(ReportInterval measured, AccountingSession previous) {
        switch (measured.kind()) {
            case ON_TIME -> {
                heartbeat = new Heartbeat(
                        timing.ageMillis(),
                        measured.millis(),
                        !ReportInterval.isAbout(measured.millis(), requestedMillis),
                        previous.timing().intervalMillis() == 0);
                guard.heard(pool, bng, heartbeat, rules.tracksPath() ? timing.path() : null);
                observedMillis = nowMillis - previous.seenAtMillis();
            }
            case TOO_SHORT -> observedMillis = previous.timing().hasUpdated() ? nowMillis - previous.seenAtMillis() : 0;
            case AFTER_LOSSES -> guard.bngs(pool).lostReports(bng, nowMillis);
            case LATE -> {}
        }
    }

    /**
     * An Interim-Update for a lease that ended during its session shows that the session reports more rarely than the others
     * of its BNG. The new lease lasts until the next such report, from which the pool learns the interval.
     */
    @Override
    public long reclaimSeconds(long unit, long leaseSeconds) {
        long endedAt = timing.isUpdate() ? transaction.history().lastEnd(pool, unit) : 0;
        if (endedAt <= beganAtMillis) {
            return leaseSeconds;
        }
        long gapSeconds = leaseSeconds + TimeUnit.MILLISECONDS.toSeconds(nowMillis - endedAt);
        return Math.max(leaseSeconds, Math.min(gapSeconds + gapSeconds / 2, RECLAIM_SECONDS_MAX));
    }

    @Override
    public @Nullable Heartbeat finish(int conflicts) {
        guard.bngs(pool).reported(bng, requestedMillis, observedMillis, conflicts, nowMillis);
        return heartbeat;
    }

    @Override
    public long sentAtMillis() {
        return Math.max(0, nowMillis - timing.ageMillis());
    }
}
