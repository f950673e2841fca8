package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Applies a report to an address with {@linkplain ListingMark marks}. The session rules see the row without them, and each mark then
 * returns unless the report <em>settles</em> it, that is, gives newer news of the session that the listing has shown. The holder's Stop
 * therefore does not free an address that another BNG has listed. Lives for one report.
 */
final class MarkedReport {
    private final PoolReport input;
    private final SessionReport report;
    private final long unit;
    private final long now;
    /** The lease before the report, or the one that a suspect address remembers. */
    private final AllocationRow before;

    MarkedReport(PoolReport input, long unit) {
        this.input = input;
        this.report = input.command.report();
        this.unit = unit;
        this.now = input.transaction.clockMillis();
        this.before = Objects.requireNonNull(ListingMarks.leaseOf(state()));
    }

    /** Runs the session rules, which return true if the report has matched the lease. */
    void apply(boolean namesAddress, BooleanSupplier rules) {
        ListingMarks marks = new ListingMarks(input.transaction);
        List<ListingMark> taken = marks.take(state());
        boolean hasMatched = rules.getAsBoolean();
        boolean isKnownSession =
                any(before.usage().sessions(), session -> session.isReporting() && isSameSession(session));
        for (ListingMark mark : taken) {
            boolean isAboutAddress = namesAddress || (hasMatched && (isKnownSession || mark.isOfHolder()));
            long until = isAboutAddress && settles(mark, hasMatched) ? settledUntilMillis(mark) : mark.untilMillis();
            if (until > now) {
                AllocationRow lease = ListingMarks.leaseOf(state());
                boolean isSameLease = lease != null && lease.generation() == before.generation();
                marks.add(
                        state(),
                        new ListingMark(mark.bng(), mark.isOfHolder() && isSameLease, mark.listedAtMillis(), until),
                        "");
            }
        }
    }

    private boolean settles(ListingMark mark, boolean hasMatched) {
        boolean isFromListedBng = mark.bng().mayBe(report.bng())
                || (!mark.bng().hasAddress() && report.bng().isCalled(mark.bng().name()));
        if (!isFromListedBng || !input.showsUse(state())) {
            return false; // the report is another BNG's, follows its own Stop, or is older than a lease time
        }
        if (report.is(SessionReport.Flag.STOP)) {
            return endsListedSession(mark, hasMatched);
        }
        // From now on, the lease and its reports protect the address.
        return state().isAllocated()
                && input.timer.sentAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= mark.listedAtMillis();
    }

    private boolean endsListedSession(ListingMark mark, boolean hasMatched) {
        ReportTiming timing = report.timing();
        if (timing == null || input.timer.sentAtMillis() < mark.listedAtMillis()) {
            return false; // the listing may show a later session
        }
        boolean endsOnlyPart = report.is(SessionReport.Flag.SERVICE)
                || !(report.parentId().isEmpty() || report.parentId().equals(report.sessionId()));
        if (!mark.isOfHolder() && (endsOnlyPart || input.pool.lostWrites().isLearning())) {
            return false; // the unknown session may go on, or the Stop may come from the lost period without saying so
        }
        List<AccountingSession> stopped = filter(
                before.usage().sessions(),
                session -> session.isUser() && !session.isMark() && (session.isPending() || isSameSession(session)));
        if (mark.isOfHolder()
                && hasMatched
                && !stopped.isEmpty()) { // the holder's login has shown the offset of the BNG's clock
            return any(
                    stopped,
                    session -> timing.latestMillis(now, session.timing().clockOffsetMillis()) >= mark.listedAtMillis());
        }
        // Any other Stop needs an Event-Timestamp. It may be a replay, because a missing Acct-Delay-Time reads as 0.
        return timing.eventMillis() >= mark.listedAtMillis()
                && timing.eventMillis() <= now + SessionTracker.CLOCK_SLACK_MILLIS;
    }

    /**
     * A settled mark ends now. If the Event-Timestamp of a Start or Interim-Update is older than the listing, it is a replay or the clock
     * is slow. The mark then lasts for at most a lease time, in which the listed session reports.
     */
    private long settledUntilMillis(ListingMark mark) {
        boolean mayBeReplay = !report.is(SessionReport.Flag.STOP)
                && input.latestMillis(before) + SessionTracker.CLOCK_SLACK_MILLIS < mark.listedAtMillis();
        return mayBeReplay ? Math.min(mark.untilMillis(), now + input.leaseMillis(before)) : now;
    }

    private boolean isSameSession(AccountingSession session) {
        return input.rules.matcher().isSameSession(session);
    }

    private UnitState state() {
        return input.transaction.unit(input.pool, unit);
    }
}
