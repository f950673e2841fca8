package io.nexus.statemachine.allocator.select;

import io.nexus.statemachine.allocator.index.BlockIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.select.AddressSelector.Request;
import io.nexus.statemachine.allocator.select.AddressSelector.Selected;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.rows.FormerRow;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Selects a unit that needs no host route, because it lies in a {@linkplain io.nexus.statemachine.model.BlockLayout block} of
 * the request's BNG. {@link AddressSelector} defines units and holds. An instance lives for one batch, and prefers:
 *
 * <ol>
 *   <li>a free unit in the BNG's blocks;
 *   <li>a free unit in a block that can be bound to the BNG;
 *   <li>the oldest soft hold in the BNG's blocks, or the newest if lost writes may have taken the oldest;
 *   <li>the pool's oldest soft hold, if its block can be bound. Under policy LRU a released unit never becomes free, so an old
 *       pool could otherwise bind no block.
 * </ol>
 *
 * <p>Rules 3 and 4, and the exception for {@linkplain #mayBeFailover failovers}, need feature level 3. No rule selects a suspect unit.
 */
final class BlockSelector {
    /** The number of the oldest released units in which policy LRU looks for one in the BNG's blocks. */
    private static final int LRU_CANDIDATES_MAX = 256;

    private final BatchTransaction transaction;
    private final SuspectSelector suspects;

    BlockSelector(BatchTransaction transaction, SuspectSelector suspects) {
        this.transaction = transaction;
        this.suspects = suspects;
    }

    /**
     * Returns null if the rules of a pool without blocks decide.
     *
     * @param previous the unit to which the subscriber may return, or null
     */
    @Nullable
    Selected select(PoolState pool, Request request, @Nullable UnitState previous) {
        BlockIndex blocks = pool.blocks().index();
        if (blocks == null
                || request.gateway().isEmpty()
                || avoidsBlocks(pool)
                || (previous != null && keepsPrevious(previous, request))) {
            return null;
        }
        long now = transaction.clockMillis();
        LongUnaryOperator search =
                block -> pool.nextFree(request.seed(), block, blocks.layout().size());
        long unit = blocks.nextInBound(request.gateway(), pool.widePrefixes(), search);
        if (unit != UnitBitmap.NONE) {
            return new Selected(Prospect.NEXT_FREE, unit);
        }
        boolean conservesBlocks = transaction.rules().conservesBlocks();
        boolean mayBind = now >= pool.blocks().pausedUntilMillis()
                && !(conservesBlocks && mayBeFailover(pool, request, previous));
        unit = mayBind ? blocks.nextInBindable(now, pool.widePrefixes(), search) : UnitBitmap.NONE;
        if (unit != UnitBitmap.NONE) {
            return new Selected(Prospect.NEXT_FREE, unit, true);
        }
        return conservesBlocks
                ? selectHeld(pool, blocks, request.gateway(), mayBind)
                : selectOnlyLruHold(pool, request);
    }

    /**
     * True if the subscriber comes from another BNG's block, and this BNG has a block already. Only an operator releases a
     * block, so a few failovers would otherwise leave the standby BNGs with all spare blocks.
     */
    private static boolean mayBeFailover(PoolState pool, Request request, @Nullable UnitState previous) {
        return previous != null
                && pool.blocks().isBound(previous.unit())
                && pool.blocks().hasBlock(request.gateway());
    }

    private @Nullable Selected selectHeld(PoolState pool, BlockIndex blocks, String gateway, boolean mayBind) {
        long unit = blocks.holds().first(gateway, pool::mayBeInUse);
        if (pool.lostWrites().isAvoiding() && !mayEndHold(pool, unit)) {
            // The restored holds stay for days, and must not hide the later ones.
            unit = blocks.holds().lastBefore(gateway, transaction.clockMillis(), pool::mayBeInUse);
        }
        if (mayEndHold(pool, unit)) {
            return new Selected(Prospect.YIELDED, unit);
        }
        unit = mayBind ? pool.holds().firstYielding(pool::mayBeInUse) : UnitBitmap.NONE;
        return unit != UnitBitmap.NONE && blocks.isBindable(unit, transaction.clockMillis()) && mayEndHold(pool, unit)
                ? new Selected(Prospect.YIELDED, unit, true)
                : null;
    }

    /**
     * Returns the soft hold that {@linkplain LostWrites lost writes} would have reached last, or {@link UnitBitmap#NONE}. Without
     * blocks, that is the newest. With blocks, each BNG took its own holds, so it is the newest of the BNG that has the most. For
     * example, if one BNG has 2 holds and another 50, two lost requests may have taken both of the first, however new they are.
     */
    long safestHold(PoolState pool) {
        long now = transaction.clockMillis();
        long newest = pool.holds().lastYielding(now, pool::mayBeInUse);
        BlockIndex blocks = pool.blocks().index();
        if (blocks != null && !mayEndHold(pool, newest)) {
            for (String gateway : blocks.holds().gatewaysByHoldCount()) {
                long unit = blocks.holds().lastBefore(gateway, now, pool::mayBeInUse);
                if (unit != UnitBitmap.NONE) {
                    return unit;
                }
            }
        }
        return newest;
    }

    /** {@linkplain LostWrites Lost writes} took the oldest holds too, so a hold from before a loss may hide a session. */
    private boolean mayEndHold(PoolState pool, long unit) {
        return isPastQuarantine(pool, unit)
                && !pool.lostWrites().isUnverified(transaction.unit(pool, unit).former());
    }

    private @Nullable Selected selectOnlyLruHold(PoolState pool, Request request) {
        if (pool.terms().policy() != AllocPolicy.LRU || request.current() != null) {
            return null;
        }
        long unit = pool.holds()
                .firstYieldingAmong(
                        LRU_CANDIDATES_MAX,
                        pool::mayBeInUse,
                        held -> pool.blocks().isBoundTo(held, request.gateway()));
        return isPastQuarantine(pool, unit) ? new Selected(Prospect.YIELDED, unit) : null;
    }

    private boolean isPastQuarantine(PoolState pool, long unit) {
        FormerRow hold =
                unit == UnitBitmap.NONE ? null : transaction.unit(pool, unit).former();
        return hold != null && hold.restedAtMillis() <= transaction.clockMillis();
    }

    /**
     * True if the previous unit lies in a block of the BNG, if a strict hold or a sticky lease promises it, or if it is still
     * quarantined. No other subscriber could use a quarantined unit, so renumbering would cost the pool two units for one lease.
     */
    private boolean keepsPrevious(UnitState previous, Request request) {
        FormerRow former = previous.former();
        former = former != null && former.suspicion() != null ? former.withoutSuspicion() : former;
        return (former != null
                        && (former.kind() == FormerRow.Kind.KEPT
                                || transaction.clockMillis() < former.restedAtMillis()))
                || previous.pool().blocks().isBoundTo(previous.unit(), request.gateway());
    }

    /**
     * Lost writes have filled the BNGs' blocks first. Accounting reveals them while the pool learns, and an API caller claims
     * its address within a lease time.
     */
    private boolean avoidsBlocks(PoolState pool) {
        long leaseMillis = TimeUnit.SECONDS.toMillis(pool.ttlSeconds());
        LostWrites lost = pool.lostWrites();
        return lost.isLearning()
                || (lost.isAvoiding()
                        && !suspects.isForLogin()
                        && (leaseMillis == 0 || lost.precedesRepair(transaction.clockMillis() - leaseMillis)));
    }
}
