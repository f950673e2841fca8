package io.nexus.statemachine.allocator;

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
final class Sealing {
    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private final GatewayReleases releases;
    private final ExpiryIndex expiry;
    private final RestoredPools restored;

    Sealing(
            BatchTransaction draft,
            CommandDeduplicator replays,
            GatewayReleases releases,
            ExpiryIndex expiry,
            RestoredPools restored) {
        this.draft = draft;
        this.replays = replays;
        this.releases = releases;
        this.expiry = expiry;
        this.restored = restored;
    }

    Outcome seal(long commandId, int instance, @Nullable PoolState pool) {
        if (pool == null) {
            return refused(commandId, instance, Refusals.unknownPool(instance));
        }
        if (pool.isSealed()) {
            return Accepted.of(false, pool.entry());
        }
        Rejected inUse = inUse(pool);
        if (inUse != null) {
            return refused(commandId, instance, inUse);
        }
        RecentRow.Entry known = replays.find(commandId);
        if (known != null) {
            return known instanceof RecentRow.Refused refused && refused.body() == instance
                    ? Rejected.because(
                            Reason.POOL_IN_USE,
                            "Pool %s was in use at the first attempt of this request. Send a new request.",
                            pool.entry().spec().id())
                    : Refusals.idReused("another request");
        }
        for (long unit : pool.reservations().units()) {
            draft.unreserve(pool, unit);
        }
        pool.seal();
        expiry.reset(instance, pool.leftovers().units()); // a sealed pool needs no holds
        restored.ended(pool);
        draft.pools().put(pool, true, draft.clockMillis());
        return Accepted.of(true, pool.entry());
    }

    private Rejected refused(long commandId, int instance, Rejected refusal) {
        if (replays.find(commandId) == null) {
            replays.remember(new RecentRow.Refused(commandId, instance));
        }
        return refusal;
    }

    private @Nullable Rejected inUse(PoolState pool) {
        releases.goOn(pool);
        if (pool.allocated() == 0) {
            return null;
        }
        long held = pool.allocated() - pool.sessions().left();
        return held == 0
                ? Rejected.because(
                        Reason.OVERLOADED,
                        "The last %d allocations of pool %s are still being released. Try again shortly.",
                        pool.allocated(),
                        pool.entry().spec().id())
                : Rejected.because(
                        Reason.POOL_IN_USE,
                        "Pool %s still has %d allocations. Release them first.",
                        pool.entry().spec().id(),
                        held);
    }
}
