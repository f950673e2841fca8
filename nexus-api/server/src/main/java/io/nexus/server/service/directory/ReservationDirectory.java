package io.nexus.server.service.directory;

import io.nexus.server.service.directory.PoolDirectory.PoolUnit;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Indexes the reservations and static addresses of the local replicas, so that a login reads no disk for them. Thread-safe. */
final class ReservationDirectory {
    private final Map<PoolUnit, ReservationRow> rows = new ConcurrentHashMap<>();
    private final Map<Claimant, Set<PoolUnit>> units = new ConcurrentHashMap<>();

    @Nullable
    ReservationRow staticAt(PoolUnit unit) {
        ReservationRow row = rows.get(unit);
        return row == null || row.origin() == null ? null : row;
    }

    List<PoolUnit> staticsOf(String subscriber) {
        Claimant exact = Claimant.subscriber(subscriber);
        return unitsOf(exact, row -> row.origin() != null && row.claimant().equals(exact));
    }

    List<PoolUnit> reservedFor(Claimant claimant) {
        return unitsOf(claimant, row -> row.origin() != StaticOrigin.REPLY);
    }

    private List<PoolUnit> unitsOf(Claimant claimant, Predicate<ReservationRow> isWanted) {
        Set<PoolUnit> own = units.get(claimant.normalized());
        return own == null
                ? List.of()
                : own.stream()
                        .filter(unit -> {
                            ReservationRow row = rows.get(unit);
                            return row != null && isWanted.test(row);
                        })
                        .toList();
    }

    /** Applies a reservation row; a null value deletes it. */
    synchronized void apply(byte[] key, byte @Nullable [] value) {
        set(
                new PoolUnit(RowKeys.instance(key), RowKeys.unit(key)),
                value == null ? null : ReservationRow.decode(value));
    }

    synchronized void forget(Set<Integer> instances) {
        rows.keySet().stream()
                .filter(unit -> instances.contains(unit.instance()))
                .forEach(unit -> set(unit, null));
    }

    private void set(PoolUnit unit, @Nullable ReservationRow row) {
        ReservationRow before = row == null ? rows.remove(unit) : rows.put(unit, row);
        if (before != null && (row == null || !before.claimant().equals(row.claimant()))) {
            units.computeIfPresent(
                    before.claimant().normalized(), (same, own) -> own.remove(unit) && own.isEmpty() ? null : own);
        }
        if (row != null) {
            units.computeIfAbsent(row.claimant().normalized(), first -> ConcurrentHashMap.newKeySet(1))
                    .add(unit);
        }
    }
}
