package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes the units of a pool that are on hold or quarantined, in the order in which the pool reuses them when it has
 * no free unit. Single-threaded.
 */
final class HoldIndex {
    private final RoaringBitmap units = new RoaringBitmap();
    private final ReuseQueue yielding = new ReuseQueue();
    private final ReuseQueue kept = new ReuseQueue();
    private final ReuseQueue suspect = new ReuseQueue();
    private final Map<Bng, RoaringBitmap> trustedRestarts = new HashMap<>(); // never iterated
    private long count;
    private final RoaringBitmap suspects = new RoaringBitmap();
    private final RoaringBitmap releasedSuspects = new RoaringBitmap();
    private @Nullable BlockHoldIndex byBlock;

    /**
     * Copies the soft holds that are not withheld into a new index of the pool's blocks, and keeps them current there. The caller
     * must call this after each {@link #withhold}. Null means no blocks.
     */
    void copyTo(@Nullable BlockIndex blocks) {
        byBlock = blocks == null ? null : blocks.holds();
        if (byBlock != null) {
            yielding.forEach(byBlock::add);
        }
    }

    long suspectCount() {
        return suspects.getLongCardinality();
    }

    /** Returns the live bitmap, which the caller must not modify. */
    RoaringBitmap suspects() {
        return suspects;
    }

    /** True if a unit is suspect {@linkplain Suspicion#isFromRelease because of a release}. */
    boolean hasReleasedSuspects() {
        return !releasedSuspects.isEmpty();
    }

    /** Counts those of the suspect units for which a deletion or shrink must wait. */
    long countAwaited(RoaringBitmap suspectUnits) {
        return RoaringBitmap.andNot(suspectUnits, releasedSuspects).getLongCardinality();
    }

    /** Returns the suspect unit that another line may get first. */
    long firstSuspect(LongPredicate isInUse) {
        return suspect.first(isInUse);
    }

    /** Returns a unit that a restart of the BNG has made suspect without reserving it, or {@link UnitBitmap#NONE}. */
    long firstOfRestart(Bng bng) {
        RoaringBitmap ofBng = trustedRestarts.get(bng);
        return ofBng == null ? UnitBitmap.NONE : Integer.toUnsignedLong(ofBng.first());
    }

    long count() {
        return count;
    }

    boolean contains(long unit) {
        return units.contains((int) unit);
    }

    /** Returns the live bitmap, which the caller must not modify. */
    RoaringBitmap units() {
        return units;
    }

    /** Of the units that any subscriber may get if the pool needs them, returns the one whose quarantine ends first. */
    long firstYielding(LongPredicate isInUse) {
        return yielding.first(isInUse);
    }

    /** Like {@link #firstYielding}, but prefers the unit whose quarantine has ended last. */
    long lastYielding(long nowMillis, LongPredicate isInUse) {
        long unit = yielding.lastBefore(nowMillis, isInUse);
        return unit != UnitBitmap.NONE ? unit : yielding.first(isInUse);
    }

    /** Returns the first wanted unit among the {@code limit} that {@link #firstYielding} would return next. */
    long firstYieldingAmong(int limit, LongPredicate isInUse, LongPredicate isWanted) {
        return yielding.firstAmong(limit, isInUse, isWanted);
    }

    /** Of the units that are kept for their last holder, returns the one that becomes free first. */
    long firstKept(LongPredicate isInUse) {
        return kept.first(isInUse);
    }

    /** Tells {@link #firstYielding} and {@link #firstKept} that these units may no longer be in use. */
    void stopSkipping(UnitRange range) {
        yielding.stopSkipping(range);
        kept.stopSkipping(range);
        suspect.stopSkipping(range);
        if (byBlock != null) {
            byBlock.stopSkipping(range);
        }
    }

    /** Excludes the units that the pool never chooses from {@link #firstYielding} and {@link #firstKept}. */
    void withhold(AddressPlan plan) {
        RoaringBitmap withheld = new RoaringBitmap();
        for (UnitRange range : plan.offLimits()) {
            withheld.add(range.first(), range.last() + 1);
        }
        yielding.withhold(withheld);
        kept.withhold(withheld);
        suspect.withhold(withheld);
    }

    void add(long unit, FormerRow former) {
        Invariant.check(units.checkedAdd((int) unit), "unit %d is already in the hold index", unit);
        count++;
        if (former.suspicion() != null) {
            suspect.add(unit, former.reusableAtMillis());
            suspects.add((int) unit);
            if (former.suspicion().isFromRelease()) {
                releasedSuspects.add((int) unit);
            }
            flipRestart(unit, former);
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

    void remove(long unit, FormerRow former) {
        Invariant.check(units.checkedRemove((int) unit), "unit %d is not in the hold index", unit);
        count--;
        if (former.suspicion() != null) {
            suspect.remove(unit, former.reusableAtMillis());
            suspects.remove((int) unit);
            releasedSuspects.remove((int) unit);
            flipRestart(unit, former);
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

    /** Adds the unit to those of its restart, or removes it if it is among them. */
    private void flipRestart(long unit, FormerRow former) {
        Suspicion suspicion = Objects.requireNonNull(former.suspicion());
        if (suspicion.trustsRestart()) {
            RoaringBitmap ofBng = trustedRestarts.computeIfAbsent(suspicion.bng(), bng -> new RoaringBitmap());
            ofBng.flip((int) unit);
            if (ofBng.isEmpty()) {
                trustedRestarts.remove(suspicion.bng());
            }
        }
    }
}
