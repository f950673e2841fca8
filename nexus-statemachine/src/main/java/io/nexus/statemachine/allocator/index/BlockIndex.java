package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.rows.BlockRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Orders the {@linkplain BlockLayout blocks} of a pool that have free units, so that no login scans the pool. The index
 * derives from the block rows and the pool's bitmap. Single-threaded.
 */
public final class BlockIndex {
    private static final int NUMBER_BITS = 16;
    private static final int NUMBER_MASK = (1 << NUMBER_BITS) - 1;

    private final BlockLayout layout;
    private final BlockHoldIndex holds;
    private final int[] free;
    private final @Nullable BlockRow[] rows;

    /** By gateway id, the numbers of the BNG's blocks that have a free unit. Never iterated. */
    private final Map<String, RoaringBitmap> withRoom = new HashMap<>();

    /** The blocks that may be bound. An element is the count of taken units followed by the number, so the emptiest is first. */
    private final RoaringBitmap bindable = new RoaringBitmap();

    /** The numbers of released blocks, oldest first. A search moves those whose rest has ended to {@link #bindable}. */
    private final NavigableSet<Integer> resting = new TreeSet<>(
            Comparator.<Integer>comparingLong(this::restsUntilMillis).thenComparing(number -> number));

    /** Creates the index of a pool that has no block rows. */
    public BlockIndex(BlockLayout layout, UnitBitmap units) {
        this.layout = layout;
        this.holds = new BlockHoldIndex(layout);
        this.free = new int[layout.count()];
        this.rows = new BlockRow[layout.count()];
        for (int number = 0; number < free.length; number++) {
            free[number] = units.freeIn(layout.blockAt(number), layout.size());
            list(number, true);
        }
    }

    public BlockLayout layout() {
        return layout;
    }

    public BlockHoldIndex holds() {
        return holds;
    }

    /** True if the unit's block stays in the pool, and is neither bound nor resting. */
    public boolean isBindable(long unit, long nowMillis) {
        BlockRow row = row(unit);
        return layout.stays(unit) && (row == null || !row.isInUse(nowMillis));
    }

    /** Returns the row of the unit's block, or null. */
    public @Nullable BlockRow row(long unit) {
        return rows[layout.number(unit)];
    }

    public void setRow(long block, @Nullable BlockRow row) {
        int number = layout.number(block);
        list(number, false);
        resting.remove(number);
        rows[number] = row;
        holds.setGateway(number, row == null ? "" : row.gateway());
        if (row != null && !row.isBound()) {
            resting.add(number);
        }
        list(number, true);
    }

    /** Records that a unit has become free (1) or taken (-1). */
    public void addFree(long unit, int change) {
        int number = layout.number(unit);
        list(number, false);
        free[number] += change;
        list(number, true);
    }

    /**
     * Returns a free unit of the BNG's lowest block that has one, or {@link UnitBitmap#NONE}.
     *
     * @param search returns a free unit of a block, or {@code NONE} if wide prefixes cover them all
     */
    public long nextInBound(String gateway, WidePrefixIndex widePrefixes, LongUnaryOperator search) {
        RoaringBitmap blocks = withRoom.get(gateway);
        return blocks == null ? UnitBitmap.NONE : next(blocks, widePrefixes, search);
    }

    /** Like {@link #nextInBound}, for the bindable block with the most free units, and the lowest on a tie. */
    public long nextInBindable(long nowMillis, WidePrefixIndex widePrefixes, LongUnaryOperator search) {
        while (!resting.isEmpty() && restsUntilMillis(resting.first()) <= nowMillis) {
            int number = resting.first();
            resting.remove(number);
            list(number, true);
        }
        return next(bindable, widePrefixes, search);
    }

    private long next(RoaringBitmap blocks, WidePrefixIndex widePrefixes, LongUnaryOperator search) {
        for (PeekableIntIterator each = blocks.getIntIterator(); each.hasNext(); ) {
            int element = each.next();
            long block = layout.blockAt(element & NUMBER_MASK);
            long unit = search.applyAsLong(block);
            if (unit != UnitBitmap.NONE) {
                return unit;
            }
            long lastCovered = Math.min(widePrefixes.lastCovered(block), layout.blockAt(free.length) - 1);
            if (lastCovered >= block + layout.size()) { // one prefix may cover thousands of blocks
                each.advanceIfNeeded((element & ~NUMBER_MASK) | layout.number(lastCovered));
            }
        }
        return UnitBitmap.NONE;
    }

    /** Adds the block to the set that its row and its free units select, or removes it from that set. */
    private void list(int number, boolean isListed) {
        BlockRow row = rows[number];
        if (free[number] == 0) {
            return;
        }
        if (row != null && row.isBound()) {
            RoaringBitmap blocks = withRoom.computeIfAbsent(row.gateway(), gateway -> new RoaringBitmap());
            set(blocks, number, isListed);
            if (blocks.isEmpty()) {
                withRoom.remove(row.gateway());
            }
        } else if (!resting.contains(number) && layout.stays(layout.blockAt(number))) {
            set(bindable, (layout.size() - free[number]) << NUMBER_BITS | number, isListed);
        }
    }

    private static void set(RoaringBitmap set, int element, boolean isListed) {
        if (isListed) {
            set.add(element);
        } else {
            set.remove(element);
        }
    }

    private long restsUntilMillis(int number) {
        BlockRow row = rows[number];
        return row == null ? 0 : row.restsUntilMillis();
    }
}
