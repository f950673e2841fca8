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
final class Reservations {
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
    Claimant at(long unit) {
        return byUnit.get(unit);
    }

    /** Returns all reserved units in ascending order. */
    List<Long> units() {
        return byUnit.keySet().stream().sorted().toList();
    }

    /** Returns the unit that is reserved for exactly this claimant, or {@link UnitBitmap#NONE}. */
    long of(Claimant claimant) {
        return byClaimant.getOrDefault(claimant, UnitBitmap.NONE);
    }

    /** Returns a client's reserved unit, matched by subscriber id, then DUID, then MAC, or {@link UnitBitmap#NONE}. */
    long of(Identity owner, byte[] mac) {
        if (byUnit.isEmpty()) {
            return UnitBitmap.NONE;
        }
        long unit = of(Claimant.subscriber(owner.subscriber()));
        if (unit == UnitBitmap.NONE && owner.duid().length > 0) {
            unit = of(Claimant.duid(owner.duid(), owner.iaid()));
        }
        return unit == UnitBitmap.NONE && mac.length > 0 ? of(Claimant.mac(mac)) : unit;
    }
}
