package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes a pool's allocated units by gateway id, and holds the pool's pending cutoffs: BNG releases whose rows are not
 * all updated yet. The index is derived from the rows and takes about two bytes per unit and a few hundred per BNG.
 * Single-threaded.
 */
public final class GatewayIdIndex {
    /** The most pending cutoffs in one pool. A release that needs another is rejected as OVERLOADED. */
    public static final int CUTOFFS_MAX = 256;

    private static final long UNSIGNED = 0xffff_ffffL;

    private final Map<String, RoaringBitmap> units = new HashMap<>(); // by gateway; never iterated
    private final List<Cutoff> cutoffs = new ArrayList<>();
    private byte @Nullable [] stored;

    /** Updates the index for a changed row. */
    public void changed(long unit, @Nullable UnitRow before, @Nullable UnitRow after) {
        String was = gateway(before);
        String is = gateway(after);
        if (!was.equals(is)) {
            remove(was, unit);
            addUnit(is, unit);
        }
    }

    private static String gateway(@Nullable UnitRow row) {
        return row instanceof AllocationRow allocation ? allocation.attachment().gateway() : "";
    }

    private void addUnit(String gateway, long unit) {
        if (!gateway.isEmpty()) {
            units.computeIfAbsent(gateway, name -> new RoaringBitmap()).add((int) unit);
        }
    }

    private void remove(String gateway, long unit) {
        RoaringBitmap ofGateway = units.get(gateway);
        if (ofGateway != null) {
            ofGateway.remove((int) unit);
            if (ofGateway.isEmpty()) {
                units.remove(gateway);
            }
        }
    }

    public boolean isEmpty() {
        return units.isEmpty();
    }

    /** Returns the units whose row has this gateway id. The caller must not modify them. */
    public RoaringBitmap unitsOf(String gateway) {
        return units.getOrDefault(gateway, new RoaringBitmap());
    }

    /** Counts the units whose row has this gateway id, including those that a cutoff has ended. */
    public long count(String gateway) {
        RoaringBitmap ofGateway = units.get(gateway);
        return ofGateway == null ? 0 : ofGateway.getLongCardinality();
    }

    /** Like {@link #count(String)}, for the units from {@code first} to {@code end}, exclusive. */
    public long count(String gateway, long first, long end) {
        RoaringBitmap ofGateway = units.get(gateway);
        return ofGateway == null ? 0 : ofGateway.rangeCardinality(first, end);
    }

    /** Returns up to {@code max} units with this gateway id, in ascending order from {@code unit}. */
    public List<Long> unitsFrom(String gateway, long unit, int max) {
        List<Long> found = new ArrayList<>();
        RoaringBitmap ofGateway = units.get(gateway);
        if (ofGateway == null || unit > UNSIGNED) {
            return found;
        }
        PeekableIntIterator each = ofGateway.getIntIterator();
        each.advanceIfNeeded((int) unit);
        while (found.size() < max && each.hasNext()) {
            found.add(each.next() & UNSIGNED);
        }
        return found;
    }

    /* --------------- cutoffs --------------- */

    public boolean hasCutoffs() {
        return !cutoffs.isEmpty();
    }

    public int cutoffCount() {
        return cutoffs.size();
    }

    /** Returns the oldest cutoff, whose rows are updated next. */
    public Cutoff oldestCutoff() {
        return cutoffs.get(0);
    }

    /** Returns the cutoff that ended the allocation, or null if none did. */
    public @Nullable Cutoff cutoffOf(AllocationRow row) {
        return cutoffs.isEmpty() || row.attachment().gateway().isEmpty() ? null : row().of(row);
    }

    /** Counts the BNG's units that a cutoff has ended and whose rows are not updated yet. */
    public long pendingUnits(String gateway) {
        return cutoffs.stream()
                .filter(cutoff -> cutoff.gateway().equals(gateway))
                .mapToLong(Cutoff::left)
                .sum();
    }

    public long pendingUnits() {
        return cutoffs.isEmpty() ? 0 : row().left();
    }

    public void add(Cutoff cutoff) {
        cutoffs.add(cutoff);
    }

    /** Records that one row of the cutoff has been updated, and removes the cutoff after its last row. */
    public void onRowUpdated(Cutoff cutoff) {
        int at = cutoffs.indexOf(cutoff);
        Invariant.check(at >= 0, "the cutoff of seq %d is not pending", cutoff.seq());
        if (cutoff.left() == 1) {
            cutoffs.remove(at);
        } else {
            cutoffs.set(at, cutoff.withLeft(cutoff.left() - 1));
        }
    }

    /** Moves the oldest cutoff's cursor to {@code unit}, unless the cutoff with this seq and gateway id is complete. */
    public void advance(long seq, String gateway, long unit) {
        if (!cutoffs.isEmpty()
                && oldestCutoff().seq() == seq
                && oldestCutoff().gateway().equals(gateway)) {
            cutoffs.set(0, oldestCutoff().from(unit));
        }
    }

    /* --------------- rows --------------- */

    public void load(CutoffsRow row) {
        Invariant.check(cutoffs.isEmpty(), "a pool has two cutoff rows");
        cutoffs.addAll(row.cutoffs());
        stored = row.encode();
    }

    public CutoffsRow row() {
        return new CutoffsRow(cutoffs);
    }

    /** Returns the encoded cutoff row, or null if no cutoff is pending. */
    public byte @Nullable [] encoded() {
        return cutoffs.isEmpty() ? null : row().encode();
    }

    public byte @Nullable [] stored() {
        return stored;
    }

    public void stored(byte @Nullable [] value) {
        stored = value;
    }
}
