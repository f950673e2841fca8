package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Finds the oldest soft hold in a BNG's {@linkplain BlockLayout blocks}, in the order of a {@link ReuseQueue}. A <em>soft
 * hold</em> keeps a released unit for its last holder until another subscriber needs it.
 *
 * <p>Each block orders its holds, and each BNG orders the oldest holds of its blocks. A search, a change of a hold and a change
 * of a binding therefore take logarithmic time. Single-threaded.
 */
final class BlockHoldIndex {
    private final BlockLayout layout;
    // These three maps are never iterated. A block's key is its number.
    private final Map<Integer, NavigableSet<Hold>> holdsByBlock = new HashMap<>();
    private final Map<Integer, String> gatewayByBlock = new HashMap<>();
    private final Map<String, NavigableSet<Hold>> oldestByGateway = new HashMap<>();
    /** By unit, the holds that a search has found unusable. This is a cache, so replicas may differ in it. */
    private final NavigableMap<Long, Hold> skipped = new TreeMap<>();

    private record Hold(long second, long unit) implements Comparable<Hold> {
        @Override
        public int compareTo(Hold other) {
            return second != other.second ? Long.compare(second, other.second) : Long.compare(unit, other.unit);
        }
    }

    BlockHoldIndex(BlockLayout layout) {
        this.layout = layout;
    }

    /** Adds a hold whose quarantine ends in this second. */
    void add(long unit, long second) {
        int block = layout.number(unit);
        listOldest(block, false);
        holdsByBlock.computeIfAbsent(block, number -> new TreeSet<>()).add(new Hold(second, unit));
        listOldest(block, true);
    }

    void remove(long unit, long second) {
        if (skipped.remove(unit) == null) {
            int block = layout.number(unit);
            listOldest(block, false);
            removeFrom(holdsByBlock, block, new Hold(second, unit));
            listOldest(block, true);
        }
    }

    /** Records the gateway id of a block's BNG, which is empty if the block is not bound. */
    void setGateway(int block, String gateway) {
        if (!gateway.equals(gatewayByBlock.getOrDefault(block, ""))) {
            listOldest(block, false);
            gatewayByBlock.put(block, gateway);
            listOldest(block, true);
        }
    }

    /**
     * Returns the unit of the BNG's oldest usable hold, or {@link UnitBitmap#NONE}. The index tests an unusable unit only once,
     * so the caller must call {@link #stopSkipping} when the unit may be usable again.
     */
    long first(String gateway, LongPredicate isUnusable) {
        for (var oldest = oldestByGateway.get(gateway); oldest != null; oldest = oldestByGateway.get(gateway)) {
            Hold hold = oldest.first();
            if (!isUnusable.test(hold.unit)) {
                return hold.unit;
            }
            remove(hold.unit, hold.second);
            skipped.put(hold.unit, hold);
        }
        return UnitBitmap.NONE;
    }

    void stopSkipping(UnitRange range) {
        Map<Long, Hold> inRange = skipped.subMap(range.first(), true, range.last(), true);
        inRange.values().forEach(hold -> add(hold.unit, hold.second));
        inRange.clear();
    }

    /** Adds the block's oldest hold to its BNG's set, or removes it from that set. */
    private void listOldest(int block, boolean isListed) {
        NavigableSet<Hold> holds = holdsByBlock.get(block);
        String gateway = gatewayByBlock.getOrDefault(block, "");
        if (holds == null || gateway.isEmpty()) {
            return;
        }
        if (isListed) {
            oldestByGateway.computeIfAbsent(gateway, id -> new TreeSet<>()).add(holds.first());
        } else {
            removeFrom(oldestByGateway, gateway, holds.first());
        }
    }

    private static <K> void removeFrom(Map<K, NavigableSet<Hold>> sets, K key, Hold hold) {
        NavigableSet<Hold> holds = sets.get(key);
        Invariant.check(holds != null && holds.remove(hold), "unit %d is not among its block's holds", hold.unit);
        if (holds != null && holds.isEmpty()) {
            sets.remove(key);
        }
    }
}
