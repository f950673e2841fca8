package io.nexus.cli.apply;

import io.nexus.api.v1.Pool;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.TargetPool;
import io.nexus.statemachine.model.PoolSpec;

/**
 * A pool of the cluster.
 *
 * @param owned its settings, with all the addresses that it still owns
 * @param settled its settings once a shrink in progress has ended; a file describes these
 */
record RunningPool(Pool status, PoolSpec owned, PoolSpec settled) {
    static RunningPool of(Pool status) {
        PoolSpec owned = TargetPool.specOf(status);
        return new RunningPool(status, owned, status.hasShrinking() ? owned.shrunk() : owned);
    }

    /** An import notes in the metadata which pools it has created, what it has withheld, and which pool it is splitting. */
    static boolean isImportNote(String metadataKey) {
        return metadataKey.equals(PoolPlan.IMPORT_MARK_KEY) || metadataKey.startsWith(PoolPlan.IMPORT_MARK_KEY + ".");
    }

    /** Returns whether a session may have one of the pool's addresses. */
    boolean isInUse() {
        return status.getAllocated() > 0 || status.getSuspect() > 0 || status.getKeptCount() > 0;
    }
}
