package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Finds the oldest or newest soft hold in a BNG's {@linkplain BlockLayout blocks}, in the order of a {@link ReuseQueue}. A <em>soft
 * hold</em> keeps a released unit for its last holder until another subscriber needs it.
 *
 * <p>Each block orders its holds, and each BNG orders the oldest holds of its blocks. {@link #first}, a change of a hold and
 * a change of a binding therefore take logarithmic time. Only a pool with lost writes searches for the newest
 * hold, which visits each of the BNG's blocks. The unbound blocks count as one BNG with an empty gateway id. Single-threaded.
 */
public final class BlockHoldIndex {
    private final BlockLayout layout;
    // These three maps are never iterated. A block's key is its number.
    private final Map<Integer, NavigableSet<Hold>> holdsByBlock = new HashMap<>();
    private final Map<Integer, String> gatewayByBlock = new HashMap<>();
    private final Map<String, NavigableSet<Hold>> oldestByGateway = new HashMap<>();
    /** By unit, the holds that a search has found unusable. This is a cache, so replicas may differ in it. */
    private final NavigableMap<Long, Hold> skipped = new TreeMap<>();

    // The counts include skipped holds, so all replicas agree on them.
    private final int[] countByBlock;
    private final Map<String, Integer> countByGateway = new HashMap<>();

    private record Hold(long second, long unit) implements Comparable<Hold> {
        @Override
        public int compareTo(Hold other) {
            return second != other.second ? Long.compare(second, other.second) : Long.compare(unit, other.unit);
        }
    }

    BlockHoldIndex(BlockLayout layout) {
        this.layout = layout;
        this.countByBlock = new int[layout.count()];
    }

    /** Adds a hold whose quarantine ends in this second. */
    void add(long unit, long second) {
        count(layout.number(unit), 1);
        enqueue(new Hold(second, unit));
    }

    void remove(long unit, long second) {
        count(layout.number(unit), -1);
        if (skipped.remove(unit) == null) {
            dequeue(new Hold(second, unit));
        }
    }

    /** Records the gateway id of a block's BNG, which is empty if the block is not bound. */
    void setGateway(int block, String gateway) {
        if (!gateway.equals(gatewayByBlock.getOrDefault(block, ""))) {
            listOldest(block, false);
            int holds = countByBlock[block];
            count(block, -holds);
            gatewayByBlock.put(block, gateway);
            count(block, holds);
            listOldest(block, true);
        }
    }

    /**
     * Returns the unit of the BNG's oldest usable hold, or {@link UnitBitmap#NONE}. The index tests an unusable unit only once,
     * so the caller must call {@link #stopSkipping} when the unit may be usable again.
     */
    public long first(String gateway, LongPredicate isUnusable) {
        for (var oldest = oldestByGateway.get(gateway); oldest != null; oldest = oldestByGateway.get(gateway)) {
            Hold hold = oldest.first();
            if (!isUnusable.test(hold.unit)) {
                return hold.unit;
            }
            skip(hold);
        }
        return UnitBitmap.NONE;
    }

    /** Like {@link #first}, for the newest hold whose quarantine ended before the second of this time. */
    public long lastBefore(String gateway, long millis, LongPredicate isUnusable) {
        Hold limit = new Hold(TimeUnit.MILLISECONDS.toSeconds(millis), 0);
        Hold newest = null;
        for (Hold oldest : List.copyOf(oldestByGateway.getOrDefault(gateway, Collections.emptyNavigableSet()))) {
            NavigableSet<Hold> holds = Objects.requireNonNull(holdsByBlock.get(layout.number(oldest.unit)));
            Hold hold = holds.lower(limit);
            while (hold != null && isUnusable.test(hold.unit)) {
                skip(hold);
                hold = holds.lower(limit);
            }
            if (hold != null && (newest == null || hold.compareTo(newest) > 0)) {
                newest = hold;
            }
        }
        return newest == null ? UnitBitmap.NONE : newest.unit;
    }

    /** Returns the gateway ids of the BNGs that have holds: the one with the most first, and by id on a tie. */
    public List<String> gatewaysByHoldCount() {
        return countByGateway.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    void stopSkipping(UnitRange range) {
        Map<Long, Hold> inRange = skipped.subMap(range.first(), true, range.last(), true);
        inRange.values().forEach(this::enqueue);
        inRange.clear();
    }

    private void count(int block, int change) {
        if (change != 0) {
            countByBlock[block] += change;
            countByGateway.merge(
                    gatewayByBlock.getOrDefault(block, ""),
                    change,
                    (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    private void skip(Hold hold) {
        dequeue(hold);
        skipped.put(hold.unit, hold);
    }

    private void enqueue(Hold hold) {
        int block = layout.number(hold.unit);
        listOldest(block, false);
        holdsByBlock.computeIfAbsent(block, number -> new TreeSet<>()).add(hold);
        listOldest(block, true);
    }

    private void dequeue(Hold hold) {
        int block = layout.number(hold.unit);
        listOldest(block, false);
        removeFrom(holdsByBlock, block, hold);
        listOldest(block, true);
    }

    /** Adds the block's oldest hold to its BNG's set, or removes it from that set. */
    private void listOldest(int block, boolean isListed) {
        NavigableSet<Hold> holds = holdsByBlock.get(block);
        String gateway = gatewayByBlock.getOrDefault(block, "");
        if (holds == null) {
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
