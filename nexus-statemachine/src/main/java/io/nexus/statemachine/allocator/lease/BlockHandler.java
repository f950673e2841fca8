package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.BlockIndex;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BlockRow;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that bind and release {@linkplain BlockLayout blocks}. The one danger of blocks is that two BNGs
 * announce the same prefix, so a block that a BNG may still announce goes to no other BNG and to no other pool. An instance
 * lives for one batch.
 */
public final class BlockHandler {
    private static final long MILLIS_PER_MINUTE = 60_000;

    private final BatchTransaction transaction;

    public BlockHandler(BatchTransaction transaction) {
        this.transaction = transaction;
    }

    public Outcome apply(BlockCommand command, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return pool == null ? Rejections.unknownPool(command.instance()) : Rejections.sealed(pool);
        }
        BlockIndex index = pool.blocks().index();
        if (index == null) {
            return Rejections.invalid("pool_id", "Pool " + id(pool) + " has no blocks. Set its block_length first.");
        }
        return command instanceof BindBlock bind
                ? bind(bind, pool, index)
                : release((ReleaseBlocks) command, pool, index.layout());
    }

    private Outcome bind(BindBlock command, PoolState pool, BlockIndex index) {
        if (command.gateway().isEmpty() || !new Attachment(command.gateway(), "").isPossible()) {
            return Rejections.invalid("gateway_id", "must be 1 to " + Attachment.GATEWAY_BYTES_MAX + " bytes long");
        }
        OptionalLong block = index.layout().block(command.prefix());
        if (block.isEmpty() || !index.layout().stays(block.getAsLong())) {
            return notABlock(pool, index.layout(), command.prefix());
        }
        if (pool.blocks().isBoundTo(block.getAsLong(), command.gateway())) {
            return Accepted.UNCHANGED;
        }
        long now = transaction.clockMillis();
        BlockRow row = index.row(block.getAsLong());
        if (row != null && row.isInUse(now)) {
            return Rejected.because(Reason.ADDRESS_TAKEN, "%s", describe(command.prefix(), row, now));
        }
        if (command.pauses()) {
            pool.blocks().pauseUntil(now + BlockLayout.REST_MILLIS);
        } else if (now < pool.blocks().pausedUntilMillis()) {
            return Rejected.because(Reason.ADDRESS_TAKEN, "%s", describePause(pool, now));
        }
        pool.blocks().bind(block.getAsLong(), command.gateway());
        transaction.pools().touch(pool);
        return Accepted.CHANGED;
    }

    private Outcome release(ReleaseBlocks command, PoolState pool, BlockLayout layout) {
        Map<Long, BlockRow> rows = pool.blocks().rows();
        long now = transaction.clockMillis();
        if (command.prefix() != null) {
            OptionalLong block = layout.block(command.prefix());
            if (block.isEmpty()) {
                return notABlock(pool, layout, command.prefix());
            }
            rows = pool.blocks().rows().subMap(block.getAsLong(), block.getAsLong() + 1);
        } else if (command.gateway().isEmpty()) {
            pool.blocks().pauseUntil(now + BlockLayout.REST_MILLIS);
        }
        List<Long> released = rows.entrySet().stream()
                .filter(block -> block.getValue().isBound()
                        && (command.gateway().isEmpty()
                                || command.gateway().equals(block.getValue().gateway())))
                .limit(ReleaseBlocks.BLOCKS_MAX)
                .map(Map.Entry::getKey)
                .toList();
        released.forEach(block -> pool.blocks().release(block, now));
        transaction.pools().touch(pool);
        return Accepted.counted(released.size());
    }

    /**
     * Returns why the pool cannot give up some of its addresses yet, or null.
     *
     * @param isGivenUp tests the first unit of a block
     */
    static @Nullable Rejected checkUnannounced(PoolState pool, LongPredicate isGivenUp, long nowMillis) {
        BlockIndex index = pool.blocks().index();
        for (Map.Entry<Long, BlockRow> block : pool.blocks().rows().entrySet()) {
            if (index != null && block.getValue().isInUse(nowMillis) && isGivenUp.test(block.getKey())) {
                Prefix prefix = index.layout().prefix(block.getKey());
                return Rejected.because(Reason.POOL_IN_USE, "%s", describe(prefix, block.getValue(), nowMillis));
            }
        }
        return nowMillis < pool.blocks().pausedUntilMillis()
                ? Rejected.because(Reason.POOL_IN_USE, "%s", describePause(pool, nowMillis))
                : null;
    }

    private static String describe(Prefix block, BlockRow row, long nowMillis) {
        return row.isBound()
                ? "Block " + block + " is bound to " + row.gateway() + ". Release it, and try again an hour later."
                : "Block " + block + " was released, but its BNG may still announce it."
                        + tryAgain(row.restsUntilMillis() - nowMillis);
    }

    private static String describePause(PoolState pool, long nowMillis) {
        return "BNGs may still announce earlier blocks of pool " + id(pool) + "."
                + tryAgain(pool.blocks().pausedUntilMillis() - nowMillis);
    }

    private static String tryAgain(long waitMillis) {
        return " Try again in " + (waitMillis + MILLIS_PER_MINUTE - 1) / MILLIS_PER_MINUTE + " min.";
    }

    private static Rejected notABlock(PoolState pool, BlockLayout layout, Prefix prefix) {
        return Rejections.invalid(
                "prefix",
                prefix + " is not a block of pool " + id(pool) + ". Its blocks are the /" + layout.length()
                        + " prefixes that lie wholly inside "
                        + pool.entry().spec().stayingText() + ".");
    }

    private static String id(PoolState pool) {
        return pool.entry().spec().id();
    }
}
