package io.nexus.statemachine.model;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Divides a pool into <em>blocks</em>: aligned prefixes that can each be bound to one BNG, which then announces the block
 * instead of a host route for each address in it. A block is a routing hint and never decides who may hold an address.
 *
 * <p>A block is identified by its first unit. {@link AddressPlan} maps aligned units to aligned prefixes, and a resize keeps
 * the unit numbers, so a resize also keeps the blocks.
 */
public final class BlockLayout {
    /** How long a BNG may still announce a block that has been released, or whose binding may have been lost. */
    public static final long REST_MILLIS = 3_600_000;

    private static final int UNIT_BITS_MIN = 2;
    private static final int UNIT_BITS_MAX = 16;
    private static final int BLOCK_BITS_MAX = 16;

    private final AddressPlan plan;
    private final int length;
    private final int unitBits;

    private BlockLayout(PoolSpec spec) {
        plan = AddressPlan.of(spec);
        length = spec.options().blockLength();
        unitBits = spec.unitLength() - length;
    }

    /** Returns null if the pool has no block length, or one with a {@link #problem}. */
    public static @Nullable BlockLayout of(PoolSpec spec) {
        return spec.options().blockLength() == 0 || problem(spec) != null ? null : new BlockLayout(spec);
    }

    /** Returns why the pool cannot have its block length, or null. */
    public static @Nullable String problem(PoolSpec spec) {
        int length = spec.options().blockLength();
        int widest = spec.extent().widest().length();
        int shortest = Math.max(spec.staying().length(), spec.unitLength() - UNIT_BITS_MAX);
        int longest = Math.min(spec.unitLength() - UNIT_BITS_MIN, widest + BLOCK_BITS_MAX);
        if (length == 0 || (length >= shortest && length <= longest)) {
            return null;
        }
        String limits = "a block lies inside the pool and has 4 to 65,536 addresses or prefixes, and a pool has at most"
                + " 65,536 blocks";
        return shortest > longest
                ? "cannot be set for " + spec.stayingText() + ": " + limits
                : "must be between " + shortest + " and " + longest + ", not " + length + ": " + limits;
    }

    /** Returns the prefix length of a block. */
    public int length() {
        return length;
    }

    /** Returns the number of units in a block. */
    public int size() {
        return 1 << unitBits;
    }

    /** Returns the number of blocks, including those that are not {@linkplain #stays inside} the pool. */
    public int count() {
        return (int) (plan.unitCount() >>> unitBits);
    }

    /** Returns the position of the unit's block, from 0 to {@code count() - 1}. */
    public int number(long unit) {
        return (int) (unit >>> unitBits);
    }

    /** Returns the first unit of the block at a position. */
    public long blockAt(int number) {
        return (long) number << unitBits;
    }

    /** Returns the first unit of the unit's block. */
    public long blockOf(long unit) {
        return blockAt(number(unit));
    }

    /** Returns the first unit of the block with this prefix, or empty unless the pool owns all of such a block. */
    public OptionalLong block(Prefix prefix) {
        OptionalLong unit =
                prefix.length() == length ? plan.unitContaining(prefix.firstAddress()) : OptionalLong.empty();
        return unit.isPresent() && isOwned(unit.getAsLong())
                ? OptionalLong.of(blockOf(unit.getAsLong()))
                : OptionalLong.empty();
    }

    /** Returns the prefix of the unit's block. */
    public Prefix prefix(long unit) {
        Prefix inside = plan.prefix(unit);
        return Prefix.masked(inside.family(), inside.hi(), inside.lo(), length);
    }

    /** True if the pool keeps all of the unit's block, so that the block may be bound. It may contain exclusions. */
    public boolean stays(long unit) {
        return covers(plan.stayingUnits(), unit);
    }

    /** True if the pool owns all of the unit's block. A shrinking pool may be about to give it up. */
    public boolean isOwned(long unit) {
        return covers(plan.ownUnits(), unit);
    }

    private boolean covers(List<UnitRange> ranges, long unit) {
        long first = blockOf(unit);
        for (UnitRange range : ranges) {
            if (range.contains(first)) {
                return range.contains(first + size() - 1);
            }
        }
        return false;
    }
}
