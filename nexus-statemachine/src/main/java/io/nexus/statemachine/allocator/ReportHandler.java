package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.legacy.RulesByLevel;
import io.nexus.statemachine.allocator.session.DisplacedSessions;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SessionStates;
import io.nexus.statemachine.allocator.session.SessionTimer;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressConflict.Party;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies one accounting report to the leases of one pool. Lives for one command.
 *
 * <p>A <em>line</em> is one device's connection to a BNG, and a <em>unit</em> is an address or prefix of the pool. The
 * candidates are the units that the packet names by address or Class, and the leases of its user name. For each, the first
 * rule that applies decides:
 *
 * <ol>
 *   <li>If the lease is the session's ({@link ReportMatcher}), a Start or Interim-Update extends it and a Stop ends the
 *       session. A Stop of an earlier session with the same id changes nothing, because the address is in use again.
 *   <li>If the session's lease has ended by inference, the report resumes it, and a Stop confirms the end.
 *   <li>If the packet does not name the address, the session gets no lease. A suspect address of its line stays in doubt.
 *       A lease that may be its line's is put <em>in doubt</em>: its last Stop will leave the address suspect.
 *   <li>If the address has no lease, the report gets one, so that no other line gets the address. A report that is older
 *       than a lease time, or follows its Stop, shows no use and gets none.
 *   <li>If the lease is {@linkplain LostWrites unverified} after a restore or recovery, the report replaces it.
 *   <li>Otherwise two lines use the address. The lease lists the reporting session as foreign, which keeps a third line out.
 * </ol>
 */
final class ReportHandler {
    private static final long MILLIS_PER_SECOND = 1_000;
    /** Spreads the pool instance over the key under which a Stop is remembered. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private static final Comparator<AccountingSession> LOGIN_ORDER =
            Comparator.comparingLong(AccountingSession::loginAtMillis).thenComparing(AccountingSession::id);

    private final Context context;
    private final BatchTransaction transaction;
    private final Report command;
    private final SessionReport report;
    private final ReportRules rules;
    private final ReportMatcher matcher;
    private final PoolState pool;
    private final List<Prefix> named;
    private final long stopKey;
    private final boolean hasStopped;
    /** The session began after the remembered Stop of its id, as far as its packet shows. */
    private final boolean beganAfterStop;

    private final SessionTimer timer;

    private final List<LeaseMatch> matches = new ArrayList<>();
    private final List<AddressConflict> conflicts = new ArrayList<>();
    private @Nullable Rejected rejection;
    /** A lease of the pool is the session's. */
    private boolean isKnown;

    private boolean isPortShared;
    /** A lease of the pool lists the session as open. */
    private boolean isSessionOpen;

    /** The report has kept a lease although it may be late, so it must claim no login in any pool. */
    private boolean mayBeLate;

    /** The parts of the batch that a report uses. */
    record Context(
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
        this.command = command;
        this.report = command.report();
        this.rules = RulesByLevel.of(report);
        this.matcher = rules.matcher();
        this.pool = pool;
        this.timer = rules.timer(timing ->
                new ReportTimer(transaction, pool, command, rules, timing, context.learning.lostUntilMillis(pool)));
        this.named = rules.protectsUnavailableAddresses()
                ? WidePrefixReports.withUnreservedUnits(pool, command.named())
                : command.named();
        this.stopKey = report.sessionKey() + pool.instance() * GOLDEN_RATIO;
        RecentRow.Entry stop = rememberedStop();
        this.hasStopped = stop != null;
        this.beganAfterStop = stop instanceof RecentRow.Refused remembered
                && seconds(report.beganAtMillis() - SessionTracker.CLOCK_SLACK_MILLIS) - remembered.body() > 0;
    }

    /**
     * Returns the Stop of the session id, or null. A quiet segment may never evict it, so from feature level 3 an Interim-Update
     * disregards one that is due for eviction. A session that goes on after its Stop then gets its address back.
     */
    private RecentRow.@Nullable Entry rememberedStop() {
        RecentRow.Entry stop = report.sessionKey() == 0 ? null : context.deduplicator.find(stopKey);
        boolean isObsolete = stop instanceof RecentRow.Refused remembered
                && report.requiredFeatureLevel() >= FeatureLevel.LEVEL_3
                && !report.is(Flag.STOP)
                && Objects.requireNonNull(report.timing()).isUpdate()
                && seconds(transaction.clockMillis() - RecentCommands.RETENTION_MILLIS) - remembered.body() > 0;
        return isObsolete ? null : stop;
    }

    /** Wraps around, so only differences are meaningful. */
    private static int seconds(long millis) {
        return (int) (millis / MILLIS_PER_SECOND);
    }

    static Outcome apply(Context context, long commandId, Report command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        return pool.isSealed() ? Rejections.sealed(pool) : new ReportHandler(context, command, pool).apply(commandId);
    }

    private Outcome apply(long commandId) {
        Map<Long, Reference> candidates = candidates();
        candidates.replaceAll((unit, reference) -> {
            UnitState unitState = transaction.unit(pool, unit);
            return unitState.isAllocated() ? matcher.refine(unitState.row(), reference) : reference;
        });
        isKnown = any(
                candidates.entrySet(),
                candidate -> isOfSession(transaction.unit(pool, candidate.getKey()), candidate.getValue()));
        Rejected recovering = isKnown ? null : context.recovery.rejectionForPool(pool.instance());
        if (recovering != null) {
            return recovering; // the session's lease may still be on its way into the pool
        }
        if (!candidates.isEmpty()) {
            context.learning.onPacket(pool, command.leaseSeconds());
        }
        int fitting = 0;
        for (Map.Entry<Long, Reference> candidate : candidates.entrySet()) {
            fitting += candidate.getValue() == Reference.UNNAMED && fitsWithoutAddress(candidate.getKey()) ? 1 : 0;
        }
        isPortShared = fitting > 1;
        isSessionOpen = candidates.containsValue(Reference.UNNAMED) && any(candidates.keySet(), this::listsSession);
        candidates.forEach((unit, reference) -> applyAndRecord(commandId, transaction.unit(pool, unit), reference));
        if (report.is(Flag.STOP) && report.sessionKey() != 0 && !hasStopped) {
            context.deduplicator.remember(new RecentRow.Refused(stopKey, seconds(transaction.clockMillis())));
        }
        Heartbeat heartbeat = timer.finish(conflicts.size());
        ReportTiming timing = report.timing();
        if (timing != null && timing.isUpdate()) {
            context.learning.onUpdate(
                    pool, report.bng(), timer.sentAtMillis(), heartbeat == null ? 0 : heartbeat.intervalMillis());
        }
        return new Outcome.Reported(
                matches, conflicts, mayBeLate || (hasStopped && matches.isEmpty()), rejection, heartbeat);
    }

    /** Returns the units that the report may concern, in ascending order. */
    private Map<Long, Reference> candidates() {
        Map<Long, Reference> candidates = new TreeMap<>();
        for (Prefix prefix : named) {
            pool.plan().unitContaining(prefix).ifPresent(unit -> candidates.put(unit, Reference.NAMED));
        }
        boolean isReplaced = command.namesOthers() || !candidates.isEmpty();
        if (pool.isInside(command.taggedUnit())) {
            candidates.putIfAbsent(command.taggedUnit(), isReplaced ? Reference.REPLACED : Reference.TAGGED);
        }
        // A shared user name may have many rows. A report that extends what it names need not read them.
        if (!report.subscriber().isEmpty() && (!isReplaced || report.is(Flag.STOP))) {
            List<UnitState> leases = rules.readsAllLines()
                    ? transaction.subscribers().rowsOf(pool, report.subscriber())
                    : transaction.subscribers().rowsLike(pool, report.subscriber(), () -> LineKeys.of(report));
            Reference ofSuspect =
                    isReplaced ? Reference.REPLACED : leases.size() == 1 ? Reference.ONLY_LEASE : Reference.UNNAMED;
            filter(leases, unit -> unit.suspicion() != null)
                    .forEach(unit -> candidates.putIfAbsent(unit.unit(), ofSuspect));
            leases.removeIf(unitState -> !isLineLease(unitState));
            boolean isOnly = leases.size() == 1
                    && (rules.readsAllLines()
                            || isReplaced
                            || !transaction.subscribers().isCrowded(pool, report.subscriber()));
            Reference unnamed = isOnly ? Reference.ONLY_LEASE : Reference.UNNAMED;
            leases.forEach(
                    unitState -> candidates.putIfAbsent(unitState.unit(), isReplaced ? Reference.REPLACED : unnamed));
        }
        if (pool.gatewayIds().hasCutoffs()) {
            candidates.keySet().forEach(unit -> context.bngReleases.applyCutoff(transaction.unit(pool, unit)));
        }
        return candidates;
    }

    static boolean isLineLease(UnitState unitState) {
        return unitState.isAllocated() && UnboundLeases.isOpenToRadius(unitState.row());
    }

    private boolean isOfSession(UnitState unitState, Reference reference) {
        return isLineLease(unitState) && match(unitState, reference).matches();
    }

    private ReportRule match(UnitState lease, Reference reference) {
        AllocationRow row = rowForReport(lease, reference);
        return mayBeOfForgottenUser(lease.row(), row, reference) ? ReportRule.NO_PROOF : matcher.match(row, reference);
    }

    /** A new session under a new name is the renamed holder's, unless lost writes may have given the address to that name. */
    private boolean mayBeOfForgottenUser(UnitRow stored, AllocationRow lease, Reference reference) {
        return pool.lostWrites().isUnverified(stored)
                && matcher.mayBeOfOtherUser(lease)
                && matcher.match(lease, reference) == ReportRule.SAME_LINE;
    }

    /** Returns the lease's row, bound to the line of a displaced session if the report comes from that line. */
    private AllocationRow rowForReport(UnitState lease, Reference reference) {
        AllocationRow row = lease.row();
        if (!row.usage().hasDisplacedSession()) {
            return row;
        }
        AllocationRow rebound = row.withUsage(
                DisplacedSessions.bindToReporter(row.usage(), report), transaction.incarnation(), transaction.seq());
        return matcher.match(rebound, reference).matches() ? rebound : row;
    }

    private boolean listsSession(long unit) {
        UnitState lease = transaction.unit(pool, unit);
        return isOfSession(lease, Reference.UNNAMED)
                && any(
                        lease.row().usage().sessions(),
                        session -> session.state() == State.OPEN && matcher.isSameSession(session));
    }

    private boolean fitsWithoutAddress(long unit) {
        UnitState lease = transaction.unit(pool, unit);
        Binding binding = isOfSession(lease, Reference.UNNAMED)
                ? rowForReport(lease, Reference.UNNAMED).usage().binding()
                : null;
        return binding != null && matcher.singlesOut(binding.line(), Reference.UNNAMED, false);
    }

    /** Applies the report to a unit. If the packet names the address, the history then shows the session's use of it. */
    private void applyAndRecord(long commandId, UnitState unitState, Reference reference) {
        UnitRow before = unitState.currentRow();
        int earlierMatches = matches.size();
        apply(commandId, unitState, reference);
        // After a takeover, the lease's entries may name the other line, so a report without the address counts too.
        boolean isOfSharedLease = matches.size() > earlierMatches
                && reference != Reference.REPLACED
                && before instanceof AllocationRow shared
                && shared.usage().hasDisplacedSession();
        if ((reference != Reference.NAMED && !isOfSharedLease)
                || report.requiredFeatureLevel() < FeatureLevel.LEVEL_3
                || rules.isLate(hasStopped, beganAfterStop)
                || pool.plan().isWithheld(unitState.unit())) {
            return;
        }
        UnitState after = transaction.unit(pool, unitState.unit());
        ReportedUseRecorder recorder = new ReportedUseRecorder(transaction, after, command, hasStopped);
        if (matches.size() == earlierMatches || !conflicts.isEmpty()) {
            recorder.record(null);
        } else if (before instanceof AllocationRow lease
                && (!after.isAllocated() || after.matchesGeneration(lease.generation()))) {
            recorder.onOwnLease(lease);
        } else {
            recorder.record(after.row().holder());
        }
    }

    private void apply(long commandId, UnitState unitState, Reference reference) {
        ReportRule rule = isLineLease(unitState) ? match(unitState, reference) : null;
        if (rule != null) {
            context.listener.decided(
                    rule, report.subscriber(), report.sessionId(), pool.plan().prefix(unitState.unit()));
        }
        if (rule != null && rule.matches()) {
            if (reference != Reference.REPLACED || report.is(Flag.STOP)) {
                AllocationRow row = rowForReport(unitState, reference);
                track(
                        unitState,
                        row,
                        new SessionList(row.usage(), transaction.guard().liveness(pool)),
                        reference,
                        /* isNew= */ false);
            }
        } else if (isOfEndedLease(unitState.former(), reference)) {
            if (report.is(Flag.STOP)) {
                stopSuspect(unitState, reference);
            } else {
                resumeSuspect(commandId, unitState, reference);
            }
        } else if (reference != Reference.NAMED && rule != null) {
            notePossibleSession(unitState, reference);
        } else if (reference != Reference.NAMED) {
            noteFurtherSession(unitState, reference);
        } else if (!unitState.isAllocated()) {
            reclaim(commandId, unitState);
        } else if (supersedes(unitState)) {
            supersede(commandId, unitState);
        } else if (isLineLease(unitState)
                || !ReportMatcher.areRelated(unitState.row().holder().subscriber(), report.subscriber())) {
            trackForeign(unitState);
        }
    }

    /* --------------- a lease of the session's line --------------- */

    /** @param isNew this report has created or resumed the lease */
    private void track(UnitState lease, AllocationRow row, SessionList sessions, Reference reference, boolean isNew) {
        long now = transaction.clockMillis();
        Binding binding = row.usage().binding();
        if (binding == null) {
            sessions.inherit(row);
            binding = new Binding(report.line(), 1, false, 0, 0)
                    .at(row.attachment().gateway());
        } else if (rules.revealsLine(binding, sessions, reference)) {
            binding = binding.withLine(report.line());
        }
        transaction.statics().noteUse(lease);
        boolean wasInUse = sessions.has(AccountingSession::isUser)
                || row.usage().isInUse(sessions::isLive)
                || row.usage().hasImportedSession();
        SessionTracker tracker = new SessionTracker(rules, sessions, binding, command.leaseSeconds(), now);
        boolean isStop = report.is(Flag.STOP);
        boolean verifies = verifies(lease.row(), isNew, reference, tracker);
        if (isStop && tracker.isOfEarlierLogin()) {
            return;
        }
        // A report under a stopped id is late, or a restarted BNG has reused the id. If it may be a new
        // session, it keeps the lease. It may still be late, so it claims no login.
        boolean isStoppedId = (hasStopped && !tracker.isListed()) || tracker.isStoppedMember();
        if (isStoppedId && (isStop || !(beganAfterStop || tracker.hasAnonymousLogin()))) {
            return;
        }
        mayBeLate |= rules.mayBeLateElsewhere(isStoppedId);
        boolean hasOtherLease = isSessionOpen && reference == Reference.UNNAMED && !tracker.isListed();
        SessionTracker.Result result =
                tracker.open(!isStoppedId && rules.mayClaim(binding.line(), reference, isPortShared, hasOtherLease));
        String subscriber = row.holder().subscriber();
        long login = result.session().login();
        boolean hasLoginAtBng = matcher.isAtBngOfLatestLogin(row.usage().sessions());
        if (isStop && timer.isOlderThanLogin(result)) {
            matches.add(new LeaseMatch(subscriber, binding, login, false, true, hasLoginAtBng));
        } else if (isStop) {
            tracker.close(result.session());
            context.writer.write(lease, pool.lostWrites().afterReport(sessions.toUsage(binding), verifies));
            Suspicion suspicion = suspicionAfterStop(row, lease.row().usage(), reference);
            boolean isInUse = lease.row().usage().isInUse(sessions::isLive);
            if (wasInUse) {
                context.writer.endIfUnused(lease, EndReason.RELEASED, suspicion);
            }
            matches.add(new LeaseMatch(subscriber, binding, login, result.previous() == null, isInUse, hasLoginAtBng));
        } else {
            AccountingSession session = SessionStates.compact(
                    timer.time(result, reference == Reference.NAMED, tracker.requestedMillis(), spannedBits(lease)),
                    subscriber);
            sessions.replace(result.session(), session);
            if (!detectDisplacedLine(lease, sessions) && !detectSecondBng(lease, sessions, result.previous())) {
                detectTwin(lease, sessions, session, result.previous());
            }
            extend(lease, sessions, binding, session.expiresAtMillis(), verifies);
            matches.add(new LeaseMatch(subscriber, binding, login, result.previous() == null, true, hasLoginAtBng));
        }
    }

    /**
     * True if the lease is verified after this report. A report from before the restore or recovery verifies nothing. While
     * the pool learns, a Stop may be that old without saying so, and a new session that names no address may have another one.
     */
    private boolean verifies(AllocationRow row, boolean isNew, Reference reference, SessionTracker tracker) {
        LostWrites lost = pool.lostWrites();
        boolean precedesRepair = lost.isAvoiding() && timer.sentAtMillis() < lost.endedMillis();
        if (!(lost.isLearning() || precedesRepair)
                || (row.usage().binding() != null && !isNew && !lost.isUnverified(row))) {
            return true;
        }
        return !report.is(Flag.STOP)
                && !precedesRepair
                && (reference == Reference.NAMED || (tracker.isListed() && !lost.isMarked(row.usage())));
    }

    private void extend(UnitState lease, SessionList sessions, Binding binding, long deadlineMillis, boolean verifies) {
        long now = transaction.clockMillis();
        Attachment attached = lease.row().attachment();
        boolean isOwnAttachment = binding.isAt(attached.gateway());
        // The lease follows the session once the sessions at the BNG of the latest login have ended or are overdue.
        // A release of that BNG, which may be dead, then leaves the lease alone.
        boolean moves = isOwnAttachment
                && !sessions.has(session -> session.isUser()
                        && !session.hasLapsed(now)
                        && session.bng().hasLabel(attached.gateway()));
        moves |= transaction.guard().tracksEvidence()
                && !attached.equals(report.attachment())
                && LeaseDevice.showsOtherCircuit(lease.row(), sessions.toUsage(binding), report);
        RequestedLease requestedLease = new RequestedLease(AllocType.SESSION, deadlineMillis - now, false);
        context.renewHandler.extend(lease, requestedLease, Stage.ACTIVE, moves ? report.attachment() : Attachment.NONE);
        Binding next = isOwnAttachment ? binding.at(lease.row().attachment().gateway()) : binding;
        context.writer.write(lease, pool.lostWrites().afterReport(sessions.toUsage(next), verifies));
    }

    /** Both lines of a takeover have come online; see {@link DisplacedSessions}. */
    private boolean detectDisplacedLine(UnitState lease, SessionList sessions) {
        if (!sessions.has(AccountingSession::isDisplaced)) {
            return false;
        }
        List<AccountingSession> online = sessions.matching(other -> other.isDisplaced()
                && other.state() == State.OPEN
                && other.timing().path() != SessionTiming.SUPERSEDED
                && !other.hasLapsed(transaction.clockMillis()));
        if (!online.isEmpty()) {
            conflicts.add(conflict(lease, online.get(0)));
        }
        return !online.isEmpty();
    }

    /** Two BNGs take turns reporting the address: the device is online at both, or two devices look alike. */
    private boolean detectSecondBng(UnitState lease, SessionList sessions, @Nullable AccountingSession previous) {
        if (previous == null) {
            return false;
        }
        List<AccountingSession> atOtherBngs = sessions.matching(other -> other.state() == State.OPEN
                && !other.hasLapsed(transaction.clockMillis())
                && !other.isAt(report.bng())
                && !other.id().equals(previous.id())
                && !timer.rulesOutOverlap(previous, other)
                && other.seenAtMillis() >= previous.seenAtMillis());
        if (!atOtherBngs.isEmpty()) {
            conflicts.add(conflict(lease, atOtherBngs.get(0)));
        }
        return !atOtherBngs.isEmpty();
    }

    /**
     * A session reports again after the session of a later login has sent an Interim-Update for the same address, so that
     * login was no redial. Both are marked, so that the next login of either device gets another address.
     */
    private void detectTwin(
            UnitState lease, SessionList sessions, AccountingSession session, @Nullable AccountingSession previous) {
        if (previous == null || !isOfOwnLogin(session)) {
            return;
        }
        List<AccountingSession> twins = sessions.matching(other -> isOfOwnLogin(other)
                && other.timing().hasUpdated()
                && LOGIN_ORDER.compare(other, session) > 0
                && !timer.rulesOutOverlap(session, other)
                && other.seenAtMillis() >= previous.seenAtMillis());
        if (!twins.isEmpty()) {
            conflicts.add(conflict(lease, twins.get(0)));
            Stream.of(session, twins.get(0))
                    .forEach(twin ->
                            sessions.replace(twin, twin.withTiming(twin.timing().withTwin())));
        }
    }

    /** False for a service, a link of a bundle, and the session of another address family. */
    private static boolean isOfOwnLogin(AccountingSession session) {
        return session.timing().loginAtMillis() != 0
                && session.timing().namesAddress()
                && session.related().isEmpty();
    }

    /* --------------- a suspect address of the session's line --------------- */

    private boolean isOfEndedLease(@Nullable FormerRow former, Reference reference) {
        return former != null
                && former.suspicion() != null
                && !mayBeOfForgottenUser(former, former.suspicion().lease(), reference)
                && rules.isOfEndedLease(former.suspicion().lease(), former.endedAtMillis(), reference, isKnown);
    }

    /**
     * Returns null if no session may use the address. A Stop that proves its own end leaves only the rest of an earlier doubt, or
     * a lease time in which a session whose Start was missed can report.
     */
    private @Nullable Suspicion suspicionAfterStop(AllocationRow before, LeaseUsage after, Reference reference) {
        boolean provesEnd = rules.provesEnd(reference);
        long missedMillis = mayHaveMissedStart(before) ? leaseMillis(before) : 0;
        Suspicion suspicion = provesEnd && !isInDoubt(after) && missedMillis == 0
                ? null
                : transaction.suspects().infer(Suspicion.Cause.PARTIAL_STOP, report.bng(), pool, before);
        if (suspicion == null || !provesEnd) {
            return suspicion;
        }
        long elapsedMillis = isInDoubt(after) ? transaction.clockMillis() - after.inferredAtMillis() : Long.MAX_VALUE;
        return suspicion.shortenedBy(Math.min(elapsedMillis, Math.max(0, suspicion.millis() - missedMillis)));
    }

    /** A Class attribute leads a Start to its lease on any node, so only a BNG that sends none can have an unlisted session. */
    private boolean mayHaveMissedStart(AllocationRow lease) {
        return !report.is(Flag.HAS_TAGGED_LEASE)
                && transaction.guard().liveness(pool).mayHaveMissedStart(lease, leaseMillis(lease));
    }

    private long leaseMillis() {
        return command.leaseSeconds() * MILLIS_PER_SECOND;
    }

    /** A lease lasts longer than its pool's lease time if its sessions report at a longer interval. */
    private long leaseMillis(AllocationRow lease) {
        return Math.max(leaseMillis(), lease.leaseMillis());
    }

    private boolean isInDoubt(LeaseUsage usage) {
        return transaction.guard().liveness(pool).isInDoubt(usage);
    }

    /**
     * Notes a session of the line that may use a suspect address but cannot resume its lease, such as an IPv4 session that began
     * after the prefix became suspect. The Stop of another session then proves no end, and the address stays suspect while this one reports.
     */
    private void noteFurtherSession(UnitState unit, Reference reference) {
        Suspicion suspicion = unit.suspicion();
        if (suspicion == null || report.is(Flag.STOP) || !showsUse(unit)) {
            return;
        }
        LeaseUsage usage = suspicion.lease().usage();
        Reference refined = matcher.refine(suspicion.lease(), reference);
        boolean renews = !isSessionOpen && transaction.suspects().isHalfOver(unit);
        if (refined != Reference.REPLACED
                && (renews || !isInDoubt(usage))
                && (matcher.match(suspicion.lease(), refined).matches() || mayUse(suspicion.lease()))) {
            LeaseUsage inDoubt = usage.withInferredAt(transaction.clockMillis());
            transaction
                    .suspects()
                    .update(unit, before -> before.withUsage(inDoubt, transaction.incarnation(), transaction.seq()));
            if (renews) {
                transaction.suspects().renew(unit);
            }
        }
    }

    /**
     * Puts a lease in doubt if the session may use it although the report does not match. The lease does not list the session,
     * which can therefore neither claim a login nor end the lease. An unverified lease stays unverified.
     */
    private void notePossibleSession(UnitState lease, Reference reference) {
        AllocationRow row = lease.row();
        if (reference != Reference.REPLACED && !report.is(Flag.STOP) && mayUse(row) && showsUse(lease)) {
            LostWrites lost = pool.lostWrites();
            LeaseUsage inDoubt = row.usage().withInferredAt(transaction.clockMillis());
            context.writer.write(lease, lost.afterReport(inDoubt, !lost.isUnverified(row)));
        }
    }

    private boolean mayUse(AllocationRow lease) {
        return !isSessionOpen && matcher.mayUseUnderOtherRemoteId(lease);
    }

    private void stopSuspect(UnitState unit, Reference reference) {
        AllocationRow ended = Objects.requireNonNull(unit.suspicion()).lease();
        LeaseUsage usage = ended.usage();
        Binding binding = usage.binding();
        if (binding == null || hasStopped || !rules.provesEnd(reference) || mayHaveMissedStart(ended)) {
            return;
        }
        SessionList sessions =
                new SessionList(usage, transaction.guard().liveness(pool).withoutInference());
        SessionTracker tracker =
                new SessionTracker(rules, sessions, binding, command.leaseSeconds(), transaction.clockMillis());
        boolean isEarlier = tracker.isOfEarlierLogin();
        SessionTracker.Result result = tracker.open(true);
        if (isEarlier || timer.isOlderThanLogin(result)) {
            return;
        }
        tracker.close(result.session());
        LeaseUsage rest = sessions.toUsage(binding);
        if (rest.isInUse(sessions::isLive) || rest.foreignUseUntilMillis() != 0 || isInDoubt(rest)) {
            transaction
                    .suspects()
                    .update(unit, suspicion -> suspicion.withUsage(rest, transaction.incarnation(), transaction.seq()));
        } else {
            transaction.suspects().confirm(unit, timer.sentAtMillis());
        }
    }

    private void resumeSuspect(long commandId, UnitState unit, Reference reference) {
        FormerRow ended = Objects.requireNonNull(unit.former());
        Suspicion suspicion = Objects.requireNonNull(ended.suspicion());
        UnitState lease =
                allocate(commandId, unit, report.resolved(ended.holder().subscriber(), report.line(), 0, true));
        if (lease != null) {
            transaction.suspects().resume(lease, ended);
            trackReclaimed(lease, ended, true, reference);
            if (suspicion.isDisprovedBy(timer.sentAtMillis(), ended.endedAtMillis())) {
                if (suspicion.cause() == Suspicion.Cause.RESTART) {
                    context.restarts.update(pool.entry().instance(), suspicion.bng(), QueuedRestart::disproved);
                }
                transaction.suspects().disproved(lease, suspicion);
            }
        }
    }

    /* --------------- an address that is not the line's --------------- */

    /** Allocates the reported address, whose lease ended during the session or never existed. */
    private void reclaim(long commandId, UnitState unit) {
        if (rules.protectsUnavailableAddresses() && report.is(Flag.STOP) && !hasStopped && !command.isOutdated()) {
            context.reclaimer.stopped(unit, report, command.leaseSeconds());
        }
        FormerRow former = unit.former();
        boolean isWholeUnit = named.contains(pool.plan().prefix(unit.unit()));
        UnitState lease = isWholeUnit && !report.is(Flag.STOP) ? allocate(commandId, unit, report) : null;
        if (lease != null) {
            trackReclaimed(lease, former, false, Reference.NAMED);
        }
    }

    /** True if lost writes have given the address to the reporting session. A permanent or reserved one is in conflict. */
    private boolean supersedes(UnitState lease) {
        AllocationRow row = lease.row();
        return pool.lostWrites().isUnverified(row)
                && isLineLease(lease)
                && row.type() != AllocType.PERMANENT
                && row.usage().foreignUseUntilMillis() == 0
                && !pool.reservations().isConfigured(lease.unit())
                && named.contains(pool.plan().prefix(lease.unit()))
                && !report.is(Flag.STOP)
                && showsUse(lease)
                && timer.sentAtMillis()
                        >= Math.min(row.renewedAtMillis(), pool.lostWrites().endedMillis());
    }

    private void supersede(long commandId, UnitState lease) {
        long now = transaction.clockMillis();
        // The lease lasted until the loss, even if a slow clock dates the session earlier.
        long knownUntil = Math.max(
                lease.row().renewedAtMillis() + 1,
                pool.lostWrites().row().loss().beganMillis());
        long endedAt = Math.min(now, Math.max(knownUntil, report.beganAtMillis()));
        context.deduplicator.rememberEnd(lease, now);
        transaction.end(lease, null, EndReason.SUPERSEDED, endedAt);
        reclaim(commandId, lease);
    }

    private boolean showsUse(UnitState unit) {
        return !command.isOutdated()
                && !rules.isLate(hasStopped, beganAfterStop)
                && !pool.plan().isWithheld(unit.unit());
    }

    /** Returns the new lease, or null if the report shows no use, or the pool leaves the address out or refuses it. */
    private @Nullable UnitState allocate(long commandId, UnitState unit, SessionReport ofHolder) {
        if (!showsUse(unit)) {
            return null;
        }
        long leaseSeconds = timer.reclaimSeconds(unit.unit(), command.leaseSeconds());
        Rejected refused = context.reclaimer.reclaim(commandId, unit, ofHolder, leaseSeconds, rules);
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
        if (rules.isLate(hasStopped, beganAfterStop) || (command.isOutdated() && !report.is(Flag.STOP))) {
            return;
        }
        long now = transaction.clockMillis();
        LeaseUsage usage = lease.row().usage();
        SessionList sessions = transaction.sessions(lease);
        List<AccountingSession> earlier = sessions.take(session -> session.state() == State.FOREIGN
                && session.id().equals(report.sessionId())
                && session.isAt(report.bng()));
        if (!report.is(Flag.STOP)) {
            long deadline = now + leaseMillis();
            if (!report.sessionId().isEmpty()) { // without the mandatory id, no Stop could end the entry
                AccountingSession session = SessionStates.foreign(report, now, deadline);
                // These reports show that the BNG's accounting works, so a holder whose Stop was lost expires.
                SessionTracker.Result result =
                        new SessionTracker.Result(session, earlier.isEmpty() ? null : earlier.get(0), earlier);
                long requestedMillis = leaseMillis() / SessionLiveness.REPORTS_PER_LEASE;
                sessions.add(SessionStates.compact(
                        timer.time(result, true, requestedMillis, spannedBits(lease)), report.subscriber()));
            }
            conflicts.add(conflict(lease, usage.latestUser()));
            rejection = Rejections.taken(pool, lease.unit());
        }
        context.writer.write(lease, sessions.toUsage(usage.binding()));
    }

    /** Measures the widest reported prefix around the lease; see {@link WidePrefixIndex}. */
    private int spannedBits(UnitState lease) {
        return WidePrefixReports.spannedBits(pool.plan().prefix(lease.unit()), named);
    }

    private AddressConflict conflict(UnitState lease, @Nullable AccountingSession holder) {
        AllocationRow row = lease.row();
        return new AddressConflict(
                pool.plan().prefix(lease.unit()),
                Party.holder(row.holder().subscriber(), row.attachment(), holder),
                new Party(report.subscriber(), report.bng().describe(), report.sessionId()));
    }
}
