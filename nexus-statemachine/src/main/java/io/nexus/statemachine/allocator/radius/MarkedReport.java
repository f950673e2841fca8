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
 * Applies a report to an address with {@linkplain ListingMark marks}. The session rules see the row without them. Each mark that
 * the report has not settled then returns, so the holder's Stop does not free an address that another BNG has listed.
 */
final class MarkedReport {
    private MarkedReport() {}

    /** Runs the rules, which return true if the report has matched the lease. */
    static void apply(PoolReport input, long unit, boolean isNamed, BooleanSupplier rules) {
        ListingMarks marks = new ListingMarks(input.transaction);
        UnitState state = input.transaction.unit(input.pool, unit);
        AllocationRow before = Objects.requireNonNull(ListingMarks.leaseOf(state));
        List<AccountingSession> taken = marks.take(state);
        boolean hasMatched = rules.getAsBoolean();
        boolean isKnownSession = any(
                before.usage().sessions(),
                session -> session.isReporting() && input.rules.matcher().isSameSession(session));
        List<AccountingSession> own = filter(
                before.usage().sessions(),
                session -> hasMatched
                        && session.isUser()
                        && !ListingMark.isMark(session)
                        && (session.isPending() || input.rules.matcher().isSameSession(session)));
        for (AccountingSession mark : taken) {
            UnitState after = input.transaction.unit(input.pool, unit);
            boolean isOfAddress = isNamed || (hasMatched && (isKnownSession || ListingMark.isOfHolder(mark)));
            long now = input.transaction.clockMillis();
            long until = mark.expiresAtMillis();
            if (isOfAddress && settles(input, mark, after, own)) {
                // An older Event-Timestamp shows a replay or a slow clock. The listed session reports within a lease
                // time.
                boolean mayBeReplay = !input.command.report().is(SessionReport.Flag.STOP)
                        && input.latestMillis(before) + SessionTracker.CLOCK_SLACK_MILLIS < mark.seenAtMillis();
                until = mayBeReplay ? Math.min(until, now + input.leaseMillis(before)) : now;
            }
            if (until > now) {
                AllocationRow lease = ListingMarks.leaseOf(after);
                boolean isOfHolder =
                        ListingMark.isOfHolder(mark) && lease != null && lease.generation() == before.generation();
                marks.add(after, ListingMark.of(mark.bng(), isOfHolder, mark.seenAtMillis(), until), "");
            }
        }
    }

    /** While the pool learns, a Stop may come from the lost period without saying so. */
    private static boolean settles(
            PoolReport input, AccountingSession mark, UnitState after, List<AccountingSession> own) {
        SessionReport report = input.command.report();
        boolean isFromBng = mark.bng().mayBe(report.bng())
                || report.bng()
                        .isCalled(mark.bng().hasAddress() ? "" : mark.bng().name());
        if (!isFromBng || !input.showsUse(after)) {
            return false;
        }
        if (!report.is(SessionReport.Flag.STOP)) {
            return after.isAllocated()
                    && input.timer.sentAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= mark.seenAtMillis();
        }
        boolean isPart = report.is(SessionReport.Flag.SERVICE)
                || !(report.parentId().isEmpty() || report.parentId().equals(report.sessionId()));
        return input.timer.sentAtMillis() >= mark.seenAtMillis()
                && followsListing(input, mark, own)
                && (ListingMark.isOfHolder(mark)
                        || !(isPart || input.pool.lostWrites().isLearning()));
    }

    /**
     * True if the Stop ends the holder's listed session, or if its Event-Timestamp lies between the mark and now. Any other Stop
     * may be a replay from an earlier session on the address, because a missing Acct-Delay-Time reads as 0.
     *
     * @param own the lease's sessions and logins that the Stop may end
     */
    private static boolean followsListing(PoolReport input, AccountingSession mark, List<AccountingSession> own) {
        ReportTiming timing = input.command.report().timing();
        long now = input.transaction.clockMillis();
        if (timing == null) {
            return false;
        }
        if (ListingMark.isOfHolder(mark) && !own.isEmpty()) {
            return any(
                    own,
                    session -> timing.latestMillis(now, session.timing().clockOffsetMillis()) >= mark.seenAtMillis());
        }
        return timing.eventMillis() >= mark.seenAtMillis()
                && timing.eventMillis() <= now + SessionTracker.CLOCK_SLACK_MILLIS;
    }
}
