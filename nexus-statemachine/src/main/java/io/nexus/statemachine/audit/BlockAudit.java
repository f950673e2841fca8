package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Checks one pool's block rows against its allocations, which the scan has reached before them. Not thread-safe. */
final class BlockAudit {
    private final String poolId;
    private final @Nullable BlockLayout layout;
    private final RoaringBitmap leases = new RoaringBitmap();
    private final Map<String, RoaringBitmap> leasesByGateway = new HashMap<>();
    private BlockSummaryRow summary = BlockSummaryRow.NONE;
    private long bound;
    private long ownLeases;

    /** @param layout null if the pool has no blocks, or is deleted */
    BlockAudit(String poolId, @Nullable BlockLayout layout) {
        this.poolId = poolId;
        this.layout = layout;
    }

    void lease(long unit, AllocationRow row) {
        if (layout != null) {
            leases.add((int) unit);
            leasesByGateway
                    .computeIfAbsent(row.attachment().gateway(), gateway -> new RoaringBitmap())
                    .add((int) unit);
        }
    }

    void block(long first, BlockRow row, Findings findings) {
        if (layout == null || layout.blockOf(first) != first || !layout.isOwned(first)) {
            findings.add(
                    Kind.POOL, "pool %s has a block row at unit %d, where none of its blocks begins", poolId, first);
        } else if (row.isBound()) {
            long end = first + layout.size();
            long own = leasesByGateway
                    .getOrDefault(row.gateway(), new RoaringBitmap())
                    .rangeCardinality(first, end);
            long others = leases.rangeCardinality(first, end) - own;
            bound++;
            ownLeases += own;
            findings.check(
                    row.ownLeases() == own && row.otherLeases() == others,
                    Kind.BLOCK,
                    "block %s of pool %s has %d own and %d other leases, but its row is %s",
                    layout.prefix(first),
                    poolId,
                    own,
                    others,
                    row);
        }
    }

    void summary(BlockSummaryRow row) {
        summary = row;
    }

    /** Compares the summary with the rows seen. Call after the last row. */
    void end(Findings findings) {
        long outside = leases.getLongCardinality() - ownLeases;
        findings.check(
                summary.boundBlocks() == bound && summary.outsideLeases() == outside,
                Kind.BLOCK,
                "pool %s has %d bound blocks and %d leases outside them, but its summary is %s",
                poolId,
                bound,
                outside,
                summary);
    }
}
