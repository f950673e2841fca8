package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestoreProgress;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RecentRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies SealPool, which closes an empty pool instance for good before it is deleted. The id of a rejected command is
 * recorded, so that a late duplicate cannot seal a pool after the caller was told that it stays. An instance lives for
 * one batch.
 */
public final class SealHandler {
    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private final BngReleaseHandler bngReleases;
    private final ExpiryIndex expiry;
    private final RestoreProgress restoreProgress;

    public SealHandler(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            ExpiryIndex expiry,
            RestoreProgress restoreProgress) {
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.bngReleases = bngReleases;
        this.expiry = expiry;
        this.restoreProgress = restoreProgress;
    }

    /** Seals a pool that the catalogue has deleted. The deletion has waited for its blocks and suspect addresses already. */
    public Outcome sealDeleted(long commandId, PoolState pool) {
        return seal(commandId, pool.instance(), pool, false);
    }

    public Outcome seal(long commandId, int instance, @Nullable PoolState pool) {
        return seal(commandId, instance, pool, true);
    }

    private Outcome seal(long commandId, int instance, @Nullable PoolState pool, boolean mayWait) {
        if (pool == null) {
            return recordRejection(commandId, instance, Rejections.unknownPool(instance));
        }
        if (pool.isSealed()) {
            return Accepted.of(false, pool.entry());
        }
        Rejected inUse = checkEmpty(pool);
        if (inUse == null && mayWait && pool.lostWrites().isLearning()) {
            inUse = Rejections.learning(pool);
        }
        long suspects = pool.holds().countAwaited(pool.holds().suspects());
        if (inUse == null && mayWait && suspects > 0) {
            inUse = Rejections.suspectsRemain(pool, suspects);
        }
        if (inUse == null && mayWait && pool.countWaiting() > 0) {
            inUse = Rejections.waitsRemain(pool, pool.countWaiting());
        }
        if (inUse == null && mayWait) {
            inUse = BlockHandler.checkUnannounced(pool, block -> true, transaction.clockMillis());
        }
        if (inUse != null) {
            return recordRejection(commandId, instance, inUse);
        }
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null) {
            return recorded instanceof RecentRow.Refused refused && refused.body() == instance
                    ? Rejected.because(
                            Reason.POOL_IN_USE,
                            "Pool %s was in use at the first attempt of this request. Send a new request.",
                            pool.entry().spec().id())
                    : Rejections.idReused("another request");
        }
        for (long unit : pool.reservations().units()) {
            transaction.unreserve(pool, unit);
        }
        pool.seal();
        expiry.reset(instance, pool.holds().units()); // a sealed pool needs no holds
        restoreProgress.onPoolSealed(pool);
        transaction.pools().put(pool, true, transaction.clockMillis());
        return Accepted.of(true, pool.entry());
    }

    private Rejected recordRejection(long commandId, int instance, Rejected rejection) {
        if (deduplicator.find(commandId) == null) {
            deduplicator.remember(new RecentRow.Refused(commandId, instance));
        }
        return rejection;
    }

    private @Nullable Rejected checkEmpty(PoolState pool) {
        bngReleases.continueCutoffs(pool);
        if (pool.allocated() == 0) {
            return null;
        }
        long live = pool.allocated() - pool.gatewayIds().pendingUnits();
        return live == 0
                ? Rejected.because(
                        Reason.OVERLOADED,
                        "A BNG release is still ending the last %s of pool %s. Try again shortly.",
                        Rejections.allocations(pool.allocated()),
                        pool.entry().spec().id())
                : Rejected.because(
                        Reason.POOL_IN_USE,
                        "Pool %s still has %s. Release %s first.",
                        pool.entry().spec().id(),
                        Rejections.allocations(live),
                        live == 1 ? "it" : "them");
    }
}
