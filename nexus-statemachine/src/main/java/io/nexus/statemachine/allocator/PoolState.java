package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.FormerRow;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** What the owner derives from the rows of one pool instance. Single-threaded. */
final class PoolState {
    /** Beyond this the causal lengths of a pool instance are used up: a billion changes of hands. */
    private static final int FLOOR_MAX = Integer.MAX_VALUE - 3;

    private static final long UNSIGNED = 0xffff_ffffL;

    private PoolEntry entry;
    private AddressPlan plan;
    /** Where the next free unit is sought: taken are those withheld, given, left or reserved. */
    private UnitBitmap units;

    private final RoaringBitmap given = new RoaringBitmap();
    private final HoldIndex leftovers = new HoldIndex();
    private final Reservations reservations = new Reservations();
    private final RoaringBitmap reserved = new RoaringBitmap();
    private final GatewaySessions sessions = new GatewaySessions();
    private final BngIndex bngs = new BngIndex();
    private long allocated;
    private boolean sealed;
    private int floor;
    private long cursor;
    private int crossed;
    private boolean filling;
    private byte @Nullable [] storedCounters;

    /** Throws IllegalArgumentException for a pool that the catalogue should not have let in. */
    PoolState(PoolEntry entry, boolean sealed) {
        this.entry = entry;
        this.plan = AddressPlan.of(entry.spec());
        this.units = UnitBitmap.of(plan);
        this.sealed = sealed;
        leftovers.withhold(plan);
    }

    /**
     * A later revision. Units that it withholds and that are given stay given until they end.
     *
     * <p>Takes as long as going through all units that are taken: a second for a full pool of a /8.
     *
     * @param next of the same instance; its units have the same numbers
     */
    void amend(PoolEntry next) {
        plan = AddressPlan.of(next.spec()); // throws, before anything is changed, what the constructor throws
        entry = next;
        units = UnitBitmap.of(plan);
        leftovers.withhold(plan);
        cursor = cursor < plan.unitCount() ? cursor : 0;
        for (RoaringBitmap taken : List.of(given, leftovers.units(), reserved)) {
            taken.forEach((int unit) -> occupy(unit & UNSIGNED));
        }
    }

    int instance() {
        return entry.instance();
    }

    PoolEntry entry() {
        return entry;
    }

    AddressPlan plan() {
        return plan;
    }

    boolean isSealed() {
        return sealed;
    }

    void seal() {
        Invariant.check(!sealed && allocated() == 0, "pool %d cannot be sealed", instance());
        sealed = true;
    }

    PoolTerms terms() {
        return entry.spec().terms();
    }

    long allocated() {
        return allocated;
    }

    /** Units that somebody has; not to be modified. */
    RoaringBitmap given() {
        return given;
    }

    /** Units that nobody has but that are not free for everybody. */
    HoldIndex leftovers() {
        return leftovers;
    }

    /** Which of what is allocated was given through which gateway. */
    GatewaySessions sessions() {
        return sessions;
    }

    BngIndex bngs() {
        return bngs;
    }

    boolean isAllocated(long unit) {
        return isInside(unit) && given.contains((int) unit);
    }

    /** True if nobody has the unit but something is left of the last allocation. */
    boolean isFormer(long unit) {
        return isInside(unit) && leftovers.contains(unit);
    }

    boolean isInside(long unit) {
        return unit >= 0 && unit < units.units();
    }

    /**
     * The free unit that is next by the pool's policy; {@link UnitBitmap#NONE} if there is none.
     *
     * @param seed decides where to look by policy RANDOM: any number, the same on every member
     */
    long nextFree(long seed) {
        return switch (terms().policy()) {
            case ROTATE -> units.nextFree(cursor);
            case LOWEST, LRU -> units.nextFree(0);
            case RANDOM -> units.nextFree(plan.stayingUnitAt(UnitBitmap.mix(seed)));
        };
    }

    /** False once the pool instance has changed hands so often that its causal lengths are used up. */
    boolean hasCausalLengthLeft() {
        return floor < FLOOR_MAX;
    }

    /** An allocation of the pool had this causal length, decided elsewhere: what is given from now on has a larger one. */
    void hearOf(int causalLength) {
        floor = Math.max(floor, Math.min(causalLength - 1, FLOOR_MAX));
    }

    /** Of the next allocation. */
    int nextCausalLength() {
        return floor + 1;
    }

    /**
     * Takes a unit that is free, or that this is left of.
     *
     * @param inTurn it was the next by policy: the turn goes on after it
     */
    void take(long unit, @Nullable FormerRow left, boolean inTurn) {
        Invariant.check(!sealed, "allocation in the sealed pool %d", instance());
        if (left != null) {
            leftovers.remove(unit, left);
        } else {
            Invariant.check(!isAllocated(unit) && !isFormer(unit), "unit %d is taken already", unit);
        }
        occupy(unit);
        given.add((int) unit);
        allocated++;
        if (inTurn && terms().policy() == AllocPolicy.ROTATE) {
            cursor = unit + 1 == units.units() ? 0 : unit + 1;
        }
    }

    /**
     * An allocation ends.
     *
     * @param causalLength of the allocation
     * @param left null: the unit is free
     */
    void end(long unit, int causalLength, @Nullable FormerRow left) {
        Invariant.check(isPossible(causalLength), "causal length %d above floor %d", causalLength, floor);
        Invariant.check(isAllocated(unit), "unit %d is free already", unit);
        floor = Math.max(floor, causalLength + 1);
        given.remove((int) unit);
        allocated--;
        if (left == null) {
            vacate(unit);
        } else {
            leftovers.add(unit, left);
        }
    }

    /** The unit is not to be found any more. */
    private void occupy(long unit) {
        if (!units.isTaken(unit)) {
            units.set(unit);
        }
    }

    /** The unit is to be found again unless something else keeps it. */
    private void vacate(long unit) {
        int bit = (int) unit;
        boolean isKept = given.contains(bit) || leftovers.contains(unit) || reserved.contains(bit);
        if (!isKept && !plan.isWithheld(unit)) {
            units.clear(unit);
        }
    }

    /** The unit that is reserved for who asks, unless the pool withholds it since; {@link UnitBitmap#NONE}: there is none. */
    long reservedFor(Identity owner, byte[] mac) {
        long unit = reservations.of(owner, mac);
        return unit == UnitBitmap.NONE || plan.isWithheld(unit) ? UnitBitmap.NONE : unit;
    }

    Reservations reservations() {
        return reservations;
    }

    /** From now on the unit is the claimant's; its row, if it has one, does not change. */
    void reserve(long unit, Claimant claimant) {
        reservations.add(unit, claimant);
        reserved.add((int) unit);
        occupy(unit);
    }

    void unreserve(long unit) {
        reservations.remove(unit);
        reserved.remove((int) unit);
        vacate(unit);
    }

    /**
     * What was left of an allocation is something else now.
     *
     * @param after null: the unit is free
     */
    void change(long unit, FormerRow before, @Nullable FormerRow after) {
        leftovers.remove(unit, before);
        if (after == null) {
            vacate(unit);
        } else {
            leftovers.add(unit, after);
        }
    }

    /** A copy of what is known of the units from this one on. */
    Belief belief(long first) {
        long end = Math.min(units.units(), first + Belief.UNITS);
        return new Belief(
                instance(),
                entry.revision(),
                sealed,
                first,
                end,
                units.part(first, end),
                Belief.part(given, first, end),
                Belief.part(leftovers.units(), first, end),
                Belief.part(reserved, first, end),
                units.isSearchable(first, end),
                counters());
    }

    /* --------------- rows --------------- */

    /** An allocation row that was found at the start. */
    void found(long unit, AllocationRow row) {
        int causalLength = row.causalLength();
        Invariant.check(!sealed, "allocation of unit %d in the sealed pool %d", unit, instance());
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        Invariant.check(isPossible(causalLength), "causal length %d above floor %d", causalLength, floor);
        occupy(unit);
        given.add((int) unit);
        allocated++;
        sessions.changed(unit, null, row);
        bngs.changed(unit, null, row);
    }

    /** A row of what is left of an allocation that was found at the start. */
    void found(long unit, FormerRow left) {
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        Invariant.check(left.causalLength() <= floor, "causal length %d above floor %d", left.causalLength(), floor);
        occupy(unit);
        leftovers.add(unit, left);
    }

    /** A reservation that was found at the start, after the rows of the units. */
    void found(long unit, Claimant claimant) {
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        reserve(unit, claimant);
    }

    private boolean isPossible(int causalLength) {
        return (causalLength & 1) == 1 && causalLength <= floor + 1;
    }

    /** The counters row that was found at the start. */
    void found(CountersRow counters) {
        Invariant.check(storedCounters == null, "counters of pool %d twice", instance());
        Invariant.check(
                counters.size() == plan.allocatable() && counters.cursor() < plan.unitCount(),
                "counters of pool %d do not fit it: %s",
                instance(),
                counters);
        goOn(counters.floor(), counters.cursor(), counters.crossed());
        storedCounters = counters.encode();
    }

    /** Generations and the turn go on where a backup had them; before anybody has anything here. */
    void goOn(int nextFloor, long nextCursor, int nextCrossed) {
        floor = nextFloor;
        cursor = nextCursor < plan.unitCount() ? nextCursor : 0;
        crossed = nextCrossed;
    }

    CountersRow counters() {
        long leaving = Shrinking.leaving(this);
        return new CountersRow(floor, cursor, allocated, plan.allocatable(), leftovers.count(), crossed, leaving);
    }

    void fill(boolean isFilling) { // as long as it is, thresholds count as they did in its backup
        filling = isFilling;
    }

    /** A batch is over: which threshold counts as crossed from now on. */
    void settle() {
        crossed =
                filling ? crossed : terms().thresholds().crossed(crossed, Shrinking.staying(this), plan.allocatable());
    }

    /** Checks what was found at the start against itself. */
    void checkLoaded() {
        Invariant.check(storedCounters != null, "no counters of pool %d", instance());
        Invariant.check(
                Arrays.equals(storedCounters, counters().encode()),
                "pool %d has %d allocations and %d more rows, and its counters say otherwise",
                instance(),
                allocated(),
                leftovers.count());
    }

    /** The counters row as it was stored last; null if there is none yet. */
    byte @Nullable [] storedCounters() {
        return storedCounters;
    }

    void countersStored(byte @Nullable [] value) {
        storedCounters = value;
    }
}
