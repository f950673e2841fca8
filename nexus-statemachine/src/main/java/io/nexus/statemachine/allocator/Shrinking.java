package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * What a pool gives up. While it shrinks, the plan withholds everything outside of the part that stays, as if it were
 * excluded: who has something there keeps and renews it, and nobody gets anything new. Lives for one batch.
 */
final class Shrinking {
    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private final GatewayReleases releases;
    private final RestoredPools restored;

    Shrinking(BatchTransaction draft, CommandDeduplicator replays, GatewayReleases releases, RestoredPools restored) {
        this.draft = draft;
        this.replays = replays;
        this.releases = releases;
        this.restored = restored;
    }

    /** How many of the pool's allocations are outside of the part that stays. */
    static long leaving(PoolState pool) {
        List<UnitRange> staying = pool.plan().stayingUnits();
        if (staying.get(0).count() == pool.plan().unitCount()) {
            return 0;
        }
        long leaving = pool.allocated();
        for (UnitRange range : staying) {
            leaving -= pool.given().rangeCardinality(range.first(), range.last() + 1);
        }
        return leaving;
    }

    /** How many are in it: what counts for how full the pool is. */
    static long staying(PoolState pool) {
        return pool.allocated() - leaving(pool);
    }

    /**
     * Accepted if the rest can be another pool's. From then on this segment does not speak for it: who asks about an address
     * there is not told that nobody has it.
     */
    Outcome decide(ShrinkPool command, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(command.instance());
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        String id = pool.entry().spec().id();
        if (pool.entry().revision() != command.revision()) {
            return Rejected.because(Reason.POOL_CHANGED, "pool %s was changed meanwhile", id);
        }
        if (isFilling(pool, restored)) {
            return Rejected.because(Reason.SEGMENT_RECOVERING, "pool %s is coming back from a backup", id);
        }
        long leaving = leaving(pool);
        if (leaving > 0) {
            return Rejected.because(Reason.POOL_IN_USE, "%d of pool %s are in use in what it gives up", leaving, id);
        }
        PoolEntry shrunk = pool.entry().shrunk();
        boolean changes = !shrunk.equals(pool.entry());
        if (changes) {
            pool.amend(shrunk);
            draft.pools().put(pool, false, draft.clockMillis());
            forgetOrder(pool);
        }
        return Accepted.of(changes, shrunk);
    }

    /** True if nothing may come back to the unit any more: who looks whether the rest is empty looks once. */
    static boolean isClosed(PoolState pool, long unit, RestoredPools restored) {
        return !pool.plan().stays(unit) && (pool.plan().isGivenUp(unit) || !isFilling(pool, restored));
    }

    private static boolean isFilling(PoolState pool, RestoredPools restored) {
        Restoration restoration = restored.of(pool.instance());
        return restoration != null && restoration.stage() == Restoration.Stage.FILLING;
    }

    /**
     * The catalogue has taken away what the pool gave up. What is left there of allocations is forgotten in its time;
     * reservations end. Nobody has anything there, unless the segment was rebuilt from an older copy: it has ended since.
     * The pool may be shrinking again by now: what leaves only then is its own still.
     */
    void giveUp(PoolState pool) {
        List<UnitRange> own = pool.plan().ownUnits();
        if (own.get(0).count() == pool.plan().unitCount()) {
            return;
        }
        RoaringBitmap lost = pool.given().clone();
        own.forEach(range -> lost.remove(range.first(), range.last() + 1));
        lost.forEach((int bit) -> end(draft.at(pool, bit & RowKeys.UNIT_MAX)));
        pool.reservations().units().stream()
                .filter(pool.plan()::isGivenUp)
                .forEach(unit -> draft.unreserve(pool, unit));
        forgetOrder(pool);
    }

    /**
     * The catalogue has taken the whole pool away, and the segment forgot that it was empty by then. Ends as many allocations as a
     * batch has room for.
     */
    void giveUpAll(PoolState pool) {
        long rows = Math.min(pool.allocated(), GatewayReleases.ROWS_PER_BATCH);
        for (int bit : pool.given().limit((int) rows)) {
            end(draft.at(pool, bit & RowKeys.UNIT_MAX));
        }
    }

    /** Unless it was over already, with its gateway: that release counts what is left of it. */
    private void end(UnitChange held) {
        if (!releases.settle(held)) {
            replays.rememberEnd(held, draft.clockMillis());
            draft.end(held, null, EndReason.SUPERSEDED);
        }
    }

    /** A pool that gives what was released longest ago remembers the order for good, but not of what it gave up. */
    private void forgetOrder(PoolState pool) {
        if (pool.terms().policy() == AllocPolicy.LRU) {
            RoaringBitmap givenUp = new RoaringBitmap();
            pool.leftovers().units().forEach((int bit) -> {
                if (pool.plan().isGivenUp(bit & RowKeys.UNIT_MAX)) {
                    givenUp.add(bit);
                }
            });
            draft.await(pool, givenUp);
        }
    }
}
