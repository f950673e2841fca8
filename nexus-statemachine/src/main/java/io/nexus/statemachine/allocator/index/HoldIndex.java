package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes the units of a pool that are on hold or quarantined, in the order in which the pool reuses them when it has
 * no free unit. Single-threaded.
 */
public final class HoldIndex {
    private final RoaringBitmap units = new RoaringBitmap();
    private final ReuseQueue yielding = new ReuseQueue();
    private final ReuseQueue kept = new ReuseQueue();
    private final ReuseQueue suspect = new ReuseQueue();
    private final ReuseQueue probable = new ReuseQueue();
    private final RoaringBitmap declined = new RoaringBitmap();
    private final Map<String, List<Long>> declineTimes = new HashMap<>(); // by subscriber; never iterated
    private final Map<Bng, RoaringBitmap> trustedRestarts = new HashMap<>(); // never iterated
    private final Map<Bng, RoaringBitmap> withheld = new HashMap<>();
    private final Map<String, Integer> unstarted = new HashMap<>(); // by subscriber; never iterated
    private long count;
    private final RoaringBitmap suspects = new RoaringBitmap();
    private final RoaringBitmap notAwaited = new RoaringBitmap();
    private final RoaringBitmap stopped = new RoaringBitmap();
    private @Nullable BlockHoldIndex byBlock;

    /**
     * Copies the soft holds that are not withheld into a new index of the pool's blocks, and keeps them current there. The caller
     * must call this after each {@link #withhold}. Null means no blocks.
     */
    public void copyTo(@Nullable BlockIndex blocks) {
        byBlock = blocks == null ? null : blocks.holds();
        if (byBlock != null) {
            yielding.forEach(byBlock::add);
        }
    }

    public long suspectCount() {
        return suspects.getLongCardinality();
    }

    /** Returns the live bitmap, which the caller must not modify. */
    public RoaringBitmap suspects() {
        return suspects;
    }

    /** Counts those of the suspect units for which a deletion or shrink must wait. */
    public long countAwaited(RoaringBitmap suspectUnits) {
        return RoaringBitmap.andNot(suspectUnits, notAwaited).getLongCardinality();
    }

    /** Of the suspect units with a probable or else an inferred end, returns the one that another line may get first. */
    public long firstSuspect(boolean isProbable, LongPredicate isInUse) {
        return (isProbable ? probable : suspect).first(isInUse);
    }

    /** Returns the first wanted unit among the {@code limit} oldest probable ends. */
    public long firstProbableAmong(int limit, LongPredicate isInUse, LongPredicate isWanted) {
        return probable.firstAmong(limit, isInUse, isWanted);
    }

    private ReuseQueue queueOf(Suspicion suspicion) {
        return suspicion.cause().isProbable() ? probable : suspect;
    }

    /** Returns the units that a decline has quarantined. The caller must not modify them. */
    public RoaringBitmap declined() {
        return declined;
    }

    /** Returns when the subscriber declined those of its addresses, in no particular order. */
    public List<Long> declineTimes(String subscriber) {
        return declineTimes.getOrDefault(subscriber, List.of());
    }

    /** Returns a unit that a restart of the BNG has made suspect without reserving it, or {@link UnitBitmap#NONE}. */
    public long firstOfRestart(Bng bng) {
        RoaringBitmap ofBng = trustedRestarts.get(bng);
        return ofBng == null ? UnitBitmap.NONE : Integer.toUnsignedLong(ofBng.first());
    }

    /** Returns the units that are withheld because a session of the BNG may use them. The caller must not modify them. */
    public RoaringBitmap withheldFor(Bng bng) {
        return withheld.getOrDefault(bng, new RoaringBitmap());
    }

    /** Returns the BNGs for which units are withheld, in no defined order. */
    public Stream<Bng> bngsOfWithheld() {
        return withheld.keySet().stream();
    }

    /** Counts the subscriber's withheld units whose login has had no Start. */
    public int countUnstarted(String subscriber) {
        return unstarted.getOrDefault(subscriber, 0);
    }

    /** True if the unit is suspect only because its last Stop was no proof. */
    public boolean isStopped(long unit) {
        return stopped.contains((int) unit);
    }

    public long count() {
        return count;
    }

    public boolean contains(long unit) {
        return units.contains((int) unit);
    }

    /** Returns the live bitmap, which the caller must not modify. */
    public RoaringBitmap units() {
        return units;
    }

    /** Of the units that any subscriber may get if the pool needs them, returns the one whose quarantine ends first. */
    public long firstYielding(LongPredicate isInUse) {
        return yielding.first(isInUse);
    }

    /** Like {@link #firstYielding}, but prefers the unit whose quarantine has ended last. */
    public long lastYielding(long nowMillis, LongPredicate isInUse) {
        long unit = yielding.lastBefore(nowMillis, isInUse);
        return unit != UnitBitmap.NONE ? unit : yielding.first(isInUse);
    }

    /** Returns the first wanted unit among the {@code limit} that {@link #firstYielding} would return next. */
    public long firstYieldingAmong(int limit, LongPredicate isInUse, LongPredicate isWanted) {
        return yielding.firstAmong(limit, isInUse, isWanted);
    }

    /** Of the units that are kept for their last holder, returns the one that becomes free first. */
    public long firstKept(LongPredicate isInUse) {
        return kept.first(isInUse);
    }

    /** Tells {@link #firstYielding} and {@link #firstKept} that these units may no longer be in use. */
    public void stopSkipping(UnitRange range) {
        yielding.stopSkipping(range);
        kept.stopSkipping(range);
        suspect.stopSkipping(range);
        probable.stopSkipping(range);
        if (byBlock != null) {
            byBlock.stopSkipping(range);
        }
    }

    /** Excludes the units that the pool never chooses from {@link #firstYielding} and {@link #firstKept}. */
    public void withhold(AddressPlan plan) {
        RoaringBitmap offLimits = new RoaringBitmap();
        for (UnitRange range : plan.offLimits()) {
            offLimits.add(range.first(), range.last() + 1);
        }
        yielding.withhold(offLimits);
        kept.withhold(offLimits);
        suspect.withhold(offLimits);
        probable.withhold(offLimits);
    }

    public void add(long unit, FormerRow former) {
        Invariant.check(units.checkedAdd((int) unit), "unit %d is already in the hold index", unit);
        count++;
        if (former.isDecline()) {
            declined.add((int) unit);
            declineTimes
                    .computeIfAbsent(former.holder().subscriber(), key -> new ArrayList<>())
                    .add(former.endedAtMillis());
        }
        if (former.suspicion() != null) {
            queueOf(former.suspicion()).add(unit, former.reusableAtMillis());
            suspects.add((int) unit);
            if (former.awaitsUnknownSession()) {
                stopped.add((int) unit);
            }
            if (!former.suspicion().isAwaited()) {
                notAwaited.add((int) unit);
            }
            flipSuspect(unit, former, 1);
            return;
        }
        switch (former.kind()) {
            case KEPT -> kept.add(unit, former.freeAtMillis());
            case YIELDING, RESTING -> {
                yielding.add(unit, former.restedAtMillis());
                if (byBlock != null && !yielding.isWithheld(unit)) {
                    byBlock.add(unit, TimeUnit.MILLISECONDS.toSeconds(former.restedAtMillis()));
                }
            }
            case DECLINED -> {}
        }
    }

    public void remove(long unit, FormerRow former) {
        Invariant.check(units.checkedRemove((int) unit), "unit %d is not in the hold index", unit);
        count--;
        if (former.isDecline()) {
            declined.remove((int) unit);
            declineTimes.computeIfPresent(former.holder().subscriber(), (key, times) -> {
                times.remove(Long.valueOf(former.endedAtMillis()));
                return times.isEmpty() ? null : times;
            });
        }
        if (former.suspicion() != null) {
            queueOf(former.suspicion()).remove(unit, former.reusableAtMillis());
            suspects.remove((int) unit);
            stopped.remove((int) unit);
            notAwaited.remove((int) unit);
            flipSuspect(unit, former, -1);
            return;
        }
        switch (former.kind()) {
            case KEPT -> kept.remove(unit, former.freeAtMillis());
            case YIELDING, RESTING -> {
                yielding.remove(unit, former.restedAtMillis());
                if (byBlock != null && !yielding.isWithheld(unit)) {
                    byBlock.remove(unit, TimeUnit.MILLISECONDS.toSeconds(former.restedAtMillis()));
                }
            }
            case DECLINED -> {}
        }
    }

    /** Adds the unit to the indexes of its BNG and its subscriber, or with the sign -1 removes it. */
    private void flipSuspect(long unit, FormerRow former, int sign) {
        Suspicion suspicion = Objects.requireNonNull(former.suspicion());
        if (suspicion.trustsRestart()) {
            flip(trustedRestarts, suspicion.bng(), unit);
        }
        if (suspicion.withholding() != null) {
            flip(withheld, suspicion.bng(), unit);
            if (suspicion.cause() == Suspicion.Cause.NO_START) {
                unstarted.merge(former.holder().subscriber(), sign, (a, b) -> a + b == 0 ? null : a + b);
            }
        }
    }

    private static void flip(Map<Bng, RoaringBitmap> byBng, Bng bng, long unit) {
        RoaringBitmap ofBng = byBng.computeIfAbsent(bng, key -> new RoaringBitmap());
        ofBng.flip((int) unit);
        if (ofBng.isEmpty()) {
            byBng.remove(bng);
        }
    }
}
