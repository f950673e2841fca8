package io.nexus.statemachine.allocator.state;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.GatewayIdIndex;
import io.nexus.statemachine.allocator.index.HoldIndex;
import io.nexus.statemachine.allocator.index.ReservationIndex;
import io.nexus.statemachine.allocator.index.ReuseWaitIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.index.WidePrefixIndex;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The in-memory state of one pool instance, which every voting replica derives from the pool's rows: bitmaps, indexes
 * and counters. Single-threaded.
 *
 * <p>A <em>unit</em> is the index of an address or prefix in the pool.
 *
 * <p>An allocation's generation is its {@link CausalLength}, an odd number. The pool's {@code floor} is an even number
 * above the generation of every ended allocation, and a new allocation gets {@code floor + 1}. A unit therefore never
 * has the same generation twice.
 */
public final class PoolState {
    /** The floor at which a pool instance has used up its generations, after about a billion reallocations. */
    private static final int FLOOR_MAX = Integer.MAX_VALUE - 3;

    private static final long UNSIGNED = 0xffff_ffffL;

    private PoolEntry entry;
    private AddressPlan plan;
    /** The bitmap that is searched for a free unit. Withheld, allocated, held, reserved and waiting units are taken. */
    private UnitBitmap units;

    private final RoaringBitmap allocatedUnits = new RoaringBitmap();
    private final HoldIndex holds = new HoldIndex();
    private final ReservationIndex reservations = new ReservationIndex();
    private final RoaringBitmap reserved = new RoaringBitmap();
    private final GatewayIdIndex gatewayIds = new GatewayIdIndex();
    private final BngIndex bngs = new BngIndex(this::onUse);
    private final ProvisionedIndex provisioned = new ProvisionedIndex();
    private final BngTable bngTable = new BngTable(this::onUse);
    private final WidePrefixIndex widePrefixes = new WidePrefixIndex(holds::stopSkipping);
    private final BlockTable blocks = new BlockTable();
    private final LostWrites lostWrites = new LostWrites(this::onChanged);
    private final OptedInBngs optedIn = new OptedInBngs();
    private final ReuseWaitIndex waits = new ReuseWaitIndex();
    private final Map<Long, Integer> collisions = new HashMap<>(); // rows by unit; never iterated
    private AwaitedTablesRow awaitedTables = AwaitedTablesRow.NONE;
    private @Nullable SyncPoolIndex syncIndex;
    private long allocated;
    private boolean sealed;
    private int floor;
    private long cursor;
    private int crossed;
    private boolean restoring;
    private byte @Nullable [] storedCounters;

    /** Throws IllegalArgumentException for an invalid pool, which the catalogue should have rejected. */
    public PoolState(PoolEntry entry, boolean sealed) {
        this.entry = entry;
        this.plan = AddressPlan.of(entry.spec());
        this.units = UnitBitmap.of(plan);
        this.sealed = sealed;
        holds.withhold(plan);
        if (!sealed) {
            blocks.reshape(entry.spec(), units, 0);
            holds.copyTo(blocks.index());
        }
    }

    /**
     * Applies a later revision of the pool. Allocated units that the revision withholds stay allocated until they end.
     *
     * <p>This visits every taken unit, which takes about a second for a full /8.
     *
     * @param next a revision of the same instance, in which the units have the same indexes
     * @throws IllegalArgumentException if the revision is invalid or lacks a taken unit; nothing has changed then
     */
    public void update(PoolEntry next, long nowMillis) {
        AddressPlan nextPlan = AddressPlan.of(next.spec());
        List<RoaringBitmap> takenUnits = List.of(allocatedUnits, holds.units(), reserved, waits.units());
        if (takenUnits.stream()
                .anyMatch(taken -> !taken.isEmpty() && (taken.last() & UNSIGNED) >= nextPlan.unitCount())) {
            throw new IllegalArgumentException("The revision leaves out addresses that are in use");
        }
        plan = nextPlan;
        entry = next;
        units = UnitBitmap.of(plan);
        holds.withhold(plan);
        cursor = cursor < plan.unitCount() ? cursor : 0;
        for (RoaringBitmap taken : takenUnits) {
            taken.forEach((int unit) -> take(unit & UNSIGNED));
        }
        blocks.reshape(next.spec(), units, nowMillis);
        holds.copyTo(blocks.index());
    }

    /** Keeps the segment's index current from now on. */
    void reportTo(SyncPoolIndex index) {
        syncIndex = index;
        onChanged();
    }

    private void onChanged() {
        if (syncIndex != null) {
            syncIndex.onPoolChanged();
        }
    }

    private void onUse(String gateway) {
        if (syncIndex != null) {
            syncIndex.onUse(instance(), gateway);
        }
    }

    public int instance() {
        return entry.instance();
    }

    public PoolEntry entry() {
        return entry;
    }

    public AddressPlan plan() {
        return plan;
    }

    public boolean isSealed() {
        return sealed;
    }

    public void seal() {
        Invariant.check(!sealed && allocated() == 0, "pool %d cannot be sealed", instance());
        sealed = true;
        onChanged();
        blocks.clear();
        holds.copyTo(blocks.index());
    }

    public PoolTerms terms() {
        return entry.spec().terms();
    }

    /** Returns the default lease time; 0 if the pool has none. */
    public long ttlSeconds() {
        return entry.spec().defaultTtlSeconds();
    }

    public long allocated() {
        return allocated;
    }

    /** Returns the live bitmap of allocated units, which the caller must not modify. */
    public RoaringBitmap allocatedUnits() {
        return allocatedUnits;
    }

    /** Returns the live bitmap of reserved units, which the caller must not modify. */
    public RoaringBitmap reservedUnits() {
        return reserved;
    }

    /** Returns the bitmap that is searched for a free unit, which the caller must not modify. */
    public UnitBitmap bitmap() {
        return units;
    }

    /** Counts the pool's allocations in the range that a shrink removes. */
    public long countOutside() {
        List<UnitRange> staying = plan.stayingUnits();
        if (staying.get(0).count() == plan.unitCount()) {
            return 0;
        }
        long outside = allocated;
        for (UnitRange range : staying) {
            outside -= allocatedUnits.rangeCardinality(range.first(), range.last() + 1);
        }
        return outside;
    }

    /** Returns the units that are on hold or quarantined. */
    public HoldIndex holds() {
        return holds;
    }

    /** Returns the allocated units by gateway id, and the pending cutoffs. */
    public GatewayIdIndex gatewayIds() {
        return gatewayIds;
    }

    public BngIndex bngs() {
        return bngs;
    }

    ProvisionedIndex provisioned() {
        return provisioned;
    }

    /** True if the pool has a lease that a client without a BNG has allocated among its dynamic addresses. */
    public boolean hasProvisionedLease() {
        return provisioned.hasAny(this);
    }

    public BngTable bngTable() {
        return bngTable;
    }

    public LostWrites lostWrites() {
        return lostWrites;
    }

    public AwaitedTablesRow awaitedTables() {
        return awaitedTables;
    }

    public void awaitTables(AwaitedTablesRow row) {
        awaitedTables = row;
        onChanged();
    }

    public OptedInBngs optedIn() {
        return optedIn;
    }

    /** Returns the units that wait for session tables. Only {@link ReuseWaits} changes them. */
    public ReuseWaitIndex waits() {
        return waits;
    }

    /** Replaces the unit's wait, or with null ends the one that it has. */
    void putWait(long unit, @Nullable ReuseWaitRow wait) {
        waits.put(unit, wait);
        if (wait == null) {
            vacate(unit);
        } else {
            occupy(unit);
        }
    }

    /** Counts the units that wait and have no lease. */
    public long countWaiting() {
        return RoaringBitmap.andNotCardinality(waits.units(), allocatedUnits);
    }

    /** True if a session may use this unit, whatever its row says, so that a search for any unit has to skip it. */
    public boolean mayBeInUse(long unit) {
        return widePrefixes.covers(unit) || waits.contains(unit);
    }

    public boolean hasCollision(long unit) {
        return !collisions.isEmpty() && collisions.containsKey(unit);
    }

    void countCollision(long unit, int change) {
        collisions.merge(unit, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    public BlockTable blocks() {
        return blocks;
    }

    public WidePrefixIndex widePrefixes() {
        return widePrefixes;
    }

    public boolean isAllocated(long unit) {
        return isInside(unit) && allocatedUnits.contains((int) unit);
    }

    /** Returns true if the unit has a former row, which means that it is on hold or quarantined. */
    public boolean isFormer(long unit) {
        return isInside(unit) && holds.contains(unit);
    }

    public boolean isInside(long unit) {
        return unit >= 0 && unit < units.units();
    }

    /**
     * Returns the next free unit by the pool's policy, or {@link UnitBitmap#NONE}.
     *
     * @param seed the start of the search under policy RANDOM; any number that is the same on every replica
     * @param closed the result lies in one of these ranges only if no other unit is free
     */
    public long nextFree(long seed, List<UnitRange> closed) {
        boolean isDownwards = lostWrites.isAvoiding() && hasFreeUnit();
        long unit = isDownwards
                ? widePrefixes.previousFree(units, avoidingStart(searchStart(seed)))
                : widePrefixes.nextFree(units, searchStart(seed));
        for (int left = closed.size(); left > 0; left--) {
            UnitRange waiting = UnitRange.containing(closed, unit);
            if (waiting == null) {
                break;
            }
            unit = isDownwards
                    ? widePrefixes.previousFree(units, waiting.first())
                    : widePrefixes.nextFree(units, (waiting.last() + 1) % units.units());
        }
        return unit;
    }

    /**
     * Lost writes took the free units from {@code start} upwards, so the pool takes them downwards from there. After a second
     * loss both ends are unsafe, and it starts at 1/2 of the free units; after further ones at 1/4, 3/4 and so on.
     */
    private long avoidingStart(long start) {
        long offset = (units.free() * (Integer.reverse(lostWrites.earlierLosses()) >>> 16)) >>> 16;
        return (units.nextFree(start) + offset) % units.units();
    }

    /** Like {@link #nextFree(long, List)}, within an aligned block. The search starts at the same offset as in the pool. */
    public long nextFree(long seed, long block, int size) {
        long from = block | (searchStart(seed) & (size - 1));
        long unit = widePrefixes.firstFree(units, from, block + size);
        return unit != UnitBitmap.NONE ? unit : widePrefixes.firstFree(units, block, from);
    }

    private long searchStart(long seed) {
        return switch (terms().policy()) {
            case ROTATE -> cursor;
            case LOWEST, LRU -> 0;
            case RANDOM -> plan.stayingUnitAt(UnitBitmap.mix(seed));
        };
    }

    /** Returns true if a unit is neither allocated, held, reserved nor withheld. A wide prefix may still cover it. */
    boolean hasFreeUnit() {
        return units.free() > 0;
    }

    /** Returns false once the pool instance has used up its generations. */
    public boolean hasCausalLengthLeft() {
        return floor < FLOOR_MAX;
    }

    /** Raises the floor for an imported allocation, so that the floor covers its generation. */
    public void raiseFloor(int causalLength) {
        floor = CausalLength.join(floor, Math.min(CausalLength.beforeAdd(causalLength), FLOOR_MAX));
    }

    /** Returns the generation of the next allocation. */
    public int nextCausalLength() {
        return CausalLength.afterAdd(floor);
    }

    /** Returns the causal length of a free unit. Such a unit has no row, so the floor stands for its length. */
    public int freeCausalLength() {
        return floor;
    }

    /**
     * Marks a free, held or quarantined unit as allocated.
     *
     * @param former the unit's former row, or null if it is free
     * @param advancesCursor the pool's policy chose the unit, so the ROTATE cursor moves past it
     */
    public void allocate(long unit, @Nullable FormerRow former, boolean advancesCursor) {
        Invariant.check(!sealed, "sealed pool %d cannot allocate", instance());
        if (former != null) {
            holds.remove(unit, former);
        } else {
            Invariant.check(!isAllocated(unit) && !isFormer(unit), "unit %d is already taken", unit);
        }
        occupy(unit);
        allocatedUnits.add((int) unit);
        allocated++;
        if (advancesCursor && terms().policy() == AllocPolicy.ROTATE && !lostWrites.isAvoiding()) {
            cursor = unit + 1 == units.units() ? 0 : unit + 1;
        }
    }

    /**
     * Marks an allocation as ended.
     *
     * @param causalLength the allocation's generation
     * @param former the row that keeps the unit on hold or in quarantine; null frees the unit
     */
    public void end(long unit, int causalLength, @Nullable FormerRow former) {
        Invariant.check(isValidGeneration(causalLength), "causal length %d does not fit floor %d", causalLength, floor);
        Invariant.check(isAllocated(unit), "unit %d is already free", unit);
        floor = CausalLength.join(floor, CausalLength.afterRemove(causalLength));
        allocatedUnits.remove((int) unit);
        allocated--;
        if (former == null) {
            vacate(unit);
        } else {
            holds.add(unit, former);
        }
    }

    /** Hides the unit from the search for a free unit. */
    private void occupy(long unit) {
        if (take(unit)) {
            blocks.addFree(unit, -1);
        }
    }

    /** Marks the unit as taken in the bitmap alone, and returns true if it was free. */
    private boolean take(long unit) {
        boolean isFree = !units.isTaken(unit);
        if (isFree) {
            units.set(unit);
        }
        return isFree;
    }

    /** Makes the unit free, unless it is still allocated, held, reserved, waiting or off limits. */
    private void vacate(long unit) {
        int bit = (int) unit;
        boolean isKept =
                allocatedUnits.contains(bit) || holds.contains(unit) || reserved.contains(bit) || waits.contains(unit);
        if (!isKept && !plan.isOffLimits(unit)) {
            units.clear(unit);
            blocks.addFree(unit, 1);
        }
    }

    /**
     * Returns the unit that is reserved for the client, or {@link UnitBitmap#NONE} if there is none or it is withheld.
     */
    public long reservedFor(Identity holder, byte[] mac, SegmentRules rules) {
        long unit = reservations.unitOf(holder, mac, rules.matchesReservationSpellings());
        return unit == UnitBitmap.NONE || plan.isWithheld(unit) ? UnitBitmap.NONE : unit;
    }

    public ReservationIndex reservations() {
        return reservations;
    }

    /** Reserves a unit. An allocation or former row of the unit does not change. */
    void reserve(long unit, ReservationRow row) {
        reservations.add(unit, row);
        reserved.add((int) unit);
        occupy(unit);
    }

    void unreserve(long unit) {
        reservations.remove(unit);
        reserved.remove((int) unit);
        holds.stopSkipping(new UnitRange(unit, unit));
        vacate(unit);
    }

    /**
     * Replaces the former row of a unit.
     *
     * @param after the new row; null frees the unit
     */
    void replaceFormer(long unit, FormerRow before, @Nullable FormerRow after) {
        holds.remove(unit, before);
        if (after == null) {
            vacate(unit);
        } else {
            holds.add(unit, after);
        }
    }

    /* --------------- rows --------------- */

    /** Loads a stored allocation row. */
    void load(long unit, AllocationRow row) {
        int causalLength = row.generation();
        Invariant.check(!sealed, "unit %d is allocated in sealed pool %d", unit, instance());
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        Invariant.check(isValidGeneration(causalLength), "causal length %d does not fit floor %d", causalLength, floor);
        occupy(unit);
        allocatedUnits.add((int) unit);
        allocated++;
        gatewayIds.changed(unit, null, row);
        provisioned.changed(unit, row);
        bngs.changed(unit, null, row);
        bngs.claims().changed(unit, null, row);
        widePrefixes.changed(unit, null, row);
    }

    /** Adds a former row for a unit that has no row yet. */
    void load(long unit, FormerRow former) {
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        Invariant.check(former.generation() <= floor, "causal length %d is above floor %d", former.generation(), floor);
        occupy(unit);
        holds.add(unit, former);
        bngs.changed(unit, null, former);
    }

    /** Loads a stored reservation. Reservations are loaded after the rows of the units. */
    void load(long unit, ReservationRow row) {
        Invariant.check(isInside(unit), "unit %d is not in pool %d", unit, instance());
        reserve(unit, row);
    }

    private boolean isValidGeneration(int causalLength) {
        return CausalLength.isPresent(causalLength) && causalLength <= nextCausalLength();
    }

    /** Loads the stored counters row. */
    void load(CountersRow counters) {
        Invariant.check(storedCounters == null, "pool %d has two counters rows", instance());
        Invariant.check(
                counters.size() == plan.allocatable() && counters.cursor() < plan.unitCount(),
                "the counters of pool %d do not match its size: %s",
                instance(),
                counters);
        setCounters(counters.floor(), counters.cursor(), counters.crossed());
        storedCounters = counters.encode();
    }

    /** Sets the floor, cursor and crossed threshold from stored or backed-up counters. The pool must still be empty. */
    public void setCounters(int nextFloor, long nextCursor, int nextCrossed) {
        floor = nextFloor;
        cursor = nextCursor < plan.unitCount() ? nextCursor : 0;
        crossed = nextCrossed;
    }

    public CountersRow counters() {
        long leaving = countOutside();
        return new CountersRow(
                floor,
                cursor,
                allocated,
                plan.allocatable(),
                holds.count(),
                crossed,
                leaving,
                holds.suspectCount(),
                countWaiting());
    }

    void setRestoring(boolean isRestoring) { // during a restore, the backup's crossed threshold stays
        restoring = isRestoring;
        onChanged();
    }

    boolean isRestoring() {
        return restoring;
    }

    /** Updates the crossed utilization threshold at the end of a batch. */
    void updateCrossedThreshold() {
        crossed = restoring
                ? crossed
                : terms().thresholds().crossed(crossed, allocated - countOutside(), plan.allocatable());
    }

    /** Checks that the loaded rows agree with the loaded counters. */
    void checkLoaded() {
        Invariant.check(storedCounters != null, "pool %d has no counters row", instance());
        Invariant.check(
                Arrays.equals(storedCounters, counters().encode()),
                "pool %d has %d allocations and %d former rows, which contradicts its counters",
                instance(),
                allocated(),
                holds.count());
    }

    /** Returns the last stored counters row, or null if none has been stored. */
    byte @Nullable [] storedCounters() {
        return storedCounters;
    }

    void countersStored(byte @Nullable [] value) {
        storedCounters = value;
    }
}
