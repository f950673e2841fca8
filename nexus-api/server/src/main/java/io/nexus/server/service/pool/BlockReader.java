package io.nexus.server.service.pool;

import io.nexus.api.v1.Block;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@linkplain BlockLayout blocks} of one pool that a BNG may be announcing: those that are bound, and those that
 * were released less than an hour ago. Not thread-safe; blocks on disk.
 */
public final class BlockReader {
    /** The only state in which a BNG may announce a block. */
    public static final String BOUND = "BOUND";

    private final Rows rows;
    private final PoolEntry pool;
    private final BlockLayout layout;
    private final long pausedUntilMillis;
    private final long nowMillis;

    /** Receives a block with its first unit, and returns false to stop. */
    @FunctionalInterface
    public interface Visitor {
        boolean visit(long firstUnit, Block block);
    }

    private BlockReader(Rows rows, PoolEntry pool, BlockLayout layout, long nowMillis) {
        this.rows = rows;
        this.pool = pool;
        this.layout = layout;
        this.pausedUntilMillis = BlockSummaryRow.of(rows, pool.instance()).pausedUntilMillis();
        this.nowMillis = nowMillis;
    }

    /**
     * Returns null if the pool has no blocks.
     *
     * @param rows the pool's segment. A list for routing needs a snapshot, so that its rows fit the block length and the pause.
     */
    public static @Nullable BlockReader of(Rows rows, int instance, long nowMillis) {
        byte[] value = rows.get(RowKeys.pool(instance));
        PoolEntry pool = value == null ? null : PoolRow.decode(value).entry();
        BlockLayout layout = pool == null ? null : BlockLayout.of(pool.spec());
        return pool == null || layout == null ? null : new BlockReader(rows, pool, layout, nowMillis);
    }

    /** Visits the blocks that begin at or after a unit, in the order of their units. */
    public void forEach(long fromUnit, Visitor visitor) {
        rows.scan(RowKeys.blocksOf(pool.instance()), RowKeys.block(pool.instance(), fromUnit), (key, value) -> {
            BlockRow row = BlockRow.decode(value);
            return !row.isInUse(nowMillis) || visitor.visit(RowKeys.unit(key), block(RowKeys.unit(key), row));
        });
    }

    private Block block(long firstUnit, BlockRow row) {
        PoolSpec spec = pool.spec();
        Block.Builder block = Block.newBuilder()
                .setPrefix(layout.prefix(firstUnit).toString())
                .setPoolId(spec.id())
                .setSpace(spec.space())
                .setGatewayId(row.gateway())
                .setOwnLeases(row.ownLeases())
                .setOtherLeases(row.otherLeases());
        if (!row.isBound()) {
            block.setState("RESTING").setUntil(seconds(Math.max(row.restsUntilMillis(), pausedUntilMillis)));
        } else if (nowMillis < pausedUntilMillis) {
            block.setState("PAUSED").setUntil(seconds(pausedUntilMillis));
        } else {
            block.setState(BOUND);
        }
        return block.build();
    }

    private static long seconds(long millis) {
        return millis == Long.MAX_VALUE ? 0 : TimeUnit.MILLISECONDS.toSeconds(millis + 999);
    }
}
