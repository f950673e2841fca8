package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Indexes a pool's reservations by unit and by claimant. An empty index costs nothing. Single-threaded. */
final class ReservationIndex {
    /** The most reservations in one pool. The limit exists because all of them are in memory. */
    static final int RESERVATIONS_MAX = 65_536;

    private final Map<Long, Claimant> byUnit = new HashMap<>(); // only iterated after sorting
    private final Map<Claimant, Long> byClaimant = new HashMap<>(); // never iterated

    int size() {
        return byUnit.size();
    }

    void add(long unit, Claimant claimant) {
        Invariant.check(
                byUnit.put(unit, claimant) == null && byClaimant.put(claimant, unit) == null,
                "unit %d or %s is reserved twice",
                unit,
                claimant);
    }

    void remove(long unit) {
        Claimant claimant = Objects.requireNonNull(byUnit.remove(unit), "the unit is not reserved");
        byClaimant.remove(claimant);
    }

    /** Returns the claimant for which the unit is reserved, or null. */
    @Nullable
    Claimant claimantOf(long unit) {
        return byUnit.get(unit);
    }

    /** Returns all reserved units in ascending order. */
    List<Long> units() {
        return byUnit.keySet().stream().sorted().toList();
    }

    /** Returns the unit that is reserved for exactly this claimant, or {@link UnitBitmap#NONE}. */
    long unitOf(Claimant claimant) {
        return byClaimant.getOrDefault(claimant, UnitBitmap.NONE);
    }

    /** Returns a client's reserved unit, matched by subscriber id, then DUID, then MAC, or {@link UnitBitmap#NONE}. */
    long unitOf(Identity holder, byte[] mac) {
        if (byUnit.isEmpty()) {
            return UnitBitmap.NONE;
        }
        long unit = unitOf(Claimant.subscriber(holder.subscriber()));
        if (unit == UnitBitmap.NONE && holder.duid().length > 0) {
            unit = unitOf(Claimant.duid(holder.duid(), holder.iaid()));
        }
        return unit == UnitBitmap.NONE && mac.length > 0 ? unitOf(Claimant.mac(mac)) : unit;
    }
}
