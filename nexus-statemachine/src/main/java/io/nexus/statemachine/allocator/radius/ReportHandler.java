package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.index.WidePrefixIndex;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.recovery.ReportEvidence;
import io.nexus.statemachine.allocator.session.AccountingRule;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.allocator.session.SessionStates;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RecoveryProgress;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestartQueue;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies one accounting report to the leases of one pool. Lives for one command.
 *
 * <p>A <em>line</em> is one device's connection to a BNG, and a <em>unit</em> is an address or prefix of the pool. For each of
 * the {@link ReportCandidates}, the first rule that applies decides:
 *
 * <ol>
 *   <li>If the lease is the session's ({@link ReportMatcher}), a Start or Interim-Update extends it and a Stop ends the
 *       session. A Stop of an earlier session with the same id changes nothing, because the address is in use again. The last Stop
 *       ends the lease, and {@link ReportRules#judgeStop} says whether it leaves the address suspect.
 *   <li>If the session's lease has ended by inference, the report resumes it, and a Stop confirms the end.
 *   <li>If the packet does not name the address, the session gets no lease, unless its Class names one that lost writes
 *       may have had. A suspect address of its line stays in doubt.
 *       A lease that may be its line's is put <em>in doubt</em>: its last Stop will leave the address suspect.
 *   <li>If the address has no lease, the report gets one, so that no other line gets the address. A report that is older
 *       than a lease time, or follows its Stop, shows no use and gets none.
 *   <li>If the lease is {@linkplain LostWrites unverified} after a restore or recovery, the report replaces it.
 *   <li>Otherwise two lines use the address. The lease lists the reporting session as foreign, which keeps a third line out.
 * </ol>
 */
public final class ReportHandler {

    private final Context context;
    private final PoolReport input;
    private final BatchTransaction transaction;
    private final PoolState pool;
    private final SessionReport report;
    private final ReportCandidates candidates;
    private final SuspectReports suspects;
    private final ForgottenSessions forgotten;
    private final ConflictDetector conflicts;
    private final List<LeaseMatch> matches = new ArrayList<>();
    private @Nullable Rejected rejection;

    /** The report has kept a lease although it may be late, so it must claim no login in any pool. */
    private boolean mayBeLate;

    /** The parts of the batch that a report uses. */
    public record Context(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RenewHandler renewHandler,
            LeaseUsageWriter writer,
            AddressReclaimer reclaimer,
            RecoveryProgress recovery,
            LearningHandler learning,
            RestartQueue restarts,
            RuleListener listener) {}

    private ReportHandler(Context context, Report command, PoolState pool) {
        this.context = context;
        this.transaction = context.transaction;
        this.pool = pool;
        this.report = command.report();
        this.input = new PoolReport(
                transaction, context.deduplicator, pool, command, context.learning.lostUntilMillis(pool));
        this.candidates = new ReportCandidates(input, context.bngReleases);
        this.suspects = new SuspectReports(input, candidates);
        this.forgotten = new ForgottenSessions(input, candidates, context.listener);
        this.conflicts = new ConflictDetector(input);
    }

    public static Outcome apply(Context context, long commandId, Report command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        return pool.isSealed() ? Rejections.sealed(pool) : new ReportHandler(context, command, pool).apply(commandId);
    }

    private Outcome apply(long commandId) {
        Rejected recovering = candidates.isKnown ? null : context.recovery.rejectionForPool(pool.instance());
        if (recovering != null) {
            return recovering; // the session's lease may still be on its way into the pool
        }
        if (!candidates.references.isEmpty()) {
            transaction.tables().onPacket(pool, report.bng());
            context.learning
                    .reports(pool)
                    .onPacket(
                            report.bng(),
                            ReportEvidence.assumedIntervalMillis(transaction.rules(), input.command.leaseSeconds(), 0));
        }
        long verifiedBefore = verifiedLeases();
        candidates.references.forEach((unit, reference) -> applyToUnit(commandId, unit, reference));
        input.rememberIfStop();
        Heartbeat heartbeat = input.timer.finish(conflicts.found().size());
        ReportTiming timing = report.timing();
        // A report without a lease here has no measured interval, so a long one would always look like a pause.
        boolean isUnrelated = transaction.rules().learnsOnlyFromReports() && matches.isEmpty() && input.named.isEmpty();
        if (timing != null && timing.isUpdate() && !isUnrelated) {
            context.learning
                    .reports(pool)
                    .onUpdate(
                            report.bng(),
                            input.timer.sentAtMillis(),
                            heartbeat == null ? 0 : heartbeat.intervalMillis(),
                            verifiedLeases() > verifiedBefore && !forgotten.beganAfterLoss());
        }
        return new Outcome.Reported(
                matches, conflicts.found(), mayBeLate || (input.hasStopped && matches.isEmpty()), rejection, heartbeat);
    }

    /** Counts the report's candidates that are verified leases of a learning pool. */
    private long verifiedLeases() {
        LostWrites lost = pool.lostWrites();
        return !lost.isLearning() || !transaction.rules().learnsOnlyFromReports()
                ? 0
                : candidates.references.keySet().stream()
                        .map(unit -> transaction.unit(pool, unit))
                        .filter(unit -> unit.isAllocated() && !lost.isUnverified(unit.row()))
                        .count();
    }

    private void applyToUnit(long commandId, long unit, Reference reference) {
        if (!pool.bngs().marked().contains((int) unit)) {
            applyAndRecord(commandId, transaction.unit(pool, unit), reference);
            return;
        }
        int earlierMatches = matches.size();
        new MarkedReport(input, unit).apply(reference == Reference.NAMED, () -> {
            applyAndRecord(commandId, transaction.unit(pool, unit), reference);
            return matches.size() > earlierMatches;
        });
    }

    /** Applies the report to a unit. If the packet names the address, the history then shows the session's use of it. */
    private void applyAndRecord(long commandId, UnitState unitState, Reference reference) {
        UnitRow before = unitState.currentRow();
        boolean isNamed = reference == Reference.NAMED
                || (reference == Reference.TAGGED && forgotten.isOnlyShownByClass(unitState));
        int earlierMatches = matches.size();
        apply(commandId, unitState, reference, isNamed);
        if (isNamed && pool.waits().contains(unitState.unit()) && mayComeFromOtherAllocator(unitState)) {
            transaction.waits().forget(transaction.unit(pool, unitState.unit()));
        }
        // After a takeover, the lease's entries may name the other line, so a report without the address counts too.
        boolean isOfSharedLease = matches.size() > earlierMatches
                && reference != Reference.REPLACED
                && before instanceof AllocationRow shared
                && shared.usage().hasDisplacedSession();
        if ((!isNamed && !isOfSharedLease)
                || !input.rules.recordsUseWithoutLease()
                || input.isLate()
                || pool.plan().isWithheld(unitState.unit())) {
            return;
        }
        UnitState after = transaction.unit(pool, unitState.unit());
        ReportedUseRecorder recorder = new ReportedUseRecorder(input, after);
        if (matches.size() == earlierMatches || !conflicts.found().isEmpty()) {
            recorder.record(null);
        } else if (before instanceof AllocationRow lease
                && (!after.isAllocated() || after.matchesGeneration(lease.generation()))) {
            recorder.onOwnLease(lease);
        } else {
            recorder.record(after.row().holder());
        }
    }

    /** The old allocator of a shadow trial or a shared range reuses addresses without waiting, and its sessions must keep them. */
    private boolean mayComeFromOtherAllocator(UnitState unit) {
        ReportTiming timing = report.timing();
        return (timing != null && timing.isCopy())
                || pool.entry().spec().isShared(pool.plan().prefix(unit.unit()));
    }

    private void apply(long commandId, UnitState unitState, Reference reference, boolean isNamed) {
        ReportRule rule = ReportCandidates.isLineLease(unitState) ? candidates.match(unitState, reference) : null;
        if (rule != null) {
            announce(rule, unitState);
        }
        if (rule != null && rule.matches()) {
            if (reference != Reference.REPLACED || report.is(Flag.STOP)) {
                AllocationRow row = candidates.rowForReport(unitState, reference);
                track(unitState, row, new SessionList(row.usage(), input.liveness()), reference, /* isNew= */ false);
            }
        } else if (suspects.isOfEndedLease(unitState, reference)) {
            if (report.is(Flag.STOP)) {
                suspects.stop(unitState, reference);
            } else {
                resumeSuspect(commandId, unitState, reference);
            }
        } else if (!isNamed && rule != null) {
            suspects.notePossibleSession(unitState, reference, context.writer);
        } else if (!isNamed) {
            suspects.noteFurtherSession(unitState, reference);
        } else if (!unitState.isAllocated()) {
            reclaim(commandId, unitState, reference);
        } else if (isWholeUnit(unitState, reference) && forgotten.supersedes(unitState)) {
            supersede(commandId, unitState, reference);
        } else if (ReportCandidates.isLineLease(unitState)
                || !UserNames.areRelated(unitState.row().holder().subscriber(), report.subscriber())) {
            trackForeign(unitState);
        }
    }

    /* --------------- a lease of the session's line --------------- */

    /** @param isNew this report has created or resumed the lease */
    private void track(UnitState lease, AllocationRow row, SessionList sessions, Reference reference, boolean isNew) {
        Binding binding = bind(row, sessions, reference);
        transaction.statics().noteUse(lease);
        boolean wasInUse = sessions.has(AccountingSession::isUser)
                || row.usage().isInUse(sessions::isLive)
                || row.usage().hasImportedSession();
        SessionTracker tracker = new SessionTracker(
                input.rules, reference, sessions, binding, input.command.leaseSeconds(), transaction.clockMillis());
        boolean verifies = verifies(lease.row(), isNew, reference, tracker);
        boolean isStoppedId = (input.hasStopped && !tracker.isListed()) || tracker.isStoppedMember();
        AccountingRule ignored = whyIgnored(tracker, isStoppedId);
        if (ignored != null) {
            announce(ignored, lease);
            return;
        }
        // A report under a stopped id may still be late, so it claims no login.
        mayBeLate |= input.rules.mayBeLateElsewhere(isStoppedId);
        SessionTracker.Result result = tracker.open(!isStoppedId && mayClaimLogin(binding, reference, tracker));
        String subscriber = row.holder().subscriber();
        long login = result.session().login();
        boolean isFirst = result.previous() == null;
        boolean hasLoginAtBng =
                input.rules.matcher().isAtBngOfLatestLogin(row.usage().sessions());
        AccountingRule rule = judge(tracker, result);
        announce(rule, lease);
        if (rule == AccountingRule.STOP_BEFORE_LOGIN) {
            matches.add(new LeaseMatch(subscriber, binding, login, false, true, hasLoginAtBng));
        } else if (rule == AccountingRule.SESSION_ENDS) {
            tracker.close(result.session());
            if (transaction.rules().tracksRenewals()) {
                SessionRenewals.afterStop(result.previous(), input.timer.sentAtMillis(), sessions);
            }
            context.writer.write(lease, pool.lostWrites().afterReport(sessions.toUsage(binding), verifies));
            Suspicion suspicion = suspects.afterStop(row, lease.row().usage(), reference);
            boolean isInUse = lease.row().usage().isInUse(sessions::isLive);
            if (wasInUse) {
                context.writer.endClaimsAt(lease, report.bng());
                context.writer.endIfUnused(lease, EndReason.RELEASED, suspicion);
            }
            matches.add(new LeaseMatch(subscriber, binding, login, isFirst, isInUse, hasLoginAtBng));
        } else {
            AccountingSession session = SessionStates.compact(
                    input.timer.time(
                            result, reference == Reference.NAMED, tracker.requestedMillis(), spannedBits(lease)),
                    subscriber);
            if (transaction.rules().tracksRenewals()) {
                session = SessionRenewals.afterReport(result.previous(), session, input.timer.sentAtMillis());
            }
            sessions.replace(result.session(), session);
            conflicts.check(lease, sessions, session, result.previous());
            extend(lease, sessions, binding, session, verifies);
            matches.add(new LeaseMatch(subscriber, binding, login, isFirst, true, hasLoginAtBng));
        }
    }

    /** Returns the lease's line as the report shows it. A lease without a line takes the report's, and may have earlier sessions. */
    private Binding bind(AllocationRow row, SessionList sessions, Reference reference) {
        Binding binding = row.usage().binding();
        if (binding == null) {
            sessions.inherit(row);
            return new Binding(report.line(), 1, false, 0, 0)
                    .at(row.attachment().gateway());
        }
        return input.rules.revealsLine(binding, sessions, reference) ? binding.withLine(report.line()) : binding;
    }

    /** Returns the rule by which the report does not even get an entry among the lease's sessions, or null. */
    private @Nullable AccountingRule whyIgnored(SessionTracker tracker, boolean isStoppedId) {
        boolean isStop = report.is(Flag.STOP);
        if (isStop && tracker.isOfEarlierLogin()) {
            return AccountingRule.STOP_OF_EARLIER_LOGIN;
        }
        if (!isStoppedId) {
            return null;
        }
        // A restarted BNG may have reused the id. If this may be such a new session, it keeps the lease.
        boolean mayBeNewSession = !isStop && (input.beganAfterStop || tracker.hasAnonymousLogin());
        return mayBeNewSession ? null : AccountingRule.STOPPED_SESSION_ID;
    }

    private boolean mayClaimLogin(Binding binding, Reference reference, SessionTracker tracker) {
        boolean hasOtherLease = (candidates.isSessionOpen || candidates.fitsSeveralLogins)
                && reference == Reference.UNNAMED
                && !tracker.isListed();
        return input.rules.mayClaim(binding.line(), reference, candidates.isPortShared, hasOtherLease);
    }

    private AccountingRule judge(SessionTracker tracker, SessionTracker.Result entry) {
        if (!report.is(Flag.STOP)) {
            return AccountingRule.SESSION_CONTINUES;
        }
        return input.timer.isOlderThanLogin(entry, tracker.unclaimedLoginMillis(entry))
                ? AccountingRule.STOP_BEFORE_LOGIN
                : AccountingRule.SESSION_ENDS;
    }

    private void announce(Enum<?> rule, UnitState unit) {
        context.listener.decided(
                rule, report.subscriber(), report.sessionId(), pool.plan().prefix(unit.unit()));
    }

    /**
     * True if the lease is verified after this report. A report from before the restore or recovery verifies nothing. While
     * the pool learns, a Stop may be that old without saying so, and a new session that names no address may have another one.
     */
    private boolean verifies(AllocationRow row, boolean isNew, Reference reference, SessionTracker tracker) {
        LostWrites lost = pool.lostWrites();
        boolean precedesRepair = lost.isAvoiding() && lost.precedesRepair(input.timer.sentAtMillis());
        if (!(lost.isLearning() || precedesRepair)
                || (row.usage().binding() != null && !isNew && !lost.isUnverified(row))) {
            return true;
        }
        return !report.is(Flag.STOP)
                && !precedesRepair
                && (reference == Reference.NAMED || (tracker.isListed() && !lost.isKeptUnverified(row.usage())));
    }

    private void extend(
            UnitState lease, SessionList sessions, Binding binding, AccountingSession reporting, boolean verifies) {
        long now = transaction.clockMillis();
        Attachment attached = lease.row().attachment();
        boolean isOwnAttachment = binding.isAt(attached.gateway());
        // The lease follows the session once the sessions at the BNG of the latest login have ended or are overdue.
        // A release of that BNG, which may be dead, then leaves the lease alone.
        boolean moves = isOwnAttachment
                && !sessions.has(session -> session.isUser()
                        && !session.hasLapsed(now)
                        && session.bng().hasLabel(attached.gateway()));
        moves |= transaction.rules().followsDevice()
                && !attached.equals(report.attachment())
                && LeaseDevice.showsOtherCircuit(lease.row(), sessions.toUsage(binding), report);
        RequestedLease requestedLease = new RequestedLease(AllocType.SESSION, reporting.expiresAtMillis() - now, false);
        context.renewHandler.extend(lease, requestedLease, Stage.ACTIVE, moves ? report.attachment() : Attachment.NONE);
        Binding next = isOwnAttachment ? binding.at(lease.row().attachment().gateway()) : binding;
        context.writer.write(
                lease, pool.lostWrites().afterReport(sessions.toUsage(next), verifies), input.upSinceMillis(reporting));
    }

    private void resumeSuspect(long commandId, UnitState unit, Reference reference) {
        FormerRow ended = Objects.requireNonNull(unit.former());
        Suspicion suspicion = Objects.requireNonNull(ended.suspicion());
        UnitState lease =
                allocate(commandId, unit, report.resolved(ended.holder().subscriber(), report.line(), 0, true));
        if (lease != null) {
            transaction.suspects().resume(lease, ended);
            trackReclaimed(lease, ended, true, reference);
            if (suspicion.isDisprovedBy(input.timer.sentAtMillis(), ended.endedAtMillis())) {
                if (suspicion.cause() == Suspicion.Cause.RESTART) {
                    context.restarts.update(pool.entry().instance(), suspicion.bng(), QueuedRestart::disproved);
                }
                transaction.suspects().disproved(lease, suspicion);
            }
        }
    }

    /* --------------- an address that is not the line's --------------- */

    private boolean isWholeUnit(UnitState unit, Reference reference) {
        return reference == Reference.TAGGED || input.named.contains(pool.plan().prefix(unit.unit()));
    }

    /** Allocates the reported address, whose lease ended during the session or never existed. */
    private void reclaim(long commandId, UnitState unit, Reference reference) {
        if (input.rules.protectsUnavailableAddresses()
                && report.is(Flag.STOP)
                && !input.hasStopped
                && !input.command.isOutdated()) {
            context.reclaimer.stopped(unit, report, input.command.leaseSeconds());
        }
        FormerRow former = unit.former();
        UnitState lease =
                isWholeUnit(unit, reference) && !report.is(Flag.STOP) ? allocate(commandId, unit, report) : null;
        if (lease != null) {
            trackReclaimed(lease, former, false, reference);
        }
    }

    private void supersede(long commandId, UnitState lease, Reference reference) {
        long now = transaction.clockMillis();
        // The lease lasted until the loss, even if a slow clock dates the session earlier.
        long knownUntil = Math.max(
                input.lastKnownUseMillis(lease.row()) + 1, pool.lostWrites().intactUntilMillis());
        long endedAt = Math.min(now, Math.max(knownUntil, report.beganAtMillis()));
        context.deduplicator.rememberEnd(lease, now);
        transaction.end(lease, null, EndReason.SUPERSEDED, endedAt);
        reclaim(commandId, lease, reference);
    }

    /** Returns the new lease, or null if the report shows no use, or the pool leaves the address out or refuses it. */
    private @Nullable UnitState allocate(long commandId, UnitState unit, SessionReport ofHolder) {
        if (!input.showsUse(unit)) {
            return null;
        }
        long leaseSeconds = input.timer.reclaimSeconds(unit.unit(), input.command.leaseSeconds());
        Rejected refused = context.reclaimer.reclaim(commandId, unit, ofHolder, leaseSeconds, input.rules);
        if (refused != null) {
            rejection = refused;
            return null;
        }
        return transaction.unit(pool, unit.unit());
    }

    private void trackReclaimed(UnitState lease, @Nullable FormerRow former, boolean isSameLine, Reference reference) {
        SessionList sessions = transaction.sessions(lease);
        sessions.inheritDoubt(former, isSameLine);
        if (lease.row().usage().binding() == null && !UnboundLeases.mayHaveUnrecordedSession(lease.row())) {
            sessions.add(SessionStates.inherited(
                    "", transaction.clockMillis(), lease.row().expiresAtMillis()));
        }
        track(lease, lease.row(), sessions, reference, /* isNew= */ true);
    }

    /** Lists the other line's session, so that the address is given to no third line when its lease ends. */
    private void trackForeign(UnitState lease) {
        if (input.isLate() || (input.command.isOutdated() && !report.is(Flag.STOP) && !input.mayBeForgotten(lease))) {
            return;
        }
        long now = transaction.clockMillis();
        LeaseUsage usage = lease.row().usage();
        SessionList sessions = transaction.sessions(lease);
        List<AccountingSession> earlier = sessions.take(input.rules.matcher()::isForeignEntry);
        if (!report.is(Flag.STOP)) {
            long deadline = now + input.leaseMillis();
            if (!report.sessionId().isEmpty()) { // without the mandatory id, no Stop could end the entry
                AccountingSession session = SessionStates.foreign(report, now, deadline);
                // These reports show that the BNG's accounting works, so a holder whose Stop was lost expires.
                SessionTracker.Result result =
                        new SessionTracker.Result(session, earlier.isEmpty() ? null : earlier.get(0), earlier);
                long requestedMillis = input.leaseMillis() / SessionLiveness.REPORTS_PER_LEASE;
                sessions.add(SessionStates.compact(
                        input.timer.time(result, true, requestedMillis, spannedBits(lease)), report.subscriber()));
            }
            conflicts.add(lease, usage.latestUser());
            rejection = Rejections.taken(pool, lease.unit());
        }
        context.writer.write(lease, sessions.toUsage(usage.binding()));
    }

    /** Measures the widest reported prefix around the lease; see {@link WidePrefixIndex}. */
    private int spannedBits(UnitState lease) {
        return WidePrefixReports.spannedBits(pool.plan().prefix(lease.unit()), input.named);
    }
}
