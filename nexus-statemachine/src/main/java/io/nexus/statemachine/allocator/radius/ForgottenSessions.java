package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.ClassRule;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.session.SupersedeRule;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Objects;

/** Decides whether a report shows a session whose lease was in lost writes. It changes no row. Lives for one command. */
final class ForgottenSessions {
    private final PoolReport input;
    private final ReportCandidates candidates;
    private final RuleListener listener;
    private final SessionReport report;
    private final LostWrites lost;

    ForgottenSessions(PoolReport input, ReportCandidates candidates, RuleListener listener) {
        this.input = input;
        this.candidates = candidates;
        this.listener = listener;
        report = input.command.report();
        lost = input.pool.lostWrites();
    }

    /** In shadow mode, sessions keep beginning while the pool learns. A report without Acct-Session-Time seems to begin one. */
    boolean beganAfterLoss() {
        return lost.followsRepair(report.beganAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS)
                && report.beganAtMillis() < input.timer.sentAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS;
    }

    /** True if the Class counts as naming the unit, although the session has no lease of it. */
    boolean isOnlyShownByClass(UnitState unit) {
        if (!input.rules.revealsLostWrites() || !lost.isAvoiding() || candidates.isOfSession(unit, Reference.TAGGED)) {
            return false;
        }
        return announce(judgeClass(unit), unit).showsUse();
    }

    private ClassRule judgeClass(UnitState unit) {
        if (report.is(Flag.STOP)) {
            boolean isListed =
                    unit.isAllocated() && any(unit.row().usage().sessions(), input.rules.matcher()::isForeignEntry);
            return isListed ? ClassRule.STOP_OF_FOREIGN_SESSION : ClassRule.OTHER_STOP;
        }
        if (candidates.isSessionOpen || !Objects.requireNonNull(report.timing()).isUpdate()) {
            return ClassRule.NOT_FORGOTTEN;
        }
        if (beganAfterLoss() || lost.precedesRepair(input.timer.sentAtMillis())) {
            return ClassRule.NOT_FORGOTTEN;
        }
        boolean isUnverified = lost.isUnverified(unit.currentRow());
        if (!unit.isAllocated()) {
            return isUnverified ? ClassRule.FORGOTTEN_LEASE : ClassRule.VERIFIED_AS_FREE;
        }
        if (report.links() == 0) {
            return ClassRule.FORGOTTEN_LEASE;
        }
        boolean precedesLogin = isUnverified && input.lastKnownUseMillis(unit.row()) < report.beganAtMillis();
        return precedesLogin && input.mayBeForgotten(unit) ? ClassRule.FORGOTTEN_LEASE : ClassRule.MAY_USE_BUNDLE;
    }

    /** True if lost writes have given the address of this lease to the reporting session. */
    boolean supersedes(UnitState lease) {
        return announce(judgeLease(lease), lease) == SupersedeRule.SUPERSEDED;
    }

    private SupersedeRule judgeLease(UnitState lease) {
        AllocationRow row = lease.row();
        if (!lost.isUnverified(row)) {
            return SupersedeRule.VERIFIED_LEASE;
        }
        if (!ReportCandidates.isLineLease(lease)
                || row.type() == AllocType.PERMANENT
                || input.pool.reservations().isConfigured(lease.unit())) {
            return SupersedeRule.FIXED_LEASE;
        }
        if (any(row.usage().sessions(), this::isOfThirdLine)) {
            return SupersedeRule.THIRD_LINE;
        }
        if (mayBeServiceOf(row)) {
            return SupersedeRule.MAY_BE_SERVICE;
        }
        if (input.command.isOutdated() || report.is(Flag.STOP) || !input.showsUse(lease)) {
            return SupersedeRule.SHOWS_NO_USE;
        }
        long sentMillis = input.timer.sentAtMillis();
        boolean isOlderThanLease = sentMillis < input.lastKnownUseMillis(row) && lost.precedesRepair(sentMillis);
        return isOlderThanLease ? SupersedeRule.SHOWS_NO_USE : SupersedeRule.SUPERSEDED;
    }

    /** Without a Class, another port may show a service of the holder's running session, whose lease must stay. */
    private boolean mayBeServiceOf(AllocationRow lease) {
        return input.rules.revealsLostWrites()
                && report.login() == 0
                && input.rules.matcher().match(lease, Reference.NAMED) == ReportRule.SAME_NAME;
    }

    /** The reporting session may have a foreign entry from a report that was too old to replace the lease. */
    private boolean isOfThirdLine(AccountingSession session) {
        return session.reportsFromOtherLine()
                && !(input.rules.revealsLostWrites() && input.rules.matcher().isForeignEntry(session));
    }

    private <R extends Enum<R>> R announce(R rule, UnitState unit) {
        listener.decided(
                rule, report.subscriber(), report.sessionId(), input.pool.plan().prefix(unit.unit()));
        return rule;
    }
}
