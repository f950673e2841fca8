package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.recovery.ReportEvidence;
import io.nexus.statemachine.allocator.replay.RulesByLevel;
import io.nexus.statemachine.allocator.select.SuspectSelector;
import io.nexus.statemachine.allocator.session.DisplacedSessions;
import io.nexus.statemachine.allocator.session.LineMoves;
import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.allocator.session.SessionStates;
import io.nexus.statemachine.allocator.session.SuspectMatch;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandScope;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestoredPermanentLeases;
import io.nexus.statemachine.allocator.state.SubscriberSearch;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SessionCommand.Login;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies RADIUS logins and their rollback. It reads the user name's leases, lets the {@link LoginRules} decide, and only
 * then allocates and records the login. Lives for one batch.
 */
public final class LoginHandler {

    private final Map<Integer, PoolState> pools;
    private final BatchTransaction transaction;
    private final SuspectSelector suspectSelector;
    private final BngReleaseHandler bngReleases;
    private final LeaseUsageWriter writer;
    private final LearningHandler learning;
    private final RuleListener listener;

    public LoginHandler(
            Map<Integer, PoolState> pools,
            BatchTransaction transaction,
            SuspectSelector suspectSelector,
            BngReleaseHandler bngReleases,
            LeaseUsageWriter writer,
            LearningHandler learning,
            RuleListener listener) {
        this.learning = learning;
        this.listener = listener;
        this.pools = pools;
        this.transaction = transaction;
        this.suspectSelector = suspectSelector;
        this.bngReleases = bngReleases;
        this.writer = writer;
    }

    /**
     * Applies a login.
     *
     * @param engine applies the wrapped allocation command
     */
    public Outcome login(Login command, Function<Command, Outcome> engine) {
        List<CommandScope> scopes = CommandScope.allOf(command.step());
        Identity holder = Invariant.present(scopes.get(0).holder(), "a login has no identity");
        List<PoolState> targets = openPools(scopes);
        LoginRules rules = RulesByLevel.of(command.attempt(), attachmentOf(command.step()));
        List<UnitState> rows = rowsOf(targets, holder, command, rules);
        List<LoginRules.Lease> leases = leasesAmong(rows);
        boolean isNameShared = leases.size() > 1
                || any(rows, unit -> rules.continuesSuspect(unit.suspicion()))
                || (!rules.readsAllLines()
                        && !leases.isEmpty()
                        && any(targets, pool -> transaction.subscribers().isCrowded(pool, holder.subscriber())));
        LoginRules.Decision decision = rules.decide(holder, scopes.get(0).prefix(), leases, isNameShared);
        announce(decision, holder.subscriber(), command.attempt().sessionId());
        targets.forEach(
                pool -> transaction.tables().onPacket(pool, command.attempt().bng()));
        targets.forEach(pool ->
                new FailoverHandler(transaction).onLogin(pool, command.attempt().bng()));
        targets.forEach(pool -> learning.reports(pool)
                .onPacket(
                        command.attempt().bng(),
                        ReportEvidence.assumedIntervalMillis(
                                transaction.rules(),
                                command.attempt().leaseSeconds(),
                                command.attempt().binding().leaseSecondsMin())));
        Rejected rejection = rejection(decision, holder.subscriber());
        rejection = rejection != null ? rejection : checkVerified(rows, holder, decision, rules);
        if (rejection != null) {
            return rejection;
        }
        List<UnitState> suspects = filter(rows, unit -> unit.suspicion() != null);
        boolean hasOthers = leases.size() + suspects.size() > 1
                || any(targets, pool -> transaction.subscribers().isCrowded(pool, holder.subscriber()));
        List<UnitState> superseded = hasOthers ? List.of() : filter(suspects, unit -> hasLaterHold(rows, unit));
        suspectSelector.forLogin(
                suspects, unit -> matchOf(unit, holder, rules, hasOthers || superseded.contains(unit)));
        UnitRow before = rowOf(holder, rows);
        Outcome outcome = engine.apply(command.step());
        if (!(outcome instanceof Accepted accepted)) {
            return outcome;
        }
        // The outcome may name a lease in another segment, or, for a replayed command, one that has ended.
        Allocation granted = accepted.allocations().get(0);
        PoolState pool = pools.get(granted.instance());
        UnitState lease = pool == null ? null : transaction.unit(pool, granted.unit());
        if (lease == null || !lease.isAllocated() || lease.row().generation() != granted.generation()) {
            return outcome;
        }
        record(lease, before, command.attempt(), rules);
        if (scopes.get(0).prefix() != null && rules.reservesRequestedAddress()) {
            transaction.statics().onReply(lease);
        }
        return Accepted.of(accepted.changed(), lease.allocation());
    }

    /** A redial has to wait if lost writes may have given its address away. A running session that authenticates again must not. */
    private @Nullable Rejected checkVerified(
            List<UnitState> rows, Identity holder, LoginRules.Decision decision, LoginRules rules) {
        LoginRules.Compared reason = decision.reason();
        for (UnitState unit : rows) {
            if (!unit.isAllocated() || !unit.row().holder().equals(holder)) {
                continue;
            }
            boolean isDistrusted = learning.distrusts(unit, rules);
            if ((isDistrusted || RestoredPermanentLeases.isUsedByOtherLine(transaction, unit))
                    && (reason == null
                            || !rules.reauthenticatesAfterLostWrites(
                                    reason.lease().row(), reason.rule()))) {
                return isDistrusted
                        ? Rejections.learning(unit.pool())
                        : Rejections.reportedByOtherLine(unit.pool(), unit.unit());
            }
        }
        return null;
    }

    private static boolean hasLaterHold(List<UnitState> rows, UnitState suspect) {
        return any(rows, unit -> LoginRules.isLaterHold(unit.currentRow(), Objects.requireNonNull(suspect.former())));
    }

    private SuspectMatch matchOf(UnitState unit, Identity holder, LoginRules rules, boolean isNameShared) {
        Suspicion suspicion = Objects.requireNonNull(unit.suspicion());
        SuspectMatch match = suspicion.lease().holder().subscriber().equals(holder.subscriber())
                ? rules.matchOf(
                        Objects.requireNonNull(unit.former()),
                        isNameShared,
                        transaction.guard().liveness(unit.pool()))
                : SuspectMatch.OTHER_LINE;
        if (suspicion.listedUntilMillis() != 0
                && (match != SuspectMatch.OWN_LINE || suspicion.lease().usage().hasMarkOfOtherLine())) {
            return SuspectMatch.OTHER_LINE;
        }
        if (!isNameShared
                && suspicion.lease().holder().equals(holder)
                && transaction.suspects().isUnlistedSinceLoss(unit)) {
            return SuspectMatch.OWN_LINE; // no session uses the address, so the login need not prove its line
        }
        return match == SuspectMatch.POSSIBLY_OWN && isNameShared && isRestartDisproved(unit, suspicion)
                ? SuspectMatch.OTHER_LINE
                : match;
    }

    /** If the BNG has not restarted, a login that only resembles a line of a shared name is likely a further line. */
    private static boolean isRestartDisproved(UnitState unit, Suspicion suspicion) {
        BngRow bng = unit.pool().bngTable().get(suspicion.bng());
        return suspicion.cause() == Suspicion.Cause.RESTART
                && bng != null
                && bng.paths().disprovedAtMillis()
                        > Objects.requireNonNull(unit.former()).endedAtMillis();
    }

    private List<PoolState> openPools(List<CommandScope> scopes) {
        List<PoolState> open = new ArrayList<>();
        for (CommandScope scope : scopes) {
            PoolState pool = pools.get(scope.instance());
            if (pool != null && !pool.isSealed() && !open.contains(pool)) {
                open.add(pool);
            }
        }
        return open;
    }

    private List<UnitState> rowsOf(List<PoolState> targets, Identity holder, Login command, LoginRules rules) {
        LoginAttempt login = command.attempt();
        List<UnitState> rows = new ArrayList<>();
        for (PoolState pool : targets) {
            if (rules.readsAllLines()) {
                rows.addAll(transaction.subscribers().rowsOf(pool, holder.subscriber()));
                continue;
            }
            List<UnitState> like = transaction
                    .subscribers()
                    .rowsLike(
                            pool,
                            holder.subscriber(),
                            () -> new LineKeys()
                                    .identity(holder)
                                    .line(login.line())
                                    .circuit(attachmentOf(command.step()))
                                    .session(login.bng(), login.sessionId(), login.login()));
            rows.addAll(like);
        }
        return rows;
    }

    /** The identity's lease, else its right to return, else null. */
    private static @Nullable UnitRow rowOf(Identity holder, List<UnitState> rows) {
        UnitRow found = null;
        for (UnitState unitState : rows) {
            UnitRow row = unitState.currentRow();
            if (SubscriberSearch.belongsTo(row, holder) && !(found instanceof AllocationRow)) {
                found = row;
            }
        }
        return found;
    }

    private List<LoginRules.Lease> leasesAmong(List<UnitState> rows) {
        List<LoginRules.Lease> leases = new ArrayList<>();
        for (UnitState lease : filter(rows, ReportCandidates::isLineLease)) {
            PoolState pool = lease.pool();
            boolean isFixed = lease.row().type() == AllocType.PERMANENT
                    || pool.reservations().isConfigured(lease.unit());
            boolean isContested = pool.entry().spec().isShared(pool.plan().prefix(lease.unit()))
                    || lease.row().usage().hasMarkOfOtherLine()
                    || transaction.waits().keepsOut(lease, lease.row().holder().subscriber())
                    || (pool.hasCollision(lease.unit()) && pool.lostWrites().isUnverified(lease.row()));
            leases.add(new LoginRules.Lease(
                    lease.row(),
                    pool.plan().prefix(lease.unit()),
                    isFixed,
                    isContested,
                    transaction.waits().namesOtherThanHolder(lease),
                    transaction.guard().liveness(pool)));
        }
        return leases;
    }

    private void announce(LoginRules.Decision decision, String subscriber, String sessionId) {
        LoginRules.Compared reason = decision.reason();
        if (reason != null) {
            listener.decided(
                    reason.rule(), subscriber, sessionId, reason.lease().address());
        }
        listener.decided(decision.rule(), subscriber, sessionId, null);
    }

    private static @Nullable Rejected rejection(LoginRules.Decision decision, String subscriber) {
        return switch (decision.rule()) {
            case ONE_LINE_POLICY ->
                Rejected.because(
                        Reason.SUBSCRIBER_LIMIT,
                        "Subscriber %s is online on another line, and the policy allows one line for each user name.",
                        subscriber);
            case WRONG_IDENTITY ->
                Rejected.because(
                        Reason.VERSION_MISMATCH,
                        "This line of subscriber %s needs another identity. Try again.",
                        subscriber);
            case TOO_MANY_LINES ->
                Rejected.because(
                        Reason.SUBSCRIBER_LIMIT,
                        "Subscriber %s is online on %d lines in one pool, which is the limit. Identify subscribers"
                                + " by their line with ?subscriber_id=.",
                        subscriber,
                        decision.otherLines());
            case REDIAL, UNUSED_LEASE, CHANGED_ADDRESS, FURTHER_LEASE, FIRST_LEASE -> null;
        };
    }

    private static Attachment attachmentOf(Command step) {
        if (step instanceof Command.Allocate allocate) {
            return allocate.attachment();
        } else if (step instanceof Command.Offer offer) {
            return offer.attachment();
        }
        return step instanceof BindingCommand.TakeBinding take
                ? take.attachment()
                : ((BindingCommand.KeepBinding) step).attachment();
    }

    /**
     * Records the login in its lease.
     *
     * @param before the identity's row before the allocation command
     */
    private void record(UnitState lease, @Nullable UnitRow before, LoginAttempt attempt, LoginRules rules) {
        SessionLiveness liveness = transaction.guard().liveness(lease.pool());
        LeaseUsage usage = lease.row().usage();
        if (usage.binding() != null
                && before instanceof AllocationRow existing
                && rules.displaces(existing, liveness)) {
            usage = DisplacedSessions.bind(usage, attempt.line(), attempt.bng());
        }
        SessionList sessions = new SessionList(usage, liveness);
        if (sessions.has(session -> session.isPending() && session.attempt() == attempt.attempt())) {
            return; // an earlier step of the same login in a pool group
        }
        Binding binding = attempt.binding();
        AccountingSession renewed = SessionRenewals.renewedBy(attempt, usage, liveness);
        if (renewed != null && !renewed.isPending()) { // no Start will follow, so nothing would claim a waiting login
            sessions.replace(renewed, SessionRenewals.renew(renewed, attempt, transaction.clockMillis()));
            Binding kept = binding.withLine(usage.lines().get(0));
            writer.write(
                    lease, sessions.toUsage(kept.at(lease.row().attachment().gateway())));
            return;
        }
        AccessLine rollbackLine = null;
        if (before instanceof AllocationRow existing) {
            Binding existingBinding = existing.usage().binding();
            if (existingBinding == null) {
                sessions.inherit(existing);
            } else if (attempt.line().isUnknown()
                    && existing.usage().isInUse(sessions::isLive)
                    && rules.keepsBoundLine(existingBinding.line(), sessions)) {
                binding = existingBinding;
            } else {
                rollbackLine = rules.rollbackLine(existingBinding.line(), sessions);
            }
        }
        FormerRow suspect = suspectSelector.taken();
        sessions.inheritDoubt(suspect, suspectSelector.hasTakenOwn());
        // Of several waiting logins, any may be the last to be rolled back, so each carries the address's earlier wait.
        long waitMillis = suspectSelector.takenWaitMillis();
        for (AccountingSession other : usage.sessions()) {
            waitMillis = Math.max(waitMillis, other.timing().rollbackWaitMillis());
        }
        sessions.add(SessionStates.pending(attempt, before, suspect != null, transaction.clockMillis())
                .withTiming(SessionTiming.ofLogin(rollbackLine, waitMillis)));
        LeaseUsage next = sessions.toUsage(binding.at(lease.row().attachment().gateway()));
        // A new lease is verified, even if it inherits its doubt from an unverified one.
        writer.write(lease, suspect == null ? next : lease.pool().lostWrites().afterReport(next, true));
    }

    /** Removes only this attempt. A retransmission that another node accepted has an entry of its own. */
    public Outcome rollBack(RollBackLogin command) {
        PoolState pool = pools.get(command.instance());
        if (pool == null || pool.isSealed()) {
            return Accepted.UNCHANGED;
        }
        boolean changed = false;
        // A pending BNG release is applied to every row that the rollback reads, so it then reads them all.
        List<UnitState> rows = pool.gatewayIds().hasCutoffs()
                ? transaction.subscribers().rowsOf(pool, command.subscriber())
                : transaction
                        .subscribers()
                        .rowsWith(pool, command.subscriber(), new LineKeys().attempt(command.attempt()));
        for (UnitState lease : rows) {
            if (!lease.isAllocated() || bngReleases.applyCutoff(lease)) {
                continue;
            }
            SessionList sessions = transaction.sessions(lease);
            AccountingSession login =
                    sessions.takeOldest(session -> session.isPending() && session.attempt() == command.attempt());
            if (login == null) {
                continue;
            }
            changed = true;
            // The address may have been suspect before this login.
            Suspicion suspicion =
                    transaction.suspects().infer(Suspicion.Cause.NO_START, login.bng(), pool, lease.row());
            suspicion = suspicion == null
                    ? null
                    : suspicion.withheldFor(0, login.timing().rollbackWaitMillis());
            writer.write(
                    lease,
                    sessions.toUsage(LineMoves.afterRollback(lease.row().usage().binding(), login, sessions)));
            if (login.state() == State.PENDING_CREATOR) {
                writer.discardIfUnused(lease);
            } else if (login.state() == State.PENDING
                    && transaction.rules().forgetsRejectedLogins()
                    && lease.row().allocatedAtMillis() == login.seenAtMillis()) {
                writer.withdrawIfUnused(lease, suspicion);
            } else if (login.state() == State.PENDING) {
                writer.endIfUnused(lease, EndReason.RELEASED, suspicion);
            }
        }
        return changed ? Accepted.CHANGED : Accepted.UNCHANGED;
    }
}
