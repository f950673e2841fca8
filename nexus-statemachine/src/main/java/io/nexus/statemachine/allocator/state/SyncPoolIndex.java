package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the pools that matter to the call of a BNG that synchronizes, so that a call every ten seconds does not visit all pools.
 * Each part is built from the pools when it is first needed, and a result depends only on the pools' present state. A replica that
 * has just restarted therefore gets the same results as the others. Single-threaded.
 */
public final class SyncPoolIndex {

    private final NavigableMap<Integer, PoolState> pools;

    /** By gateway id, at least the pools that the BNG uses. Only BNGs that synchronize have an entry. Never iterated. */
    private final Map<String, RoaringBitmap> used = new HashMap<>();

    private @Nullable Summary summary;

    /**
     * @param open the pools that are neither sealed nor being restored
     * @param waiting the pools that may await a call or table of a BNG which has nothing in them
     * @param byLatestLoss the pools that have ever lost writes
     */
    private record Summary(RoaringBitmap open, RoaringBitmap waiting, List<PoolState> byLatestLoss) {}

    SyncPoolIndex(NavigableMap<Integer, PoolState> pools) {
        this.pools = pools;
    }

    void clear() {
        used.clear();
        summary = null;
    }

    /** Notes that a pool is new, or that something has changed of which the {@link Summary} is made. */
    void onPoolChanged() {
        summary = null;
    }

    /** Notes that a pool has got a row or a claim of a BNG. */
    void onUse(int instance, String gateway) {
        RoaringBitmap known = used.get(gateway);
        if (known != null) {
            known.add(instance);
        }
    }

    /** Frees the memory for a BNG that no longer synchronizes. */
    public void forget(String gateway) {
        used.remove(gateway);
    }

    /** Returns those of these pools that are neither sealed nor being restored, as a new bitmap. */
    public RoaringBitmap open(PoolRanges named) {
        return RoaringBitmap.and(summary().open, named.instances());
    }

    /** Returns the pools in which a BNG that synchronizes has a row or a claim. */
    public List<PoolState> usedBy(String gateway) {
        return statesOf(instancesUsedBy(gateway));
    }

    /**
     * Returns those of the reached pools that the BNG uses or that wait, and the one with the latest loss of writes, because a
     * table is due after that loss.
     */
    public List<PoolState> relevantTo(String gateway, RoaringBitmap reached) {
        RoaringBitmap relevant = RoaringBitmap.or(instancesUsedBy(gateway), summary().waiting);
        relevant.and(reached);
        summary().byLatestLoss.stream()
                .filter(pool -> reached.contains(pool.instance()))
                .findFirst()
                .ifPresent(pool -> relevant.add(pool.instance()));
        return statesOf(relevant);
    }

    /** Returns these pools, which must exist, in the order of their instances. */
    public List<PoolState> statesOf(RoaringBitmap instances) {
        return instances.stream()
                .mapToObj(instance -> Objects.requireNonNull(pools.get(instance)))
                .toList();
    }

    private RoaringBitmap instancesUsedBy(String gateway) {
        Bng bng = Bng.ofApi(gateway);
        RoaringBitmap known = used.get(gateway);
        RoaringBitmap current = select(
                known == null ? pools.values() : statesOf(known),
                pool -> pool.bngTable().get(bng) != null || pool.bngs().claims().contains(gateway));
        used.put(gateway, current);

        return current;
    }

    private Summary summary() {

        if (summary == null) {
            summary = new Summary(
                    select(pools.values(), pool -> !pool.isSealed() && !pool.isRestoring()),
                    select(pools.values(), SyncPoolIndex::waits),
                    pools.values().stream()
                            .filter(pool -> pool.lostWrites().hasOccurred())
                            .sorted(Comparator.comparing(PoolState::lostWrites, LostWrites.LATEST_REPAIR_FIRST))
                            .toList());
        }
        return summary;
    }

    private static boolean waits(PoolState pool) {
        return pool.lostWrites().collectsEvidence() || !pool.awaitedTables().equals(AwaitedTablesRow.NONE);
    }

    private static RoaringBitmap select(Iterable<PoolState> pools, Predicate<PoolState> test) {
        RoaringBitmap selected = new RoaringBitmap();
        for (PoolState pool : pools) {
            if (test.test(pool)) {
                selected.add(pool.instance());
            }
        }
        return selected;
    }
}
