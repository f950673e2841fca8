package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.BlockIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the rows of one pool's {@linkplain BlockLayout blocks}, keeps the {@link BlockIndex} in step with them, and collects
 * their changes for the end of the batch. A pool that never had a block length writes no row. Single-threaded.
 */
public final class BlockTable {
    private final NavigableMap<Long, BlockRow> rows = new TreeMap<>(); // by first unit

    /** By first unit, the stored rows of the blocks that this batch may have changed. */
    private final Map<Long, Optional<BlockRow>> touched = new TreeMap<>();

    private final Map<String, Integer> boundByGateway = new HashMap<>(); // never iterated
    private @Nullable BlockIndex index;
    private @Nullable BlockSummaryRow storedSummary;
    private long pausedUntilMillis;
    private long boundBlocks;
    private long ownLeases;

    /** Returns null if the pool has no blocks. */
    public @Nullable BlockIndex index() {
        return index;
    }

    /** Returns the rows by first unit, as a live view. */
    public NavigableMap<Long, BlockRow> rows() {
        return Collections.unmodifiableNavigableMap(rows);
    }

    /** See {@link BlockSummaryRow#pausedUntilMillis}. */
    public long pausedUntilMillis() {
        return pausedUntilMillis;
    }

    public void pauseUntil(long millis) {
        pausedUntilMillis = Math.max(pausedUntilMillis, millis);
    }

    /**
     * Adapts the blocks to a new revision of the pool, which the catalogue has accepted already. If the block length has
     * changed, the pool forgets its blocks and pauses until no BNG announces them. It also forgets those it no longer owns.
     */
    void reshape(PoolSpec spec, UnitBitmap units, long nowMillis) {
        BlockLayout layout = BlockLayout.of(spec);
        boolean isSameLength = layout != null
                && index != null
                && layout.length() == index.layout().length();
        for (Map.Entry<Long, BlockRow> block : new TreeMap<>(rows).entrySet()) {
            BlockRow row = block.getValue();
            if (!isSameLength || layout == null || !layout.isOwned(block.getKey())) {
                put(block.getKey(), null);
                if (row.isInUse(nowMillis)) {
                    pauseUntil(row.isBound() ? nowMillis + BlockLayout.REST_MILLIS : row.restsUntilMillis());
                }
            }
        }
        index = layout == null ? null : new BlockIndex(layout, units);
        if (index != null) {
            rows.forEach(index::setRow);
        }
    }

    /** Forgets all blocks and the pause, because the pool ends. */
    void clear() {
        index = null;
        List.copyOf(rows.keySet()).forEach(block -> put(block, null));
        pausedUntilMillis = 0;
    }

    public boolean hasBlock(String gateway) {
        return boundByGateway.containsKey(gateway);
    }

    public boolean isBound(long unit) {
        BlockRow row = index == null ? null : index.row(unit);
        return row != null && row.isBound();
    }

    public boolean isBoundTo(long unit, String gateway) {
        BlockRow row = index == null ? null : index.row(unit);
        return row != null && row.isBound() && row.gateway().equals(gateway);
    }

    /** Binds the unit's block. The caller has checked that no BNG may be announcing it. */
    public void bind(long unit, String gateway) {
        BlockLayout layout = Invariant.present(index, "a pool without blocks cannot bind one")
                .layout();
        Invariant.check(layout.stays(unit), "the block of unit %d is not inside its pool", unit);
        BlockRow before = rows.get(layout.blockOf(unit));
        Invariant.check(before == null || !before.isBound(), "the block of unit %d is bound twice", unit);
        put(layout.blockOf(unit), new BlockRow(gateway, 0, 0, 0));
    }

    public void release(long block, long nowMillis) {
        put(block, new BlockRow("", nowMillis, 0, 0));
    }

    /** Records that a unit has become free (1) or taken (-1). */
    void addFree(long unit, int change) {
        if (index != null) {
            index.addFree(unit, change);
        }
    }

    /** Notes that a unit's lease has changed, and returns true if {@link #write} then has to count leases again. */
    boolean leaseChanged(long unit) {
        BlockRow row = index == null ? null : index.row(unit);
        if (index != null && row != null && row.isBound()) {
            touched.putIfAbsent(index.layout().blockOf(unit), Optional.of(row));
        }
        return index != null;
    }

    private void put(long block, @Nullable BlockRow row) {
        touched.putIfAbsent(block, Optional.ofNullable(rows.get(block)));
        set(block, row);
    }

    private void set(long block, @Nullable BlockRow row) {
        count(row == null ? rows.remove(block) : rows.put(block, row), -1);
        count(row, 1);
        if (index != null) {
            index.setRow(block, row);
        }
    }

    private void count(@Nullable BlockRow row, int sign) {
        if (row != null && row.isBound()) {
            boundBlocks += sign;
            boundByGateway.merge(row.gateway(), sign, (count, more) -> count + more == 0 ? null : count + more);
            ownLeases += sign * row.ownLeases();
        }
    }

    /* --------------- rows --------------- */

    void load(long block, BlockRow row) {
        Invariant.check(
                index != null
                        && index.layout().blockOf(block) == block
                        && index.layout().isOwned(block),
                "unit %d does not begin a block of its pool",
                block);
        set(block, row);
    }

    void load(BlockSummaryRow summary) {
        storedSummary = summary;
        pausedUntilMillis = summary.pausedUntilMillis();
    }

    /** Counts the leases of the blocks that this batch has touched, and appends the rows that have changed. */
    void write(PoolState pool, List<RowUpdate> updates) {
        touched.forEach((block, stored) -> {
            BlockRow row = rows.get(block);
            if (row != null && row.isBound() && index != null) {
                long end = block + index.layout().size();
                long own = pool.gatewayIds().count(row.gateway(), block, end);
                row = new BlockRow(row.gateway(), 0, own, pool.allocatedUnits().rangeCardinality(block, end) - own);
                set(block, row);
            }
            if (!Objects.equals(stored.orElse(null), row)) {
                updates.add(new RowUpdate(
                        RowKeys.block(pool.instance(), block),
                        stored.map(BlockRow::encode).orElse(null),
                        row == null ? null : row.encode()));
            }
        });
        touched.clear();
        BlockSummaryRow summary = index == null && pausedUntilMillis == 0
                ? null
                : new BlockSummaryRow(pausedUntilMillis, boundBlocks, index == null ? 0 : pool.allocated() - ownLeases);
        if (!Objects.equals(storedSummary, summary)) {
            updates.add(new RowUpdate(
                    RowKeys.blockSummary(pool.instance()),
                    storedSummary == null ? null : storedSummary.encode(),
                    summary == null ? null : summary.encode()));
            storedSummary = summary;
        }
    }
}
