package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.ReclaimRule;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.HistoryNotes;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link Reclaim} of a BNG whose lease may have ended without proof, for example while the BNG was cut off. A
 * {@link ReclaimRule} decides. Lives for one command.
 *
 * <p>The log positions and generations of lost writes mean nothing, so {@code last_renewed} orders the reclaims after a loss. If
 * the order is unclear, both sessions continue.
 */
public record ClaimReclaims(
        BatchTransaction transaction,
        CommandDeduplicator deduplicator,
        RenewHandler renewHandler,
        Reclaim command,
        UnitState target) {
    /**
     * Renews the lease that the holder has.
     *
     * @param mayBeLost lost writes may have changed the lease, so its BNG or generation may be out of date
     */
    Outcome renew(boolean mayBeLost) {
        Command.Allocate inUse = command.inUse();
        Claims claims = transaction.claims().of(target);
        RequestedLease terms = RequestedLease.ofRenewal(
                target.row(), inUse.ttlSeconds(), target.pool().ttlSeconds());
        ReclaimRule rule = announce(judgeRenewal(claims, mayBeLost));
        Rejected refused = null;
        if (rule == ReclaimRule.MOVE_WAS_LOST) {
            renewHandler.grants().begin(target, terms, inUse.attachment(), Claim.macOf(inUse.mac()), renewedMillis());
        } else if (rule == ReclaimRule.RENEWAL) {
            Claims dated = mayBeLost ? claims.changing(this::continuesHere, this::redated) : claims;
            refused = renewHandler.grants().extend(target, dated, terms, inUse.attachment());
        } else {
            refused = Rejections.generationChanged(target.pool(), inUse.holder(), command.generation());
        }
        return refused != null ? refused : Accepted.of(true, target.allocation());
    }

    private ReclaimRule judgeRenewal(Claims claims, boolean mayBeLost) {
        if (mayBeLost && isMoveLost(claims)) {
            return ReclaimRule.MOVE_WAS_LOST;
        }
        // Without a generation, only its own claim tells an earlier session from a standby.
        if (command.generation() == 0 && claims.has(this::isDisplacedHere)) {
            return ReclaimRule.DISPLACED_SESSION;
        }
        if (claims.has(claim -> claim.mayContinue() && claim.mayKnow(command.generation()))) {
            return ReclaimRule.RENEWAL;
        }
        boolean hasLeaseGeneration = target.matchesGeneration(command.generation());
        if (!mayBeLost) {
            return hasLeaseGeneration ? ReclaimRule.RENEWAL : ReclaimRule.UNKNOWN_SESSION;
        }
        // Generations recur after lost writes, so the BNG has to fit.
        boolean fitsBng = claims.has(this::continuesHere)
                || (hasLeaseGeneration && target.row().attachment().mayBeAt(gateway()));
        return fitsBng ? ReclaimRule.RENEWAL : ReclaimRule.UNKNOWN_SESSION;
    }

    /** True if the caller's session seems newer than the one that the restored lease shows. */
    private boolean isMoveLost(Claims claims) {
        // A reclaim in the last second of the loss seems lost itself, but the claim shows that a newer session has
        // followed it.
        if (claims.has(claim -> isDisplacedHere(claim) && claim.grant().generation() == command.generation())) {
            return false;
        }
        if (claims.has(claim -> continuesHere(claim) && claim.isHolders(State.ACTIVE))) {
            return false; // the lease is at this BNG already
        }
        Claim newest = claims.newest(claim -> claim.isHolders(State.ACTIVE) || claim.isHolders(State.DISCONNECTED));
        if (newest != null) {
            return newest.isHolders(State.ACTIVE) && (isAfter(newest, claims) || isOfEarlierListedSession(newest));
        }
        return target.pool().lostWrites().isUnverified(target.row())
                || target.row().attachment().gateway().isEmpty()
                || mayFollowRadiusSessions();
    }

    private boolean continuesHere(Claim claim) {
        return claim.mayContinue() && claim.isAt(gateway());
    }

    private boolean isDisplacedHere(Claim claim) {
        return claim.isAt(gateway()) && claim.isHolders(State.DISPLACED);
    }

    /** True if only its own RADIUS sessions use the lease, and none is known to have logged in since the caller's last renewal. */
    boolean mayFollowRadiusSessions() {
        AllocationRow row = target.row();
        if (row.usage().latestUser() == null || row.usage().foreignUseUntilMillis() != 0) {
            return false;
        }
        ClaimLiveness liveness = transaction.claims().liveness(target.pool());
        if (row.claims()
                .has(claim ->
                        liveness.keepsOthersOut(claim) || (claim.hasToEnd() && claim.mayKnow(command.generation())))) {
            return false;
        }
        return row.usage().sessions().stream().allMatch(session -> session.loginAtMillis() < renewedMillis());
    }

    /** Lost writes may have moved the subscriber away and back. The session in between must not seem newer than the caller's. */
    private Claim redated(Claim claim) {
        return claim.with(claim.grant().notBefore(renewedMillis()));
    }

    /** True if the caller's last renewal followed the grant of this claim, so that the move to the caller was lost. */
    private boolean isAfter(Claim newest, Claims claims) {
        long grantedSeconds = TimeUnit.MILLISECONDS.toSeconds(newest.grant().atMillis());
        // A claim of another generation is not the caller's session, which may be the newest one, taken over by a
        // standby.
        return claims.has(claim -> claim.isAt(gateway())
                        && !claim.isHolders(State.OFFERED)
                        && (claim.mayKnow(command.generation())
                                || !transaction.rules().vouchesAfterLostWrites()))
                ? command.renewedAtSeconds() > grantedSeconds
                : command.renewedAtSeconds() >= grantedSeconds;
    }

    /**
     * A claim that a table has added has no time of its grant. Its generation is one of the lost log if the pool still learns,
     * and has granted the address to nobody since the loss.
     */
    private boolean isOfEarlierListedSession(Claim claim) {
        LostWrites lost = target.pool().lostWrites();
        if (!lost.isLearning() || lost.precedesRepair(claim.grant().atMillis()) || !hasEarlierGeneration(claim)) {
            return false;
        }
        return !transaction
                .claims()
                .ofAny(target)
                .has(each -> !each.isHolders(State.OFFERED)
                        && each.grant().hasLogPosition()
                        && !lost.precedesRepair(each.grant().atMillis()));
    }

    private boolean hasEarlierGeneration(Claim claim) {
        return claim.grant().generation() != 0 && claim.grant().generation() < command.generation();
    }

    /** True if the address is suspect for another session of the holder, which began after the lost writes. */
    boolean hasSessionSinceLoss() {
        FormerRow former = target.former();
        if (former == null || !former.holder().equals(command.inUse().holder())) {
            return false;
        }
        return former.claims()
                .has(claim -> claim.isHolders(State.ACTIVE)
                        && target.pool()
                                .lostWrites()
                                .followsRepair(claim.grant().atMillis())
                        && !claim.mayKnow(command.generation())
                        && !isOfEarlierListedSession(claim));
    }

    /** Decides on an address for which the holder has no lease. */
    Outcome resume(long leaseId) {
        Command.Allocate inUse = command.inUse();
        UnitRow row = target.currentRow();
        Claims claims = row == null
                ? Claims.NONE
                : row.claims().changing(claim -> true, claim -> claim.moved(row.holder(), inUse.holder()));
        Claim claim = claims.newest(this::isOfCallersSession);
        HistoryUpdates.Entry last = lastOwnEntry();
        return switch (announce(judgeResumption(claims, claim, last))) {
            case RESERVED_ADDRESS, RESUMED -> createLease(leaseId, claims, claim, last);
            case CONFLICT -> conflict();
            case UNAVAILABLE -> Objects.requireNonNull(unavailable());
            default -> Rejections.noAllocation(target.pool(), inUse.holder(), inUse.requested());
        };
    }

    /** A standby quotes the generation of another BNG's claim. Without a generation, only the caller's own claim counts. */
    private boolean isOfCallersSession(Claim claim) {
        if (claim.otherHolder() != null || claim.state() == State.OFFERED) {
            return false;
        }
        return command.generation() == 0 ? claim.isAt(gateway()) : claim.mayKnow(command.generation());
    }

    /**
     * Chooses the rule for an address for which the holder has no lease.
     *
     * @param claims the claims on the address, as a row of the caller's subscriber would have them
     * @param own the claim of the caller's session, if the address still has it
     * @param last the subscriber's last history entry for the address
     */
    private ReclaimRule judgeResumption(Claims claims, @Nullable Claim own, HistoryUpdates.@Nullable Entry last) {
        // The history's entry may be that of any other session of the subscriber, except one that this session has
        // displaced.
        Predicate<Claim> isRival = claim ->
                claim.otherHolder() == null && !(claim.isHolders(State.DISPLACED) && hasEarlierGeneration(claim));
        if (own == null && (claims.has(isRival) || !hasEndedWithoutProof(last))) {
            return ReclaimRule.NO_EVIDENCE;
        }
        if (target.isAllocated() && !target.isOnlyOffered()) {
            return ReclaimRule.CONFLICT;
        }
        ClaimLiveness liveness = transaction.claims().liveness(target.pool());
        if (claims.has(claim ->
                claim.otherHolder() != null && claim.state() != State.OFFERED && liveness.keepsOthersOut(claim))) {
            return ReclaimRule.CONFLICT;
        }
        if (own != null && !own.mayContinue()) {
            return ReclaimRule.SESSION_HAS_TO_END;
        }
        return unavailable() == null ? unlessReserved(ReclaimRule.RESUMED) : ReclaimRule.UNAVAILABLE;
    }

    /** Returns this rule for a new lease, or {@link ReclaimRule#RESERVED_ADDRESS} if the lease overrides a reservation. */
    ReclaimRule unlessReserved(ReclaimRule rule) {
        Command.Allocate inUse = command.inUse();
        return target.isReservedForAnother(inUse.holder(), inUse.mac()) ? ReclaimRule.RESERVED_ADDRESS : rule;
    }

    private Outcome createLease(
            long leaseId, Claims claims, @Nullable Claim claim, HistoryUpdates.@Nullable Entry last) {
        Command.Allocate inUse = command.inUse();
        PoolState pool = target.pool();
        long now = transaction.clockMillis();
        if (target.isOnlyOffered()) {
            deduplicator.rememberEnd(target, now);
            transaction.suspects().end(target, EndReason.UNCONFIRMED, null);
        }
        UnitState held = transaction.subscribers().findIncludingHold(pool, inUse.holder());
        if (held != null && held.unit() != target.unit()) {
            transaction.dropRightToReturn(held);
        }
        Suspicion suspicion = target.suspicion();
        if (suspicion != null) {
            transaction.suspects().announce(RuleListener.SuspectEvent.DISPROVED, suspicion, target);
        }
        // The lease continues the history without a gap. A note covers the time of any holder in between.
        long since = last == null ? now : Math.min(now, transaction.history().lastEnd(pool, target.unit()));
        noteUse(last, since);
        RequestedLease terms = RequestedLease.of(inUse.type(), inUse.ttlSeconds(), pool.ttlSeconds());
        AllocationRow lease = terms.applyTo(transaction.newLease(pool, leaseId, inUse.holder()), now)
                .device(inUse.mac())
                .at(inUse.attachment())
                .since(since)
                .build();
        UnitState resumed = transaction.allocate(pool, target.unit(), lease, false);
        Claim.Grant grant = new Claim.Grant(
                claim == null
                        ? Math.min(command.generation(), lease.generation())
                        : claim.grant().firstGeneration(),
                lease.generation(),
                lease.incarnation(),
                lease.seq(),
                claim == null ? renewedMillis() : claim.grant().atMillis(),
                false);
        Claims others = new Claims(claims.all(), lease.generation(), false)
                .without(each -> each.isAt(gateway()) || each.state() == State.OFFERED);
        transaction
                .claims()
                .write(resumed, transaction.claims().handedOver(others).plus(LeaseClaims.claimOf(lease, grant)));
        transaction.claims().noteOverriddenReservation(resumed);
        return Accepted.of(true, resumed.allocation());
    }

    private @Nullable Rejected unavailable() {
        PoolState pool = target.pool();
        FormerRow former = target.former();
        UnitState own = transaction.subscribers().find(pool, command.inUse().holder());
        if (own != null) {
            return Rejections.holdsAnother(own);
        } else if (pool.widePrefixes().covers(target.unit())) {
            return Rejections.inWidePrefix(pool, target.unit());
        } else if (ReleasePolicy.isStrictQuarantine(former)) {
            return Rejections.declined(pool, target.unit());
        }
        return pool.hasCausalLengthLeft() ? null : Rejections.exhausted(pool, 0);
    }

    /** Records that two subscribers use the address. The caller's claim keeps a third one from it while the session ends. */
    Rejected conflict() {
        Command.Allocate inUse = command.inUse();
        UnitRow row = Objects.requireNonNull(target.currentRow());
        long now = transaction.clockMillis();
        Claims claims = target.isAllocated() ? transaction.claims().of(target) : row.claims();
        Predicate<Claim> isCaller =
                claim -> claim.moved(row.holder(), inUse.holder()).isAt(gateway());
        Claim.Grant grant = new Claim.Grant(
                command.generation(), command.generation(), transaction.incarnation(), transaction.seq(), now, false);
        long leaseMillis = RequestedLease.of(
                        inUse.type(), inUse.ttlSeconds(), target.pool().ttlSeconds())
                .ttlMillis();
        Claims next = claims.without(isCaller)
                .plus(new Claim(
                                State.DISPLACED,
                                inUse.attachment(),
                                Claim.macOf(inUse.mac()),
                                null,
                                grant,
                                0,
                                0,
                                Claim.End.NONE)
                        .renewed(leaseMillis, Math.max(1, now))
                        .moved(inUse.holder(), row.holder()));
        if (target.isAllocated()) {
            transaction.claims().write(target, next);
        } else {
            transaction.claims().rejudge(target, next);
        }
        recordConflict();
        return Rejections.conflict(target.pool(), target.unit());
    }

    /** Adds the conflict to the history and to the BNG's row. */
    public void recordConflict() {
        noteUse(lastOwnEntry(), transaction.clockMillis());
        transaction.guard().called(target.pool(), Bng.ofApi(gateway()), 1);
    }

    /** Adds the time in which the session had no lease to the history. */
    private void noteUse(HistoryUpdates.@Nullable Entry last, long untilMillis) {
        Command.Allocate inUse = command.inUse();
        long from = last != null ? last.endedMillis() : command.renewedAtSeconds() == 0 ? untilMillis : renewedMillis();
        for (HistoryNoteRow.Session noted : transaction
                .notes()
                .sessionsSince(target.pool(), target.unit(), from)
                .values()) {
            from = noted.entry().holder().equals(inUse.holder()) ? Math.max(from, noted.toMillis()) : from;
        }
        if (from < untilMillis) {
            HistoryRow entry = new HistoryRow(
                    EndReason.SUPERSEDED,
                    AllocType.SESSION,
                    inUse.holder(),
                    inUse.mac(),
                    inUse.attachment(),
                    untilMillis - from);
            transaction
                    .notes()
                    .add(
                            target.pool(),
                            target.unit(),
                            new HistoryNoteRow(List.of(), new HistoryNoteRow.Session("", entry, untilMillis)));
        }
    }

    /** Returns the holder's last history entry for the address since the caller's renewal, or null. */
    private HistoryUpdates.@Nullable Entry lastOwnEntry() {
        HistoryUpdates.Entry last = null;
        HistoryUpdates.Entry next =
                transaction.history().firstAfter(target.pool(), target.unit(), Math.max(0, renewedMillis() - 1));
        for (int read = 0; next != null && read < HistoryNotes.READ_MAX; read++) {
            HistoryRow entry = HistoryRow.decode(next.value());
            last = entry.holder().equals(command.inUse().holder()) && entry.reason() != EndReason.UNCONFIRMED
                    ? next
                    : last;
            next = transaction.history().firstAfter(target.pool(), target.unit(), next.endedMillis());
        }
        return last;
    }

    /** True if the entry is that of the caller's session, which has not released the address. */
    private boolean hasEndedWithoutProof(HistoryUpdates.@Nullable Entry last) {
        if (last == null || TimeUnit.MILLISECONDS.toSeconds(last.beganMillis()) > command.renewedAtSeconds()) {
            return false;
        }
        EndReason reason = HistoryRow.decode(last.value()).reason();
        return reason == EndReason.EXPIRED || reason == EndReason.GATEWAY_RELEASED;
    }

    ReclaimRule announce(ReclaimRule rule) {
        transaction.claims().announce(rule, target, command.inUse().holder().subscriber(), gateway());
        return rule;
    }

    private String gateway() {
        return command.inUse().attachment().gateway();
    }

    private long renewedMillis() {
        return Math.min(transaction.clockMillis(), TimeUnit.SECONDS.toMillis(command.renewedAtSeconds()));
    }
}
