package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SeatCommand.ClaimSeat;
import io.nexus.statemachine.command.SeatCommand.ForgetClaim;
import io.nexus.statemachine.command.SeatCommand.GroupView;
import io.nexus.statemachine.command.SeatCommand.Holding;
import io.nexus.statemachine.command.SeatCommand.KeepSeat;
import io.nexus.statemachine.command.SeatCommand.LeaveSeat;
import io.nexus.statemachine.command.SeatCommand.TakeSeat;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.RecentRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link SeatCommand}s, which ensure that a subscriber has at most one binding in a pool group whose pools lie
 * in several segments. The binding is the subscriber's allocation in a pool of the group's home segment or, failing
 * that, a claim that the home segment stores for an allocation in another segment.
 *
 * <p>Four rules make this safe:
 *
 * <ul>
 *   <li>The home segment's log orders TakeSeat and ClaimSeat, so the later of two concurrent commands sees the earlier.
 *   <li>An allocation in another segment is only an offer until it is claimed, and expires if it never is.
 *   <li>A caller replaces a claim only after the pool's own log has shown that the claimed allocation ended. That is
 *       final, because a generation is never reused.
 *   <li>Only the claimed generation is ever confirmed.
 * </ul>
 *
 * <p>An instance lives for one batch.
 */
final class PoolGroupBindingHandler {
    /** The lifetime of an offer to a returning subscriber. The offer must be claimed and confirmed within this time. */
    private static final long RETURN_OFFER_SECONDS = 30;

    private final Map<Integer, PoolState> pools;
    private final SeatBook book;
    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private final AllocateHandler grants;
    private final Renewals renewals;
    private final ReleaseHandler endings;

    PoolGroupBindingHandler(
            Map<Integer, PoolState> pools,
            SeatBook book,
            BatchTransaction draft,
            CommandDeduplicator replays,
            AllocateHandler grants,
            Renewals renewals,
            ReleaseHandler endings) {
        this.pools = pools;
        this.book = book;
        this.draft = draft;
        this.replays = replays;
        this.grants = grants;
        this.renewals = renewals;
        this.endings = endings;
    }

    Outcome decide(long commandId, SeatCommand command) {
        if (command instanceof TakeSeat take) {
            Rejected outdated = outdated(take.group());
            return outdated == null ? take(commandId, take) : outdated;
        } else if (command instanceof ClaimSeat claim) {
            Rejected outdated = outdated(claim.group());
            return outdated == null ? claim(commandId, claim) : outdated;
        } else if (command instanceof KeepSeat keep) {
            return keep(commandId, keep, pools.get(keep.instance()));
        } else if (command instanceof LeaveSeat leave) {
            return endings.withdraw(leave, pools.get(leave.instance()));
        }
        return forget((ForgetClaim) command);
    }

    /**
     * Rejects a command with an old revision of the group, because it could miss an allocation in a newly added pool.
     */
    private @Nullable Rejected outdated(GroupView group) {
        int known = book.revision(group.group());
        if (known > group.revision()) {
            return Rejected.because(
                    Reason.POOL_CHANGED, "The pool group changed while the request was in flight. Try again.");
        }
        if (known < group.revision()) {
            book.revision(group.group(), group.revision());
        }
        return null;
    }

    /* --------------- in the home segment --------------- */

    private Outcome take(long commandId, TakeSeat take) {
        List<PoolState> locals = locals(take.group());
        PoolState pool = holding(locals, take.owner());
        if (pool != null) {
            return isElsewhere(pool, take) ? has(pool, take.owner()) : give(commandId, take, pool);
        }
        pool = answeredFrom(locals, commandId);
        if (pool != null) {
            return give(commandId, take, pool);
        }
        Allocation claimed = book.claimed(take.group().group(), take.owner());
        if (claimed != null) {
            return Accepted.of(false, claimed);
        }
        pool = take.requested() == null ? returning(locals, take.owner()) : null;
        pool = pool == null ? pools.get(take.target()) : pool;
        if (take.target() == 0 && pool == null) {
            return Rejected.because(
                    Reason.NO_SUCH_ALLOCATION,
                    "Subscriber %s has no allocation in the pool group's home segment.",
                    take.owner().subscriber());
        }
        return pool == null ? Refusals.unknownPool(take.target()) : give(commandId, take, pool);
    }

    private List<PoolState> locals(GroupView group) {
        List<PoolState> locals = new ArrayList<>(group.locals().size());
        for (int instance : group.locals()) {
            PoolState pool = pools.get(instance);
            if (pool != null && !pool.isSealed()) {
                locals.add(pool);
            }
        }
        return locals;
    }

    private @Nullable PoolState holding(List<PoolState> locals, Identity owner) {
        for (PoolState pool : locals) {
            if (draft.find(pool, owner) != null) {
                return pool;
            }
        }
        return null;
    }

    /** Returns the first pool with a unit that the subscriber may return to, or null. */
    private @Nullable PoolState returning(List<PoolState> locals, Identity owner) {
        for (PoolState pool : locals) {
            UnitChange last = draft.ofOwner(pool, owner);
            if (last != null && isReturnable(pool, last)) {
                return pool;
            }
        }
        return null;
    }

    private static boolean isReturnable(PoolState pool, UnitChange last) {
        return !pool.terms().draining() && !pool.plan().isWithheld(last.unit());
    }

    /** Returns the pool that served an earlier attempt of this command and whose allocation has ended, or null. */
    private @Nullable PoolState answeredFrom(List<PoolState> locals, long commandId) {
        RecentRow.Entry known = replays.find(commandId);
        if (known instanceof RecentRow.Repeated repeated) {
            known = replays.find(repeated.firstCommandId());
        }
        RecentRow.Ended ended = endedOf(known);
        for (PoolState pool : locals) {
            if (ended != null && ended.instance() == pool.instance()) {
                return pool;
            }
        }
        return null;
    }

    private static boolean isElsewhere(PoolState pool, TakeSeat take) {
        return take.requested() != null && pool.plan().unit(take.requested()).isEmpty();
    }

    private Outcome has(PoolState pool, Identity owner) {
        return Refusals.holdsAnother(
                Invariant.present(draft.find(pool, owner), "the allocation of %s is missing", owner));
    }

    private Outcome give(long commandId, TakeSeat take, PoolState pool) {
        return take.isOffer()
                ? grants.offer(
                        commandId,
                        new Command.Offer(
                                pool.instance(),
                                take.owner(),
                                take.mac(),
                                take.requested(),
                                take.ttlSeconds(),
                                take.attachment()),
                        pool)
                : grants.allocate(
                        commandId,
                        new Command.Allocate(
                                pool.instance(),
                                take.owner(),
                                take.mac(),
                                take.requested(),
                                take.type(),
                                take.ttlSeconds(),
                                take.attachment()),
                        pool);
    }

    private Outcome claim(long commandId, ClaimSeat claim) {
        if (!claim.remembers()) {
            return claim(claim);
        }
        RecentRow.Entry known = replays.find(commandId);
        Allocation now = claim(claim) instanceof Accepted accepted
                        && !accepted.allocations().isEmpty()
                ? accepted.allocations().get(0)
                : null;
        if (!(known instanceof RecentRow.Repeated told)) {
            if (now != null) {
                replays.remember(new RecentRow.Repeated(commandId, now.commandId()));
            }
            return now == null ? Accepted.UNCHANGED : Accepted.of(false, now);
        }
        Allocation then = now != null && now.commandId() == told.firstCommandId() ? now : ended(claim.group(), told);
        return then == null
                ? Rejected.because(Reason.NO_SUCH_ALLOCATION, "The allocation that this request referred to has ended.")
                : Accepted.of(false, then);
    }

    /** Returns the ended allocation that an earlier attempt received, or null if this segment does not record it. */
    private @Nullable Allocation ended(GroupView group, RecentRow.Repeated told) {
        RecentRow.Ended ended = endedOf(replays.find(told.firstCommandId()));
        PoolState pool = ended == null ? null : pools.get(ended.instance());
        boolean isLocal = ended != null && group.locals().contains(ended.instance());
        return pool == null || !isLocal || ended == null ? null : ended.row().toAllocation(pool.entry(), ended.unit());
    }

    private static RecentRow.@Nullable Ended endedOf(RecentRow.@Nullable Entry known) {
        if (known instanceof RecentRow.Released released) {
            return released.ended();
        }
        return known instanceof RecentRow.Expired expired ? expired.ended() : null;
    }

    private Outcome claim(ClaimSeat claim) {
        PoolState pool = holding(locals(claim.group()), claim.owner());
        UnitChange held = pool == null ? null : draft.find(pool, claim.owner());
        if (held != null) {
            return Accepted.of(false, held.allocation());
        }
        Allocation known = book.claimed(claim.group().group(), claim.owner());
        Allocation next = claim.next();
        Holding wanted = next == null ? null : Holding.of(next);
        if (known != null
                && (Holding.of(known).equals(wanted) || !Holding.of(known).equals(claim.expected()))) {
            return Accepted.of(false, known);
        }
        if (known == null && (claim.expected() != null || next == null)) {
            return Accepted.UNCHANGED;
        }
        if (next != null && !next.owner().equals(claim.owner())) {
            return Refusals.invalid("subscriber_id", "does not match the holder of the claimed allocation");
        }
        book.claim(claim.group().group(), claim.owner(), next);
        return next == null ? Accepted.CHANGED : Accepted.of(true, next);
    }

    private Outcome forget(ForgetClaim forget) {
        Allocation known = book.claimed(forget.group(), forget.owner());
        if (known == null || !Holding.of(known).equals(forget.expected())) {
            return Accepted.UNCHANGED;
        }
        book.claim(forget.group(), forget.owner(), null);
        return Accepted.CHANGED;
    }

    /* --------------- in another segment --------------- */

    private Outcome keep(long commandId, KeepSeat keep, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(keep.instance());
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        UnitChange held = draft.ofOwner(pool, keep.owner());
        if (held != null && held.isAllocated()) {
            if (held.row().causalLength() == keep.generation()) {
                return goOn(commandId, keep, held);
            }
            return keep.mayReturn() // the caller claims it: it may be an offer that was not claimed in time
                    ? Accepted.of(false, held.allocation())
                    : Refusals.generationChanged(pool, keep.owner(), keep.generation());
        }
        if (replays.find(commandId) != null) {
            return offer(commandId, keep, pool); // replays the first outcome
        }
        return held != null && keep.mayReturn() && isReturnable(pool, held)
                ? offer(keep.returnId(), keep, pool)
                : Refusals.nothingHeld(pool, keep.owner(), null);
    }

    /** Extends the claimed allocation. An offer request extends only an offer; any other request also confirms it. */
    private Outcome goOn(long commandId, KeepSeat keep, UnitChange held) {
        RecentRow.Entry known = replays.find(commandId);
        boolean isOffer = held.row().stage().isOffer();
        boolean isRepetition = known instanceof RecentRow.Repeated repeated
                && repeated.firstCommandId() == held.row().commandId()
                && (keep.isOffer() || !isOffer);
        if (isRepetition) {
            return Accepted.of(false, held.allocation());
        }
        long poolTtl = AllocateHandler.poolTtl(held.pool());
        String problem = keep.isOffer() ? null : LeaseTerms.problem(keep.type(), keep.ttlSeconds(), poolTtl);
        if (problem != null) {
            return Refusals.invalid("ttl_seconds", problem);
        }
        if (!keep.isOffer()) {
            LeaseTerms terms = LeaseTerms.of(keep.type(), keep.ttlSeconds(), poolTtl);
            renewals.extend(held, terms, Stage.ACTIVE, keep.attachment());
        } else if (isOffer) {
            LeaseTerms terms = LeaseTerms.ofOffer(keep.ttlSeconds(), held.pool().terms());
            renewals.extend(held, terms, held.row().stage(), keep.attachment());
        }
        if (known == null) {
            replays.remember(new RecentRow.Repeated(commandId, held.row().commandId()));
        }
        return Accepted.of(false, held.allocation());
    }

    private Outcome offer(long commandId, KeepSeat keep, PoolState pool) {
        return grants.offer(
                commandId,
                new Command.Offer(
                        keep.instance(), keep.owner(), keep.mac(), null, RETURN_OFFER_SECONDS, keep.attachment()),
                pool);
    }
}
