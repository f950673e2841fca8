package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RecentRow;
import org.jspecify.annotations.Nullable;

/**
 * The end of a pool instance. That it was refused is remembered: proposed again later, the command must not end a pool
 * of which somebody was told that it stays. Lives for one batch.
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
                            "pool %s was in use when this was asked first: ask again",
                            pool.entry().spec().id())
                    : Refusals.idReused("another request");
        }
        for (long unit : pool.reservations().units()) {
            draft.unreserve(pool, unit);
        }
        pool.seal();
        expiry.reset(instance, pool.leftovers().units()); // nobody comes back to a pool that is gone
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
                        "the last %d of pool %s are being released",
                        pool.allocated(),
                        pool.entry().spec().id())
                : Rejected.because(
                        Reason.POOL_IN_USE,
                        "pool %s has %d allocations",
                        pool.entry().spec().id(),
                        held);
    }
}
