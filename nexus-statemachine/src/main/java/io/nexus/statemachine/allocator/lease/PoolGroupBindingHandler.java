package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.select.SuspectSelector;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.BindingTable;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.BindingCommand.ClaimBinding;
import io.nexus.statemachine.command.BindingCommand.ForgetClaim;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.Holding;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.BindingCommand.WithdrawOffer;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link BindingCommand}s, which ensure that a subscriber has at most one binding in a pool group whose pools lie
 * in several segments. The binding is the subscriber's allocation in a pool of the group's home segment or, failing
 * that, a claim that the home segment stores for an allocation in another segment.
 *
 * <p>Four rules make this safe:
 *
 * <ul>
 *   <li>The home segment's log orders TakeBinding and ClaimBinding, so the later of two concurrent commands sees the earlier.
 *   <li>An allocation in another segment is only an offer until it is claimed, and expires if it never is.
 *   <li>A caller replaces a claim only after the pool's own log has shown that the claimed allocation ended. That is
 *       final, because a generation is never reused.
 *   <li>Only the claimed lease is ever confirmed. A move between BNGs changes its generation, and the binding keeps the old one.
 * </ul>
 *
 * <p>An instance lives for one batch.
 */
public final class PoolGroupBindingHandler {
    /** The lifetime of an offer to a returning subscriber. The offer must be claimed and confirmed within this time. */
    private static final long RETURN_OFFER_SECONDS = 30;

    private final Map<Integer, PoolState> pools;
    private final BindingTable bindings;
    private final BatchTransaction transaction;
    private final SuspectSelector suspects;
    private final CommandDeduplicator deduplicator;
    private final AllocateHandler allocateHandler;
    private final RenewHandler renewHandler;
    private final ReleaseHandler releaseHandler;

    public PoolGroupBindingHandler(
            Map<Integer, PoolState> pools,
            BindingTable bindings,
            BatchTransaction transaction,
            SuspectSelector suspects,
            CommandDeduplicator deduplicator,
            AllocateHandler allocateHandler,
            RenewHandler renewHandler,
            ReleaseHandler releaseHandler) {
        this.pools = pools;
        this.bindings = bindings;
        this.transaction = transaction;
        this.suspects = suspects;
        this.deduplicator = deduplicator;
        this.allocateHandler = allocateHandler;
        this.renewHandler = renewHandler;
        this.releaseHandler = releaseHandler;
    }

    public Outcome apply(long commandId, BindingCommand command) {
        if (command instanceof TakeBinding take) {
            Rejected outdated = checkRevision(take.group());
            return outdated == null ? take(commandId, take) : outdated;
        } else if (command instanceof ClaimBinding claim) {
            Rejected outdated = checkRevision(claim.group());
            return outdated == null ? claim(commandId, claim) : outdated;
        } else if (command instanceof KeepBinding keep) {
            return keep(commandId, keep, pools.get(keep.instance()));
        } else if (command instanceof WithdrawOffer withdrawal) {
            return releaseHandler.withdraw(withdrawal, pools.get(withdrawal.instance()));
        }
        return forget((ForgetClaim) command);
    }

    /**
     * Rejects a command with an old revision of the group, because it could miss an allocation in a newly added pool.
     */
    private @Nullable Rejected checkRevision(GroupView group) {
        int storedRevision = bindings.revision(group.group());
        if (storedRevision > group.revision()) {
            return Rejected.because(
                    Reason.POOL_CHANGED, "The pool group changed while the request was in flight. Try again.");
        }
        if (storedRevision < group.revision()) {
            bindings.revision(group.group(), group.revision());
        }
        return null;
    }

    /* --------------- in the home segment --------------- */

    private Outcome take(long commandId, TakeBinding take) {
        List<PoolState> localPools = localPools(take.group());
        PoolState pool = poolWithAllocation(localPools, take.holder());
        if (pool != null) {
            return isElsewhere(pool, take) ? rejectAsHeld(pool, take.holder()) : allocate(commandId, take, pool);
        }
        pool = poolOfFirstAttempt(localPools, commandId);
        if (pool != null) {
            return allocate(commandId, take, pool);
        }
        Allocation claimed = bindings.claimed(take.group().group(), take.holder());
        if (claimed != null) {
            return Accepted.of(false, claimed);
        }
        pool = take.requested() == null && !targetsReservation(take) ? poolToReturnTo(localPools, take.holder()) : null;
        pool = pool == null ? pools.get(take.target()) : pool;
        if (take.target() == 0 && pool == null) {
            return Rejected.because(
                    Reason.NO_SUCH_ALLOCATION,
                    "Subscriber %s has no allocation in the pool group's home segment.",
                    take.holder().subscriber());
        }
        return pool == null ? Rejections.unknownPool(take.target()) : allocate(commandId, take, pool);
    }

    /**
     * A reservation in the target pool precedes a hold in another pool. A node names a target in
     * another segment only if it has seen a reservation there.
     */
    private boolean targetsReservation(TakeBinding take) {
        if (take.target() == 0 || !transaction.rules().prefersReservation()) {
            return false;
        }
        PoolState target = pools.get(take.target());
        if (target == null) {
            return !take.group().locals().contains(take.target());
        }
        long reserved = target.reservedFor(take.holder(), take.mac(), transaction.rules());
        if (reserved == UnitBitmap.NONE
                || target.plan().isWithheld(reserved)
                || target.lostWrites().isLearning()) {
            return false;
        }
        UnitRow row = transaction.unit(target, reserved).currentRow();
        return row == null
                || (row instanceof FormerRow former
                        && former.isReadyFor(take.holder().subscriber()));
    }

    private List<PoolState> localPools(GroupView group) {
        List<PoolState> localPools = new ArrayList<>(group.locals().size());
        for (int instance : group.locals()) {
            PoolState pool = pools.get(instance);
            if (pool != null && !pool.isSealed()) {
                localPools.add(pool);
            }
        }
        return localPools;
    }

    private @Nullable PoolState poolWithAllocation(List<PoolState> localPools, Identity holder) {
        for (PoolState pool : localPools) {
            if (transaction.subscribers().find(pool, holder) != null) {
                return pool;
            }
        }
        return null;
    }

    /** Returns the first pool with a unit that the subscriber may return to, or null. */
    private @Nullable PoolState poolToReturnTo(List<PoolState> localPools, Identity holder) {
        for (PoolState pool : localPools) {
            if (hasOwnSuspect(pool, holder)) {
                return pool;
            }
        }
        for (PoolState pool : localPools) {
            UnitState last = transaction.subscribers().findIncludingHold(pool, holder);
            if (last != null && isReturnable(pool, last)) {
                return pool;
            }
        }
        return null;
    }

    /** True if the pool would give an API request the holder's suspect address back. */
    private boolean hasOwnSuspect(PoolState pool, Identity holder) {
        return transaction.call().tracksClaims()
                && !pool.terms().draining()
                && suspects.own(pool, holder) != UnitBitmap.NONE;
    }

    private boolean isReturnable(PoolState pool, UnitState last) {
        FormerRow hold = last.former();
        return !pool.terms().draining()
                && !pool.plan().isOffLimits(last.unit())
                && (hold == null
                        || !transaction.waits().keepsOut(last, hold.holder().subscriber()));
    }

    /** Returns the pool that served an earlier attempt of this command and whose allocation has ended, or null. */
    private @Nullable PoolState poolOfFirstAttempt(List<PoolState> localPools, long commandId) {
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded instanceof RecentRow.Repeated repeated) {
            recorded = deduplicator.find(repeated.firstCommandId());
        }
        RecentRow.Ended ended = endedOf(recorded);
        for (PoolState pool : localPools) {
            if (ended != null && ended.instance() == pool.instance()) {
                return pool;
            }
        }
        return null;
    }

    private static boolean isElsewhere(PoolState pool, TakeBinding take) {
        return take.requested() != null && pool.plan().unit(take.requested()).isEmpty();
    }

    private Outcome rejectAsHeld(PoolState pool, Identity holder) {
        return Rejections.holdsAnother(Invariant.present(
                transaction.subscribers().find(pool, holder), "the allocation of %s is missing", holder));
    }

    private Outcome allocate(long commandId, TakeBinding take, PoolState pool) {
        return take.isOffer()
                ? allocateHandler.offer(
                        commandId,
                        new Command.Offer(
                                pool.instance(),
                                take.holder(),
                                take.mac(),
                                take.requested(),
                                take.ttlSeconds(),
                                take.attachment()),
                        pool)
                : allocateHandler.allocate(
                        commandId,
                        new Command.Allocate(
                                pool.instance(),
                                take.holder(),
                                take.mac(),
                                take.requested(),
                                take.type(),
                                take.ttlSeconds(),
                                take.attachment()),
                        pool);
    }

    private Outcome claim(long commandId, ClaimBinding claim) {
        if (!claim.remembers()) {
            return claim(claim);
        }
        RecentRow.Entry recorded = deduplicator.find(commandId);
        Allocation current = claim(claim) instanceof Accepted accepted
                        && !accepted.allocations().isEmpty()
                ? accepted.allocations().get(0)
                : null;
        if (!(recorded instanceof RecentRow.Repeated earlier)) {
            if (current != null) {
                deduplicator.remember(new RecentRow.Repeated(commandId, current.commandId()));
            }
            return current == null ? Accepted.UNCHANGED : Accepted.of(false, current);
        }
        Allocation original = current != null && current.commandId() == earlier.firstCommandId()
                ? current
                : ended(claim.group(), earlier);
        return original == null
                ? Rejected.because(Reason.NO_SUCH_ALLOCATION, "The allocation that this request referred to has ended.")
                : Accepted.of(false, original);
    }

    /** Returns the ended allocation that an earlier attempt received, or null if this segment does not record it. */
    private @Nullable Allocation ended(GroupView group, RecentRow.Repeated earlier) {
        RecentRow.Ended ended = endedOf(deduplicator.find(earlier.firstCommandId()));
        PoolState pool = ended == null ? null : pools.get(ended.instance());
        boolean isLocal = ended != null && group.locals().contains(ended.instance());
        return pool == null || !isLocal || ended == null ? null : ended.row().toAllocation(pool.entry(), ended.unit());
    }

    private static RecentRow.@Nullable Ended endedOf(RecentRow.@Nullable Entry recorded) {
        if (recorded instanceof RecentRow.Released released) {
            return released.ended();
        }
        return recorded instanceof RecentRow.Expired expired ? expired.ended() : null;
    }

    private Outcome claim(ClaimBinding claim) {
        PoolState pool = poolWithAllocation(localPools(claim.group()), claim.holder());
        UnitState unitState = pool == null ? null : transaction.subscribers().find(pool, claim.holder());
        if (unitState != null) {
            return Accepted.of(false, unitState.allocation());
        }
        Allocation stored = bindings.claimed(claim.group().group(), claim.holder());
        Allocation next = claim.next();
        Holding wanted = next == null ? null : Holding.of(next);
        if (stored != null
                && (Holding.of(stored).equals(wanted) || !Holding.of(stored).equals(claim.expected()))) {
            return Accepted.of(false, stored);
        }
        if (stored == null && (claim.expected() != null || next == null)) {
            return Accepted.UNCHANGED;
        }
        if (next != null && !next.holder().equals(claim.holder())) {
            return Rejections.invalid("subscriber_id", "does not match the holder of the claimed allocation");
        }
        bindings.claim(claim.group().group(), claim.holder(), next);
        return next == null ? Accepted.CHANGED : Accepted.of(true, next);
    }

    private Outcome forget(ForgetClaim forget) {
        Allocation claimed = bindings.claimed(forget.group(), forget.holder());
        if (claimed == null || !Holding.of(claimed).equals(forget.expected())) {
            return Accepted.UNCHANGED;
        }
        bindings.claim(forget.group(), forget.holder(), null);
        return Accepted.CHANGED;
    }

    /* --------------- in another segment --------------- */

    private Outcome keep(long commandId, KeepBinding keep, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(keep.instance());
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        UnitState unitState = transaction.subscribers().findIncludingHold(pool, keep.holder());
        if (unitState != null && unitState.isAllocated()) {
            if (unitState.hasHadGeneration(keep.generation())) {
                return extend(commandId, keep, unitState);
            }
            return keep.mayReturn() // the caller claims it: it may be an offer that was not claimed in time
                    ? new Accepted(
                            false,
                            List.of(unitState.allocation()),
                            null,
                            transaction.call().tracksClaims() ? 1 : 0)
                    : Rejections.generationChanged(pool, keep.holder(), keep.generation());
        }
        if (deduplicator.find(commandId) != null) {
            return offer(commandId, keep, pool); // replays the first outcome
        }
        return keep.mayReturn()
                        && ((unitState != null && isReturnable(pool, unitState)) || hasOwnSuspect(pool, keep.holder()))
                ? offer(keep.returnId(), keep, pool)
                : Rejections.noAllocation(pool, keep.holder(), null);
    }

    /** Extends the claimed allocation. An offer request extends only an offer; any other request also confirms it. */
    private Outcome extend(long commandId, KeepBinding keep, UnitState unitState) {
        RecentRow.Entry recorded = deduplicator.find(commandId);
        boolean isOffer = unitState.row().stage().isOffer();
        boolean isRepetition = recorded instanceof RecentRow.Repeated repeated
                && repeated.firstCommandId() == unitState.row().commandId()
                && (keep.isOffer() || !isOffer);
        if (isRepetition) {
            return Accepted.of(false, unitState.allocation());
        }
        long poolTtl = unitState.pool().ttlSeconds();
        String problem = keep.isOffer() ? null : RequestedLease.validate(keep.type(), keep.ttlSeconds(), poolTtl);
        if (problem != null) {
            return Rejections.invalid("ttl_seconds", problem);
        }
        RequestedLease terms = keep.isOffer()
                ? RequestedLease.ofOffer(keep.ttlSeconds(), unitState.pool().terms())
                : RequestedLease.of(keep.type(), keep.ttlSeconds(), poolTtl);
        boolean concernsClaims = renewHandler.concernsClaims(unitState, keep.attachment());
        if (concernsClaims && RenewHandler.isUnverified(unitState)) {
            return Rejections.learning(unitState.pool());
        }
        Rejected refused = concernsClaims
                ? grant(keep, unitState, terms)
                : renewHandler.repeat(unitState, terms, keep.isOffer(), keep.attachment(), keep.mac());
        if (refused != null) {
            return refused;
        }
        if (recorded == null) {
            deduplicator.remember(
                    new RecentRow.Repeated(commandId, unitState.row().commandId()));
        }
        return Accepted.of(false, unitState.allocation());
    }

    /** Gives the steps of one request the effect on the BNGs' claims that a single command has in a pool. */
    private @Nullable Rejected grant(KeepBinding keep, UnitState lease, RequestedLease terms) {
        Attachment at = keep.attachment();
        if (!keep.isOffer() && keep.returnId() == 0) { // only an Allocate or Offer may return to a hold
            return renewHandler.grants().confirm(lease, terms, at);
        }
        LeaseClaims claims = transaction.claims();
        if (keep.isOffer() && keep.returnId() == lease.row().commandId()) {
            // No BNG has seen this request's provisional offer, so the grant replaces it and is no repeat.
            claims.write(
                    lease,
                    claims.of(lease)
                            .without(claim -> claim.isAt(at.gateway())
                                    && claim.isHolders(Claim.State.OFFERED)
                                    && !claim.grant().isRepeat()));
        } else if (!keep.isOffer()
                && at.gateway().isEmpty()
                && lease.row().stage().isOffer()
                && lease.row().attachment().gateway().isEmpty()) {
            // Billing has got a suspect address, whose claims it does not renew.
            renewHandler.extend(lease, terms, Stage.ACTIVE, at);
            claims.write(lease, claims.of(lease).provisioned(true));
            return null;
        }
        return renewHandler.repeat(lease, terms, keep.isOffer(), at, keep.mac());
    }

    private Outcome offer(long commandId, KeepBinding keep, PoolState pool) {
        return allocateHandler.offer(
                commandId,
                new Command.Offer(
                        keep.instance(), keep.holder(), keep.mac(), null, RETURN_OFFER_SECONDS, keep.attachment()),
                pool);
    }
}
