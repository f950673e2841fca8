package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SessionCommand.Login;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies RADIUS logins and their rollback. Each line of a user name holds its lease under an identity of its own. The
 * proposer picks the identity from a replica that may lag, so this class checks the choice before anything changes.
 * Lives for one batch.
 */
final class LoginHandler {
    /** The lines of one user name in one pool at feature level 1, where every login reads them all. */
    static final int LINES_MAX = 4_096;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final Map<Integer, PoolState> pools;
    private final BatchTransaction transaction;
    private final BngReleaseHandler bngReleases;
    private final LeaseUsageWriter writer;

    LoginHandler(
            Map<Integer, PoolState> pools,
            BatchTransaction transaction,
            BngReleaseHandler bngReleases,
            LeaseUsageWriter writer) {
        this.pools = pools;
        this.transaction = transaction;
        this.bngReleases = bngReleases;
        this.writer = writer;
    }

    /**
     * Applies a login.
     *
     * @param engine applies the wrapped allocation command
     */
    Outcome login(Login command, Function<Command, Outcome> engine) {
        List<CommandScope> scopes = CommandScope.allOf(command.step());
        Identity holder = Invariant.present(scopes.get(0).holder(), "a login has no identity");
        List<PoolState> targets = openPools(scopes);
        List<UnitState> rows = rowsOf(targets, holder, command);
        Rejected mismatch = check(command, holder, scopes.get(0).prefix(), rows, targets);
        if (mismatch != null) {
            return mismatch;
        }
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
        record(lease, before, command.attempt());
        return Accepted.of(accepted.changed(), lease.allocation());
    }

    private List<PoolState> openPools(List<CommandScope> scopes) {
        return scopes.stream()
                .map(CommandScope::instance)
                .distinct()
                .map(pools::get)
                .filter(pool -> pool != null && !pool.isSealed())
                .toList();
    }

    private List<UnitState> rowsOf(List<PoolState> targets, Identity holder, Login command) {
        LoginAttempt login = command.attempt();
        List<UnitState> rows = new ArrayList<>();
        for (PoolState pool : targets) {
            if (!isKeyed(command)) {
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

    /** True if the login sees only the related rows of a crowded name. The one-line policy has to see them all. */
    private static boolean isKeyed(Login command) {
        return command.attempt().featureLevel() >= FeatureLevel.LEVEL_2
                && !command.attempt().rejectsSecondLine();
    }

    /** The identity's lease, else its right to return, else null. */
    private static @Nullable UnitRow rowOf(Identity holder, List<UnitState> rows) {
        UnitRow found = null;
        for (UnitState unitState : rows) {
            UnitRow row = unitState.currentRow();
            if (row != null && row.holder().equals(holder) && !(found instanceof AllocationRow)) {
                found = row;
            }
        }
        return found;
    }

    /** Null if the login may use this identity. */
    private @Nullable Rejected check(
            Login command, Identity holder, @Nullable Prefix requested, List<UnitState> rows, List<PoolState> targets) {
        Attachment attachment = attachmentOf(command.step());
        boolean isOwnUnusable = false;
        boolean isOwnSameLine = false;
        boolean holdsLease = false;
        boolean lineHasOtherIdentity = false;
        boolean ownListsSession = false;
        boolean otherListsSession = false;
        int otherLines = 0;
        List<UnitState> leases =
                rows.stream().filter(ReportHandler::isLineLease).toList();
        boolean isNameShared = leases.size() > 1
                || (isKeyed(command)
                        && !leases.isEmpty()
                        && targets.stream()
                                .anyMatch(pool -> transaction.subscribers().isCrowded(pool, holder.subscriber())));
        for (UnitState unitState : leases) {
            LineMatcher matcher = new LineMatcher(
                    command.attempt(),
                    attachment,
                    isNameShared,
                    transaction.guard().liveness(unitState.pool()));
            LineOccupancy occupancy = matcher.occupancy(unitState.row(), requested != null || isFixed(unitState));
            boolean isWanted = requested == null
                    ? !isDisputed(unitState)
                    : requested.equals(unitState.pool().plan().prefix(unitState.unit()));
            otherLines += matcher.isOtherLineOnline(unitState.row()) ? 1 : 0;
            boolean listsSession =
                    occupancy == LineOccupancy.SAME_LINE && isWanted && listsSession(unitState, command.attempt());
            if (unitState.row().holder().equals(holder)) {
                holdsLease = true;
                ownListsSession |= listsSession;
                isOwnUnusable |= occupancy == LineOccupancy.OTHER_LINE || !isWanted;
                isOwnSameLine |= occupancy == LineOccupancy.SAME_LINE;
            } else {
                otherListsSession |= listsSession;
                lineHasOtherIdentity |= occupancy == LineOccupancy.SAME_LINE
                        && isWanted
                        && (requested != null
                                || !(matcher.isAnonymous()
                                        || matcher.needsUnsharedName(unitState.row(), isFixed(unitState))));
            }
        }
        // A lagging node may pick a lease that an earlier doubt has left, although the session has a newer one.
        isOwnUnusable |= isOwnSameLine && otherListsSession && !ownListsSession;
        if (isOwnSameLine && !isOwnUnusable) {
            return null;
        }
        if (otherLines > 0 && !lineHasOtherIdentity && command.attempt().rejectsSecondLine()) {
            return Rejected.because(
                    Reason.SUBSCRIBER_LIMIT,
                    "Subscriber %s is online on another line, and the policy allows one line for each user name.",
                    holder.subscriber());
        }
        if (isOwnUnusable || (lineHasOtherIdentity && !holdsLease)) {
            return Rejected.because(
                    Reason.VERSION_MISMATCH,
                    "This line of subscriber %s needs another identity. Try again.",
                    holder.subscriber());
        }
        return holdsLease || otherLines < LINES_MAX
                ? null
                : Rejected.because(
                        Reason.SUBSCRIBER_LIMIT,
                        "Subscriber %s is online on %d lines in one pool, which is the limit. Identify subscribers"
                                + " by their line with ?subscriber_id=.",
                        holder.subscriber(),
                        otherLines);
    }

    /** From feature level 2 on, true if the login authenticates a session of this lease again. */
    private static boolean listsSession(UnitState lease, LoginAttempt login) {
        return login.featureLevel() >= FeatureLevel.LEVEL_2
                && !login.sessionId().isEmpty()
                && lease.row().usage().sessions().stream()
                        .anyMatch(session -> session.isUser()
                                && session.loginAtMillis() != 0
                                && session.id().equals(login.sessionId())
                                && session.isAt(login.bng()));
    }

    /** Another line reports the address, so a login that can take any address must not take this one. */
    private boolean isDisputed(UnitState lease) {
        return lease.row().type() != AllocType.PERMANENT
                && !transaction
                        .guard()
                        .liveness(lease.pool())
                        .foreignSessions(lease.row())
                        .isEmpty();
    }

    /** True for a permanent or reserved address, which another address cannot replace. */
    private static boolean isFixed(UnitState lease) {
        return lease.row().type() == AllocType.PERMANENT
                || lease.pool().reservations().claimantOf(lease.unit()) != null;
    }

    private static Attachment attachmentOf(Command step) {
        if (step instanceof Command.Allocate allocate) {
            return allocate.attachment();
        } else if (step instanceof Command.Offer offer) {
            return offer.attachment();
        }
        return step instanceof SeatCommand.TakeSeat take
                ? take.attachment()
                : ((SeatCommand.KeepSeat) step).attachment();
    }

    /**
     * Records the login in its lease.
     *
     * @param before the identity's row before the allocation command
     */
    private void record(UnitState lease, @Nullable UnitRow before, LoginAttempt attempt) {
        long now = transaction.clockMillis();
        SessionList sessions = new SessionList(lease, usageForLogin(lease, before, attempt), transaction);
        if (sessions.has(session -> session.isPending() && session.attempt() == attempt.attempt())) {
            return; // an earlier step of the same login in a pool group
        }
        State state = before == null ? State.PENDING_CREATOR : State.PENDING;
        Binding binding = attempt.binding();
        if (before instanceof AllocationRow existing) {
            Binding existingBinding = existing.usage().binding();
            if (existingBinding == null) {
                sessions.inherit(existing);
                state = State.PENDING_ADOPTER;
            } else if (attempt.line().isUnknown()
                    && !mayBeOnPortZero(attempt, existingBinding.line())
                    && existing.usage().isInUse(sessions::isLive)
                    && continuesSession(attempt, sessions)) {
                binding = existingBinding;
            }
        }
        sessions.add(new AccountingSession(
                state,
                attempt.bng(),
                attempt.sessionId(),
                "",
                attempt.login(),
                attempt.attempt(),
                0,
                now,
                now + attempt.leaseSeconds() * MILLIS_PER_SECOND));
        writer.write(lease, sessions.toUsage(binding.at(lease.row().attachment().gateway())));
    }

    /** Displaces the logins from which this one takes the lease over. In doubt, the user name counts as shared. */
    private LeaseUsage usageForLogin(UnitState lease, @Nullable UnitRow before, LoginAttempt attempt) {
        LeaseUsage usage = lease.row().usage();
        boolean takesOver = usage.binding() != null
                && before instanceof AllocationRow existing
                && new LineMatcher(
                                attempt,
                                lease.row().attachment(),
                                true,
                                transaction.guard().liveness(lease.pool()))
                        .takesOver(existing);
        return takesOver ? DisplacedSessions.bind(usage, attempt.line(), attempt.bng()) : usage;
    }

    /**
     * At a gateway that sends only NAS-Port, a login on port 0 has no line, and may reuse the id of a session on another port.
     * From feature level 3 on, the lease forgets that port, whose next user would otherwise count as a likely redial.
     */
    private static boolean mayBeOnPortZero(LoginAttempt attempt, AccessLine bound) {
        return attempt.featureLevel() >= FeatureLevel.LEVEL_3
                && bound.equals(new AccessLine(0, 0, 0, 0, 0, bound.nasPort()));
    }

    /** From feature level 2 on, a login without a line may also take over another line's login that never started. */
    private static boolean continuesSession(LoginAttempt attempt, SessionList sessions) {
        return attempt.featureLevel() < FeatureLevel.LEVEL_2
                || (!attempt.sessionId().isEmpty()
                        && sessions.has(session -> session.isUser()
                                && !session.isDisplaced()
                                && session.id().equals(attempt.sessionId())
                                && session.isAt(attempt.bng())));
    }

    /** Removes only this attempt. A retransmission that another node accepted has an entry of its own. */
    Outcome rollBack(RollBackLogin command) {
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
            SessionList sessions = new SessionList(lease, transaction);
            AccountingSession login =
                    sessions.takeOldest(session -> session.isPending() && session.attempt() == command.attempt());
            if (login == null) {
                continue;
            }
            changed = true;
            writer.write(lease, sessions.toUsage(lease.row().usage().binding()));
            if (login.state() == State.PENDING_CREATOR) {
                writer.discardIfUnused(lease);
            } else if (login.state() == State.PENDING) {
                writer.endIfUnused(lease, EndReason.RELEASED);
            }
        }
        return changed ? Accepted.CHANGED : Accepted.UNCHANGED;
    }
}
