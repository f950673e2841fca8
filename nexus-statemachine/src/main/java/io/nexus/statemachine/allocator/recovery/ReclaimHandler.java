package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.lease.AllocateHandler;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.session.LostMoveMatcher;
import io.nexus.statemachine.allocator.session.LostMoveMatcher.Match;
import io.nexus.statemachine.allocator.session.ReclaimRule;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RecoveryProgress;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link Reclaim}. A lease is <em>outdated</em> if it is {@linkplain LostWrites unverified} and not newer than the
 * caller's allocation. The first rule that applies decides:
 *
 * <ol>
 *   <li>If the pool cannot have lost the allocation, or its history shows a release, the command is an ordinary renewal.
 *       For a BNG, {@link ClaimReclaims} then decides.
 *   <li>If a BNG's session and the lease's RADIUS session are on {@linkplain LostMoveMatcher different lines}, they are in conflict.
 *   <li>If the holder has the address, its lease is renewed, although it may have an earlier generation.
 *   <li>If another holder has the address, or the holder has another address, that lease must be outdated, and ends.
 *       A BNG may also replace the lease of the subscriber's earlier RADIUS sessions, which the new lease then keeps.
 *   <li>The holder gets the address as of the end of the loss. No hold, drain or limit refuses an address that is in use.
 *       Another client's reservation refuses only a caller that is no BNG.
 * </ol>
 *
 * <p>A command without a renewal time comes from an accounting table, whose row may be stale. Its lease stays unverified, so a
 * report or a BNG's reclaim can still replace it.
 */
public record ReclaimHandler(
        BatchTransaction transaction,
        CommandDeduplicator deduplicator,
        RecoveryProgress recovery,
        AllocateHandler allocateHandler,
        RenewHandler renewHandler) {
    /** The rejections of an allocate that may rest on outdated rows. */
    private static final Set<Reason> DOUBTFUL =
            Set.of(Reason.ADDRESS_TAKEN, Reason.ADDRESS_HELD, Reason.ADDRESS_QUARANTINED, Reason.ADDRESS_DECLINED);

    public Outcome apply(long commandId, Reclaim command, @Nullable PoolState pool) {
        Command.Allocate inUse = command.inUse();
        if (pool == null) {
            return Rejections.unknownPool(inUse.instance());
        }
        Rejected incomplete = recovery.rejectionForPool(pool.instance());
        if (incomplete != null) {
            return incomplete;
        }
        Rejected refusal = allocateHandler.dryRun(inUse, pool) instanceof Rejected rejected ? rejected : null;
        boolean isReserved = refusal != null
                && refusal.reason() == Reason.ADDRESS_RESERVED
                && transaction.rules().leasesReservedAddressesInUse();
        if (refusal != null && !isReserved && !DOUBTFUL.contains(refusal.reason())) {
            return refusal;
        }
        UnitState target = transaction.unit(
                pool,
                pool.plan().unit(Objects.requireNonNull(inUse.requested())).orElseThrow());
        long leaseId = Long.rotateLeft(commandId, Integer.SIZE); // the command id belongs to the receipt
        boolean mayBeLost = deduplicator.find(leaseId) == null && mayBeLost(command, target);
        boolean isOwn = target.isAllocated() && target.row().holder().equals(inUse.holder());
        boolean isFromBng = !(mayBeLost && command.renewedAtSeconds() == 0)
                && transaction.call().heardFrom(pool, inUse.attachment().gateway());
        if (isReserved && !isFromBng) {
            return Rejections.reserved(pool, target.unit());
        }
        ClaimReclaims claims = new ClaimReclaims(transaction, deduplicator, renewHandler, command, target);
        Match radius = mayBeLost && isFromBng ? matchRadiusSession(command, target) : Match.UNKNOWN;
        if (radius == Match.OTHER_LINE) {
            claims.announce(ReclaimRule.OTHER_LINE_AFTER_LOSS);
            return claims.conflict();
        }
        if (isOwn && isFromBng) {
            Outcome renewed = claims.renew(mayBeLost);
            if (renewed instanceof Accepted && pool.lostWrites().isUnverified(target.row())) {
                renewHandler.renewIfPermanent(target);
                return Accepted.of(true, target.allocation());
            }
            return renewed;
        } else if (isOwn) {
            return renew(command, target, mayBeLost);
        }
        if (!mayBeLost) {
            return isFromBng && deduplicator.find(leaseId) == null
                    ? claims.resume(leaseId)
                    : Rejections.noAllocation(pool, inUse.holder(), inUse.requested());
        }
        if (isFromBng && claims.hasSessionSinceLoss()) {
            claims.announce(ReclaimRule.SESSION_HAS_TO_END);
            return Rejections.noAllocation(pool, inUse.holder(), inUse.requested());
        }
        UnitState own = transaction.subscribers().findIncludingHold(pool, inUse.holder());
        boolean joinsRadius = radius == Match.SAME_LINE && isReplaceable(target) && claims.mayFollowRadiusSessions();
        Rejected conflict = conflict(command, target, own, isFromBng, joinsRadius);
        if (conflict != null) {
            if (!isFromBng) {
                return conflict;
            }
            boolean isTaken = target.isAllocated() && !isOutdated(target, command);
            claims.announce(isTaken ? ReclaimRule.CONFLICT : ReclaimRule.UNAVAILABLE);
            return isTaken ? claims.conflict() : conflict;
        }
        if (isFromBng) {
            claims.announce(claims.unlessReserved(ReclaimRule.LOST_LEASE));
        }
        if (own != null && own.unit() != target.unit()) {
            leave(own);
        }
        return create(
                leaseId,
                command,
                target,
                isFromBng,
                joinsRadius ? target.row().usage().withClaims(Claims.NONE) : LeaseUsage.NONE);
    }

    /** Compares the caller's session with the RADIUS session that has been given the address since lost writes, if there is one. */
    private Match matchRadiusSession(Reclaim command, UnitState target) {
        if (!target.isAllocated() || isOutdated(target, command)) {
            return Match.UNKNOWN;
        }
        LostMoveMatcher.Sessions sessions = target.pool().lostWrites().possibleMove(target.row(), command.inUse());
        return transaction.rules().lostMoves().ofReclaimed(sessions);
    }

    /** A reclaim that joins RADIUS sessions replaces their lease, which must not happen to an allocation that billing has made. */
    private boolean isReplaceable(UnitState lease) {
        return lease.row().type() != AllocType.PERMANENT
                && !transaction.claims().of(lease).isProvisioned();
    }

    private boolean mayBeLost(Reclaim command, UnitState target) {
        LostWrites lost = target.pool().lostWrites();
        long renewedAt = TimeUnit.SECONDS.toMillis(command.renewedAtSeconds());
        return lost.isAvoiding()
                && renewedAt <= lost.endedMillis()
                && (renewedAt == 0 || !isReleasedSince(command.inUse(), target, renewedAt));
    }

    /** Only an operator or the session's own BNG ends a BNG's session. Any other release was that of an earlier session. */
    private boolean isReleasedSince(Command.Allocate inUse, UnitState target, long millis) {
        String gateway = inUse.attachment().gateway();
        UnitRow row = target.currentRow();
        Claims own = row == null
                ? Claims.NONE
                : row.claims()
                        .without(claim ->
                                claim.moved(row.holder(), inUse.holder()).otherHolder() != null);
        boolean countsAny = !transaction.call().tracksClaims()
                || gateway.isEmpty()
                || own.has(claim -> claim.end() == Claim.End.RELEASED);
        boolean isUnproven = own.has(claim -> claim.end() == Claim.End.UNPROVEN_RELEASE);
        return transaction
                .history()
                .isReleasedSince(
                        target.pool(),
                        target.unit(),
                        inUse.holder(),
                        countsAny ? millis : millis + 999, // a redial may follow a release within the second
                        entry -> countsAny
                                || (!isUnproven
                                        && entry.reason() != EndReason.GATEWAY_RELEASED
                                        && entry.attachment().mayBeAt(gateway)));
    }

    private boolean isOutdated(UnitState lease, Reclaim command) {
        AllocationRow row = lease.row();
        return lease.pool().lostWrites().isUnverified(row)
                && row.usage().foreignUseUntilMillis() == 0
                && (command.renewedAtSeconds() == 0
                        ? row.type() != AllocType.PERMANENT && UnboundLeases.isOpenToRadius(row)
                        : ImportDate.of(lease.pool()).isDateOf(row)
                                || TimeUnit.MILLISECONDS.toSeconds(lastKnownUseMillis(row))
                                        <= command.renewedAtSeconds());
    }

    /** A release or a recovery can move a lease's attachment without a renewal, so the deadline in the owner's claim is a further bound. */
    private long lastKnownUseMillis(AllocationRow lease) {
        if (!transaction.rules().datesPostponedLeasesByStep()) {
            return lease.renewedAtMillis();
        }
        long usedMillis = transaction.guard().clockSteps().lastKnownUseMillis(lease);
        Claim owner = lease.claims()
                .newest(claim -> claim.isRunningAt(lease.attachment().gateway()));
        return owner == null ? usedMillis : Math.min(usedMillis, owner.expiresAtMillis() - owner.leaseMillis());
    }

    private Outcome renew(Reclaim command, UnitState lease, boolean mayBeLost) {
        Command.Allocate inUse = command.inUse();
        if (mayBeLost && command.renewedAtSeconds() == 0) {
            return Accepted.of(false, lease.allocation());
        }
        if (mayBeLost && isOutdated(lease, command)) {
            renewHandler.extend(lease, requestedLease(inUse, lease.pool()), Stage.ACTIVE, inUse.attachment());
            renewHandler.renewIfPermanent(lease);
            return Accepted.of(true, lease.allocation());
        }
        // The caller may have missed the response that told it the new generation.
        boolean isReclaimed =
                mayBeLost && lease.row().attachment().mayBeAt(inUse.attachment().gateway());
        if (!isReclaimed && !lease.matchesGeneration(command.generation())) {
            return Rejections.generationChanged(lease.pool(), inUse.holder(), command.generation());
        }
        RequestedLease renewal = RequestedLease.ofRenewal(
                lease.row(), inUse.ttlSeconds(), lease.pool().ttlSeconds());
        return Accepted.of(renewHandler.extend(lease, renewal, Stage.ACTIVE, Attachment.NONE), lease.allocation());
    }

    private @Nullable Rejected conflict(
            Reclaim command, UnitState target, @Nullable UnitState own, boolean isFromBng, boolean joinsRadius) {
        PoolState pool = target.pool();
        FormerRow former = target.former();
        Command.Allocate inUse = command.inUse();
        boolean overridesReservation = isFromBng && transaction.rules().leasesReservedAddressesInUse();
        if (!overridesReservation && target.isReservedForAnother(inUse.holder(), inUse.mac())) {
            return Rejections.reserved(pool, target.unit());
        } else if (target.isAllocated() && !isOutdated(target, command) && !joinsRadius) {
            return Rejections.taken(pool, target.unit());
        } else if (own != null && own.isAllocated() && !isOutdated(own, command)) {
            return Rejections.holdsAnother(own);
        } else if (!target.isAllocated() && pool.widePrefixes().covers(target.unit())) {
            return Rejections.inWidePrefix(pool, target.unit());
        } else if (former != null
                && ReleasePolicy.isStrictQuarantine(former)
                && former.endedAtMillis() > pool.lostWrites().endedMillis()
                && transaction.guard().freeAtMillis(former) > transaction.clockMillis()) {
            return Rejections.declined(pool, target.unit());
        }
        return pool.hasCausalLengthLeft() ? null : Rejections.exhausted(pool, 0);
    }

    /** Takes the holder's other address from it. Lost writes may have given a leased one away, so that becomes suspect. */
    private void leave(UnitState own) {
        if (own.isAllocated()) {
            Bng bng = Bng.named(own.row().attachment().gateway());
            Suspicion suspicion = transaction.suspects().infer(Suspicion.Cause.LOST_WRITES, bng, own.pool(), own.row());
            deduplicator.rememberEnd(own, transaction.clockMillis());
            transaction
                    .suspects()
                    .end(own, EndReason.SUPERSEDED, suspicion == null ? null : suspicion.withoutStrictHold());
        }
        if (own.suspicion() == null) {
            transaction.dropRightToReturn(own);
        }
    }

    private Outcome create(long leaseId, Reclaim command, UnitState target, boolean isFromBng, LeaseUsage usage) {
        PoolState pool = target.pool();
        long since =
                Math.max(ImportDate.of(pool).millis(), transaction.history().lastEnd(pool, target.unit()));
        AllocationRow superseded = target.isAllocated() ? target.row() : null;
        if (target.isAllocated()) {
            since = Math.max(since, target.row().attachedAtMillis());
            deduplicator.rememberEnd(target, transaction.clockMillis());
            transaction.end(target, null, EndReason.SUPERSEDED, since);
        }
        Command.Allocate inUse = command.inUse();
        RequestedLease lease = requestedLease(inUse, pool);
        long now = Math.max(since, transaction.clockMillis());
        AllocationRow row = lease.applyTo(transaction.newLease(pool, leaseId, inUse.holder()), now)
                .device(inUse.mac())
                .at(inUse.attachment())
                .since(since)
                .renewedAt(command.renewedAtSeconds() == 0 ? since : now)
                .usage(usage)
                .build();
        if (isFromBng) {
            row = LeaseClaims.claimed(row, TimeUnit.SECONDS.toMillis(command.renewedAtSeconds()));
            row = transaction.claims().synchronize(row);
            // Unless the pool makes every allocation permanent, this one is probably billing's.
            row = row.withClaims(
                    row.claims().provisioned(lease.type() == AllocType.PERMANENT && pool.ttlSeconds() > 0));
        }
        UnitState created = transaction.allocate(pool, target.unit(), row, false);
        if (isFromBng && superseded != null) {
            transaction.claims().inheritSuperseded(created, superseded);
        }
        transaction.claims().noteOverriddenReservation(created);
        return Accepted.of(true, created.allocation());
    }

    private static RequestedLease requestedLease(Command.Allocate inUse, PoolState pool) {
        return RequestedLease.of(inUse.type(), inUse.ttlSeconds(), pool.ttlSeconds());
    }
}
