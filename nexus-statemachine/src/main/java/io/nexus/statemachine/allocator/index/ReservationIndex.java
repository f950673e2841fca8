package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.ReservationRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Indexes a pool's reservations by unit and by claimant. An empty index costs nothing. Single-threaded. */
public final class ReservationIndex {
    /** The most reservations in one pool. The limit exists because all of them are in memory. */
    public static final int RESERVATIONS_MAX = 65_536;

    private final Map<Long, Claimant> byUnit = new HashMap<>(); // only iterated after sorting
    private final Map<Claimant, Long> byClaimant = new HashMap<>(); // never iterated

    private final Map<Long, StaticOrigin> origins = new HashMap<>(); // never iterated

    /** The static addresses from files, of which a name may have several. No static address is in {@link #byClaimant}. */
    private final Map<Claimant, NavigableSet<Long>> imported = new HashMap<>(); // never iterated

    /** The units of {@link #byClaimant} and {@link #imported} whose claimant is not in its normalized form, by that form. */
    private final Map<Claimant, NavigableSet<Long>> respelled = new HashMap<>(); // never iterated

    private final Map<Long, Long> replyMillis = new HashMap<>(); // never iterated

    /** The static addresses that only a reply has named, oldest first. */
    private final NavigableSet<Long> fromReplies =
            new TreeSet<>(Comparator.<Long>comparingLong(unit -> replyMillis.getOrDefault(unit, 0L))
                    .thenComparingLong(unit -> unit));

    /** Returns the number of static addresses that only a reply has named. */
    public int fromReplies() {
        return fromReplies.size();
    }

    /** Returns the static addresses from replies, newest first, without this number of the oldest. */
    public Stream<Long> fromRepliesBeyond(long oldest) {
        return fromReplies.descendingSet().stream().limit(Math.max(0, fromReplies.size() - oldest));
    }

    /** Returns null unless the unit is a static address. */
    public @Nullable StaticOrigin originOf(long unit) {
        return origins.get(unit);
    }

    /** True if an operator or an import has reserved the unit. */
    public boolean isConfigured(long unit) {
        return byUnit.containsKey(unit) && originOf(unit) != StaticOrigin.REPLY;
    }

    public int size() {
        return byUnit.size();
    }

    public void add(long unit, ReservationRow row) {
        Claimant claimant = row.claimant();
        StaticOrigin origin = row.origin();
        Invariant.check(
                byUnit.put(unit, claimant) == null && (origin != null || byClaimant.put(claimant, unit) == null),
                "unit %d or %s is reserved twice",
                unit,
                claimant);
        if (origin != StaticOrigin.REPLY && !claimant.equals(claimant.normalized())) {
            respelled
                    .computeIfAbsent(claimant.normalized(), first -> new TreeSet<>())
                    .add(unit);
        }
        if (origin == null) {
            return;
        }
        origins.put(unit, origin);
        if (origin == StaticOrigin.REPLY) {
            replyMillis.put(unit, row.sinceMillis());
            fromReplies.add(unit);
        } else {
            imported.computeIfAbsent(claimant, first -> new TreeSet<>()).add(unit);
        }
    }

    public void remove(long unit) {
        Claimant claimant = Objects.requireNonNull(byUnit.remove(unit), "the unit is not reserved");
        byClaimant.remove(claimant, unit);
        respelled.computeIfPresent(
                claimant.normalized(), (same, units) -> units.remove(unit) && units.isEmpty() ? null : units);
        imported.computeIfPresent(claimant, (same, units) -> units.remove(unit) && units.isEmpty() ? null : units);
        if (origins.remove(unit) == StaticOrigin.REPLY) {
            fromReplies.remove(unit);
            replyMillis.remove(unit);
        }
    }

    /** Returns the claimant for which the unit is reserved, or null. */
    public @Nullable Claimant claimantOf(long unit) {
        return byUnit.get(unit);
    }

    /** Returns all reserved units in ascending order. */
    public List<Long> units() {
        return byUnit.keySet().stream().sorted().toList();
    }

    /** Returns the unit of exactly this claimant's ordinary reservation, or {@link UnitBitmap#NONE}. */
    public long unitOf(Claimant claimant) {
        return byClaimant.getOrDefault(claimant, UnitBitmap.NONE);
    }

    /**
     * Returns a client's reserved unit, matched by subscriber id, then DUID, then MAC, or {@link UnitBitmap#NONE}.
     *
     * @param inAnySpelling true to try the other spellings if the exact ones have no reservation
     */
    public long unitOf(Identity holder, byte[] mac, boolean inAnySpelling) {
        if (byUnit.isEmpty()) {
            return UnitBitmap.NONE;
        }
        long unit = configuredUnitOf(Claimant.subscriber(holder.subscriber()));
        if (unit == UnitBitmap.NONE && holder.duid().length > 0) {
            unit = unitOf(Claimant.duid(holder.duid(), holder.iaid()));
        }
        if (unit == UnitBitmap.NONE && mac.length > 0) {
            unit = unitOf(Claimant.mac(mac));
        }
        return unit == UnitBitmap.NONE && inAnySpelling ? unitOfOtherSpelling(holder, mac) : unit;
    }

    private long unitOfOtherSpelling(Identity holder, byte[] mac) {
        for (Claimant normalized : Claimant.of(holder, mac)) {
            long unit = configuredUnitOf(normalized);
            NavigableSet<Long> others = respelled.get(normalized);
            if (unit != UnitBitmap.NONE) {
                return unit;
            }
            if (others != null) {
                return others.first();
            }
        }
        return UnitBitmap.NONE;
    }

    private long configuredUnitOf(Claimant claimant) {
        NavigableSet<Long> statics = imported.get(claimant);
        return byClaimant.getOrDefault(claimant, statics == null ? UnitBitmap.NONE : statics.first());
    }
}
