package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.allocator.replay.RulesByLevel;
import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SessionTimer;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RecentRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One accounting report to one pool, with what the pool remembers of its session's Stop. Lives for one command. */
final class PoolReport {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** Spreads the pool instance over the key under which a Stop is remembered. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    final BatchTransaction transaction;
    final PoolState pool;
    final Report command;
    final ReportRules rules;
    final SessionTimer timer;

    /** The addresses that the packet names. */
    final List<Prefix> named;

    /** The pool remembers a Stop with this session id. */
    final boolean hasStopped;

    /** The session began after that Stop, as far as its packet shows. */
    final boolean beganAfterStop;

    /** A restore or recovery is still adding rows, which are as old as the pool's others. */
    final boolean isRecovering;

    private final CommandDeduplicator deduplicator;
    private final long stopKey;

    PoolReport(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            PoolState pool,
            Report command,
            long lostUntilMillis) {
        SessionReport report = command.report();
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.pool = pool;
        this.command = command;
        this.isRecovering = lostUntilMillis >= transaction.clockMillis();
        this.rules = RulesByLevel.of(report, transaction.rules());
        this.timer = rules.timer(timing -> new ReportTimer(transaction, pool, command, rules, timing, lostUntilMillis));
        this.named = rules.protectsUnavailableAddresses()
                ? WidePrefixReports.withUnreservedUnits(pool, command.named())
                : command.named();
        this.stopKey = report.sessionKey() + pool.instance() * GOLDEN_RATIO;
        RecentRow.Entry stop = report.sessionKey() == 0 ? null : deduplicator.find(stopKey);
        this.hasStopped = stop != null && !(rules.disregardsOldStop() && isBefore(stop, stopCountsSinceMillis()));
        this.beganAfterStop = hasStopped && isBefore(stop, report.beganAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS);
    }

    /** A pool that has forgotten a session cannot tell its Stop from the buffered one of an earlier session with its id. */
    private long stopCountsSinceMillis() {
        long retainedSince = transaction.clockMillis() - RecentCommands.RETENTION_MILLIS;
        LostWrites lost = pool.lostWrites();
        return rules.revealsLostWrites()
                        && lost.isAvoiding()
                        && lost.precedesRepair(command.report().beganAtMillis())
                ? Math.max(retainedSince, timer.sentAtMillis() - LineMatcher.START_MILLIS_MAX)
                : retainedSince;
    }

    private static boolean isBefore(RecentRow.@Nullable Entry stop, long millis) {
        return stop instanceof RecentRow.Refused remembered && seconds(millis) - remembered.body() > 0;
    }

    /** Wraps around, so only differences are meaningful. */
    private static int seconds(long millis) {
        return (int) (millis / MILLIS_PER_SECOND);
    }

    void rememberIfStop() {
        if (command.report().is(Flag.STOP) && command.report().sessionKey() != 0 && !hasStopped) {
            // A forgotten session may have reused the id of a Stop from the lost period.
            boolean precedesLoss =
                    rules.revealsLostWrites() && pool.lostWrites().precedesRepair(timer.sentAtMillis());
            long now = transaction.clockMillis();
            long stoppedAt =
                    precedesLoss ? Math.max(timer.sentAtMillis(), now - RecentCommands.RETENTION_MILLIS / 2) : now;
            deduplicator.remember(new RecentRow.Refused(stopKey, seconds(stoppedAt)));
        }
    }

    /** True if the report follows the Stop of its own session. */
    boolean isLate() {
        return rules.isLate(hasStopped, beganAfterStop);
    }

    /**
     * Dates the beginning of the reporting session. Returns 0 if the id has had a Stop, because the report and its login may then
     * be late copies, and if neither a login nor the report gives a time. A session can claim an earlier login than its own, so the
     * time in the report counts if it is clearly later.
     */
    long upSinceMillis(AccountingSession session) {
        if (hasStopped) {
            return 0;
        }
        ReportTiming timing = command.report().timing();
        long beganMillis = command.report().beganAtMillis();
        // An Interim-Update without Acct-Session-Time seems to begin its session.
        boolean isDated = timing == null
                || !timing.isUpdate()
                || beganMillis < timer.sentAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS;
        if (session.loginAtMillis() == 0) {
            if (isDated) {
                return beganMillis + SessionTracker.CLOCK_SLACK_MILLIS;
            }
            return transaction.rules().needsProofOfLaterRadiusSession() ? 0 : transaction.clockMillis();
        }
        return Math.max(session.loginAtMillis(), isDated ? beganMillis - SessionTracker.CLOCK_SLACK_MILLIS : 0);
    }

    /** False if the report is late or older than a lease time, or if the pool leaves the address out. */
    boolean showsUse(UnitState unit) {
        return (!command.isOutdated() || mayBeForgotten(unit))
                && !isLate()
                && !pool.plan().isWithheld(unit.unit());
    }

    /** True if lost writes may have leased the unit to the session. Nothing but this report then protects the address. */
    boolean mayBeForgotten(UnitState unit) {
        LostWrites lost = pool.lostWrites();
        return rules.revealsLostWrites()
                && lost.isUnverified(unit.currentRow())
                && lost.precedesRepair(command.report().beganAtMillis())
                && timer.sentAtMillis() >= lost.intactUntilMillis();
    }

    /** Returns the latest time at which the lease's holder is known to have had the address. */
    long lastKnownUseMillis(AllocationRow lease) {
        return transaction.rules().ordersPostponedLeasesForReports()
                ? transaction.guard().clockSteps().lastKnownUseMillis(lease)
                : lease.renewedAtMillis();
    }

    /** Dates the report by its Event-Timestamp too. The lease's logins at the same BNG show how slow that clock is. */
    long latestMillis(AllocationRow lease) {
        SessionReport report = command.report();
        long offset = lease.usage().sessions().stream()
                .filter(session -> session.loginAtMillis() != 0 && session.bng().mayBe(report.bng()))
                .mapToLong(session -> session.timing().clockOffsetMillis())
                .reduce(0, Math::min);
        ReportTiming timing = report.timing();
        return timing == null ? timer.sentAtMillis() : timing.latestMillis(transaction.clockMillis(), offset);
    }

    long leaseMillis() {
        return command.leaseSeconds() * MILLIS_PER_SECOND;
    }

    /** A lease lasts longer than its pool's lease time if its sessions report at a longer interval. */
    long leaseMillis(AllocationRow lease) {
        return Math.max(leaseMillis(), lease.leaseMillis());
    }

    SessionLiveness liveness() {
        return transaction.guard().liveness(pool);
    }

    /** Judges this Stop, given the lease before it and the sessions that remain. */
    EndEvidence evidence(AllocationRow before, LeaseUsage after, Reference reference) {
        return rules.judgeStop(reference, before, after, liveness(), leaseMillis(before));
    }
}
