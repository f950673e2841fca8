package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestoreProgress;
import io.nexus.statemachine.allocator.state.SuspectAddresses;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.BlockLayout;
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
 * Applies ShrinkPool, and ends the allocations in units that the catalogue has removed from a pool. While a pool
 * shrinks, its address plan withholds all units outside the remaining range: their holders keep and renew them, but
 * none is newly allocated. An instance lives for one batch.
 */
public final class ShrinkHandler {
    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private final BngReleaseHandler bngReleases;
    private final RestoreProgress restoreProgress;

    public ShrinkHandler(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RestoreProgress restoreProgress) {
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.bngReleases = bngReleases;
        this.restoreProgress = restoreProgress;
    }

    /**
     * Completes a shrink if the removed range is empty, so that another pool can use it. From then on the segment is
     * not authoritative for that range and does not report its addresses as free.
     */
    public Outcome apply(ShrinkPool command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        String id = pool.entry().spec().id();
        if (pool.entry().revision() != command.revision()) {
            return Rejected.because(
                    Reason.POOL_CHANGED, "Pool %s changed while the request was in flight. Try again.", id);
        }
        if (isRestoring(pool, restoreProgress)) {
            return Rejected.because(
                    Reason.SEGMENT_RECOVERING, "Pool %s is being restored from a backup. Try again shortly.", id);
        }
        if (pool.lostWrites().isLearning()) {
            return Rejections.learning(pool);
        }
        long outside = pool.countOutside();
        if (outside > 0) {
            return Rejected.because(
                    Reason.POOL_IN_USE,
                    "Pool %s still has %s in the range that the shrink removes.",
                    id,
                    Rejections.allocations(outside));
        }
        PoolEntry shrunk = pool.entry().shrunk();
        boolean changes = !shrunk.equals(pool.entry());
        long suspects = changes ? pool.holds().countAwaited(SuspectAddresses.leaving(pool)) : 0;
        if (suspects > 0) {
            return Rejections.suspectsRemain(pool, suspects);
        }
        RoaringBitmap waiting = pool.waits().units().clone();
        pool.plan().stayingUnits().forEach(range -> waiting.remove(range.first(), range.last() + 1));
        if (changes && !waiting.isEmpty()) {
            return Rejections.waitsRemain(pool, waiting.getLongCardinality());
        }
        BlockLayout blocks = BlockLayout.of(pool.entry().spec());
        Rejected announced = changes
                ? BlockHandler.checkUnannounced(
                        pool, block -> blocks != null && !blocks.stays(block), transaction.clockMillis())
                : null;
        if (announced != null) {
            return announced;
        }
        if (changes) {
            // Only releases have left these suspicions. The pool must not count or export them once the range is gone.
            transaction.suspects().release(pool, true);
            if (!SuspectAddresses.leaving(pool).isEmpty()) {
                return Rejected.because(
                        Reason.OVERLOADED, "Pool %s is still clearing its released addresses. Try again shortly.", id);
            }
            pool.update(shrunk, transaction.clockMillis());
            transaction.pools().put(pool, false, transaction.clockMillis());
            expireRemovedHolds(pool);
        }
        return Accepted.of(changes, shrunk);
    }

    /**
     * Returns true if no allocation may be restored into the unit, because a shrink checks the removed range only once.
     */
    public static boolean isClosed(PoolState pool, long unit, RestoreProgress restoreProgress) {
        return !pool.plan().stays(unit) && (pool.plan().isGivenUp(unit) || !isRestoring(pool, restoreProgress));
    }

    private static boolean isRestoring(PoolState pool, RestoreProgress restoreProgress) {
        Restoration restoration = restoreProgress.of(pool.instance());
        return restoration != null && restoration.stage() == Restoration.Stage.FILLING;
    }

    /**
     * Cleans up the range that the catalogue has removed from the pool. Reservations end, and former rows expire as
     * usual. The range has allocations only if the segment was rebuilt from an older replica; these are out of date and
     * end too. If the pool is shrinking again, the range of that shrink still belongs to it.
     */
    public void clearRemovedRange(PoolState pool) {
        List<UnitRange> own = pool.plan().ownUnits();
        if (own.get(0).count() == pool.plan().unitCount()) {
            return;
        }
        RoaringBitmap lost = pool.allocatedUnits().clone();
        own.forEach(range -> lost.remove(range.first(), range.last() + 1));
        lost.forEach((int bit) -> end(transaction.unit(pool, bit & RowKeys.UNIT_MAX)));
        pool.reservations().units().stream()
                .filter(pool.plan()::isGivenUp)
                .forEach(unit -> transaction.unreserve(pool, unit));
        expireRemovedHolds(pool);
    }

    /**
     * Ends as many allocations as a batch has room for. The catalogue has deleted the pool, but the segment was rebuilt
     * from a state in which the pool was not empty yet.
     */
    public void endAllocations(PoolState pool) {
        long rows = Math.min(pool.allocated(), BngReleaseHandler.ROWS_PER_BATCH);
        for (int bit : pool.allocatedUnits().limit((int) rows)) {
            end(transaction.unit(pool, bit & RowKeys.UNIT_MAX));
        }
    }

    /** Ends an allocation. If a cutoff has ended it already, the cutoff is applied instead, to keep its count right. */
    private void end(UnitState unitState) {
        if (!bngReleases.applyCutoff(unitState)) {
            deduplicator.rememberEnd(unitState, transaction.clockMillis());
            transaction.end(unitState, null, EndReason.SUPERSEDED);
        }
    }

    /** Lets the former rows of removed units expire. A pool with policy LRU or with lost writes would otherwise keep them. */
    private void expireRemovedHolds(PoolState pool) {
        if (pool.terms().policy() == AllocPolicy.LRU || pool.lostWrites().isAvoiding()) {
            RoaringBitmap removed = new RoaringBitmap();
            pool.holds().units().forEach((int bit) -> {
                if (pool.plan().isGivenUp(bit & RowKeys.UNIT_MAX)) {
                    removed.add(bit);
                }
            });
            transaction.trackHolds(pool, removed);
        }
    }
}
