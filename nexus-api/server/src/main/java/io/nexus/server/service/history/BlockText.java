package io.nexus.server.service.history;

import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Describes for {@code explain} the {@linkplain BlockLayout block} of a lease, and why the lease needs a host route. */
final class BlockText {
    private BlockText() {}

    /** Returns clauses that each begin with a semicolon, or "" if the pool has no blocks. Blocks on disk. */
    static String of(
            SegmentStore rows, PoolEntry pool, long unit, AllocationRow lease, boolean isReserved, long nowMillis) {
        BlockLayout layout = pool.spec().options().blockLength() == 0
                ? null
                : BlockLayout.of(new SegmentPool(rows, pool).entry().spec());
        if (layout == null) {
            return "";
        }
        byte[] value = rows.get(RowKeys.block(pool.instance(), layout.blockOf(unit)));
        BlockRow block = value == null ? null : BlockRow.decode(value);
        String gateway = lease.attachment().gateway();
        long pausedUntil = BlockSummaryRow.of(rows, pool.instance()).pausedUntilMillis();
        boolean isInOwnBlock =
                block != null && block.isBound() && block.gateway().equals(gateway);

        String place = "; in block " + layout.prefix(unit) + ", which " + state(block, layout.stays(unit), nowMillis);
        String cause;
        if (gateway.isEmpty()) {
            cause = "it has no gateway id";
        } else if (nowMillis < pausedUntil) {
            cause = "the pool's blocks are paused"
                    + (pausedUntil == Long.MAX_VALUE ? "" : " until " + Instant.ofEpochMilli(pausedUntil));
        } else if (isInOwnBlock) {
            return place;
        } else if (isReserved) {
            cause = "its reservation lies outside the blocks of its BNG, " + gateway;
        } else {
            boolean isStatic = lease.expiresAtMillis() == 0 && pool.spec().defaultTtlSeconds() > 0;
            cause = (isStatic ? "this static address" : "it") + " lies outside the blocks of its BNG, " + gateway;
        }
        return place + "; it needs a host route because " + cause;
    }

    private static String state(@Nullable BlockRow block, boolean isInsidePool, long nowMillis) {
        if (block == null || !block.isInUse(nowMillis)) {
            return isInsidePool ? "is not bound" : "cannot be bound because it is not wholly inside the pool";
        }
        return block.isBound()
                ? "is bound to " + block.gateway()
                : "was released and rests until " + Instant.ofEpochMilli(block.restsUntilMillis());
    }
}
