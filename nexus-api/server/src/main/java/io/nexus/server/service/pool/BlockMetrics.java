package io.nexus.server.service.pool;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BlockSummaryRow;
import java.util.function.ToLongFunction;

/** Registers the gauges of the pools that have {@linkplain io.nexus.statemachine.model.BlockLayout blocks}. */
public final class BlockMetrics {
    private BlockMetrics() {}

    public static void register(Meters meters, PoolDirectory pools) {
        meters.family(MetricNames.POOL_BOUND_BLOCKS, perPool(pools, BlockSummaryRow::boundBlocks));
        meters.family(MetricNames.POOL_OUTSIDE_BLOCKS, perPool(pools, BlockSummaryRow::outsideLeases));
    }

    private static Meters.Family perPool(PoolDirectory pools, ToLongFunction<BlockSummaryRow> count) {
        return samples -> {
            for (PoolEntry pool : pools.all()) {
                PoolUsage usage = pool.spec().options().blockLength() == 0 ? null : pools.usage(pool.instance());
                if (usage != null) {
                    samples.add(
                            (double) count.applyAsLong(usage.blocks()),
                            "pool",
                            pool.spec().id());
                }
            }
        };
    }
}
