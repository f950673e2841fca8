package io.nexus.statemachine.allocator.recovery;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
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
 * Applies the {@link Reclaim} of a BNG whose lease has ended without proof, for example while the BNG was cut off. The first
 * rule that applies decides. Lives for one command.
 *
 * <ol>
 *   <li>If neither a {@link Claim} nor the history shows the session, the reclaim is refused.
 *   <li>If another subscriber has the address, that is an address conflict.
 *   <li>If the holder has a newer session, or an operator has released or disconnected it, the reclaim is refused.
 *   <li>The session gets its lease back.
 * </ol>
 */
@Internal
public record ClaimReclaims(
        BatchTransaction transaction,
        CommandDeduplicator deduplicator,
        RenewHandler renewHandler,
        Reclaim command,
        UnitState target) {
    /** Renews the lease that the holder has. After lost writes, its BNG or generation may be out of date. */
    Outcome renew(boolean mayBeLost) {
        Command.Allocate inUse = command.inUse();
        Claims claims = transaction.claims().of(target);
        String gateway = inUse.attachment().gateway();
        RequestedLease terms = RequestedLease.ofRenewal(
                target.row(), inUse.ttlSeconds(), target.pool().ttlSeconds());
        Claim newest = claims.newest(claim -> claim.isHolders(State.ACTIVE) || claim.isHolders(State.DISCONNECTED));
        Predicate<Claim> isRestoredHere = claim -> mayBeLost && claim.mayContinue() && claim.isAt(gateway);
        boolean isKnown =
                claims.has(isRestoredHere.or(claim -> claim.mayContinue() && claim.mayKnow(command.generation())));
        // Without a generation, only its own claim tells an earlier session from a standby.
        boolean isEarlier = command.generation() == 0
                && claims.has(claim -> claim.isAt(gateway) && claim.isHolders(State.DISPLACED));
        // A reclaim in the last second of the loss seems lost itself, but the claim shows that a newer session has
        // followed it.
        boolean isDisplaced = claims.has(claim -> claim.isAt(gateway)
                && claim.isHolders(State.DISPLACED)
                && claim.grant().generation() == command.generation());
        if (mayBeLost
                && !isDisplaced
                && !claims.has(isRestoredHere.and(claim -> claim.isHolders(State.ACTIVE)))
                && (newest == null
                        ? target.pool().lostWrites().isUnverified(target.row())
                                || target.row().attachment().gateway().isEmpty()
                                || mayFollowRadiusSessions()
                        : newest.isHolders(State.ACTIVE)
                                && (isAfter(newest, claims) || isOfEarlierListedSession(newest)))) {
            renewHandler.grants().begin(target, terms, inUse.attachment(), Claim.macOf(inUse.mac()), renewedMillis());
            return Accepted.of(true, target.allocation());
        }
        Rejected refused = isEarlier
                        || !(isKnown
                                || (target.matchesGeneration(command.generation())
                                        && (!mayBeLost
                                                || target.row().attachment().mayBeAt(gateway))))
                ? Rejections.generationChanged(target.pool(), inUse.holder(), command.generation())
                : renewHandler
                        .grants()
                        .extend(target, claims.changing(isRestoredHere, this::redated), terms, inUse.attachment());
        return refused != null ? refused : Accepted.of(true, target.allocation());
    }

    /** True if only its own RADIUS sessions use the lease, and none is known to have logged in since the caller's last renewal. */
    boolean mayFollowRadiusSessions() {
        AllocationRow row = target.row();
        return row.usage().latestUser() != null
                && row.usage().foreignUseUntilMillis() == 0
                && !row.claims().has(transaction.claims().liveness(target.pool())::keepsOthersOut)
                && !row.claims().has(claim -> claim.hasToEnd() && claim.mayKnow(command.generation()))
                && row.usage().sessions().stream().allMatch(session -> session.loginAtMillis() < renewedMillis());
    }

    /** Lost writes may have moved the subscriber away and back. The session in between must not seem newer than the caller's. */
    private Claim redated(Claim claim) {
        return claim.with(claim.grant().notBefore(renewedMillis()));
    }

    /** True if the caller's last renewal followed the grant of this claim, so that the move to the caller was lost. */
    private boolean isAfter(Claim newest, Claims claims) {
        long grantedSeconds = TimeUnit.MILLISECONDS.toSeconds(newest.grant().atMillis());
        return claims.has(
                        claim -> claim.isAt(command.inUse().attachment().gateway()) && !claim.isHolders(State.OFFERED))
                ? command.renewedAtSeconds() > grantedSeconds
                : command.renewedAtSeconds() >= grantedSeconds;
    }

    /**
     * A claim that a table has added has no time of its grant. Its generation is one of the lost log if the pool still learns,
     * and has granted the address to nobody since the loss.
     */
    private boolean isOfEarlierListedSession(Claim claim) {
        LostWrites lost = target.pool().lostWrites();
        return lost.isLearning()
                && claim.grant().atMillis() >= lost.endedMillis()
                && hasEarlierGeneration(claim)
                && !transaction
                        .claims()
                        .ofAny(target)
                        .has(each -> !each.isHolders(State.OFFERED)
                                && each.grant().seq() != 0
                                && each.grant().atMillis() >= lost.endedMillis());
    }

    private boolean hasEarlierGeneration(Claim claim) {
        return claim.grant().generation() != 0 && claim.grant().generation() < command.generation();
    }

    /** True if the address is suspect for another session of the holder, which began after the lost writes. */
    boolean hasSessionSinceLoss() {
        FormerRow former = target.former();
        return former != null
                && former.holder().equals(command.inUse().holder())
                && former.claims()
                        .has(claim -> claim.isHolders(State.ACTIVE)
                                && !claim.mayKnow(command.generation())
                                && !isOfEarlierListedSession(claim)
                                && claim.grant().atMillis()
                                        > target.pool().lostWrites().endedMillis());
    }

    /** Decides on an address for which the holder has no lease. */
    Outcome resume(long leaseId) {
        Command.Allocate inUse = command.inUse();
        PoolState pool = target.pool();
        UnitRow row = target.currentRow();
        Claims claims = row == null
                ? Claims.NONE
                : row.claims().changing(claim -> true, claim -> claim.moved(row.holder(), inUse.holder()));
        Claim claim = claims.newest(each -> each.otherHolder() == null
                && !each.isHolders(State.OFFERED)
                && each.mayKnow(command.generation())
                && (command.generation() != 0 || each.isAt(inUse.attachment().gateway())));
        HistoryUpdates.Entry last = lastOwnEntry();
        if (claim == null
                && (claims.has(each -> each.otherHolder() == null
                                && !(each.isHolders(State.DISPLACED) && hasEarlierGeneration(each)))
                        || !hasEndedWithoutProof(last))) {
            return Rejections.noAllocation(pool, inUse.holder(), inUse.requested());
        }
        ClaimLiveness liveness = transaction.claims().liveness(pool);
        boolean isOnlyOffered = target.isAllocated()
                && target.row().stage().isOffer()
                && target.row().usage().sessions().isEmpty();
        if ((target.isAllocated() && !isOnlyOffered)
                || claims.has(each ->
                        each.otherHolder() != null && each.state() != State.OFFERED && liveness.keepsOthersOut(each))) {
            return conflict();
        }
        Rejected refused = claim != null && !claim.mayContinue()
                ? Rejections.noAllocation(pool, inUse.holder(), inUse.requested())
                : unavailable();
        if (refused != null) {
            return refused;
        }
        long now = transaction.clockMillis();
        if (isOnlyOffered) { // nobody uses an offer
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
        transaction
                .claims()
                .write(
                        resumed,
                        new Claims(claims.all(), lease.generation(), false)
                                .without(each ->
                                        each.isAt(inUse.attachment().gateway()) || each.state() == State.OFFERED)
                                .changing(
                                        Claim::mayContinue,
                                        each -> transaction.claims().demoted(each, State.HANDED_OVER))
                                .plus(LeaseClaims.claimOf(lease, grant)));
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
        String gateway = inUse.attachment().gateway();
        long now = transaction.clockMillis();
        Claims claims = target.isAllocated() ? transaction.claims().of(target) : row.claims();
        Predicate<Claim> isCaller =
                claim -> claim.moved(row.holder(), inUse.holder()).isAt(gateway);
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
        transaction
                .guard()
                .called(target.pool(), Bng.ofApi(command.inUse().attachment().gateway()), 1);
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

    private long renewedMillis() {
        return Math.min(transaction.clockMillis(), TimeUnit.SECONDS.toMillis(command.renewedAtSeconds()));
    }
}
