package io.nexus.api.service.directory;

import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Indexes the {@linkplain StaticOrigin static addresses} of the local replicas, so that a login reads no disk for them. Thread-safe. */
final class StaticDirectory {
    private final Map<PoolDirectory.PoolUnit, String> names = new ConcurrentHashMap<>();
    private final Map<String, Set<PoolDirectory.PoolUnit>> units = new ConcurrentHashMap<>();

    @Nullable
    String nameOf(PoolDirectory.PoolUnit unit) {
        return names.get(unit);
    }

    List<PoolDirectory.PoolUnit> unitsOf(String subscriber) {
        return List.copyOf(units.getOrDefault(subscriber, Set.of()));
    }

    /** Applies a reservation row; a null value deletes it. */
    synchronized void apply(byte[] key, byte @Nullable [] value) {
        PoolDirectory.PoolUnit unit = new PoolDirectory.PoolUnit(RowKeys.instance(key), RowKeys.unit(key));
        ReservationRow row = value == null ? null : ReservationRow.decode(value);
        set(unit, row == null || row.origin() == null ? null : row.claimant().name());
    }

    synchronized void forget(Set<Integer> instances) {
        names.keySet().stream()
                .filter(unit -> instances.contains(unit.instance()))
                .forEach(unit -> set(unit, null));
    }

    private void set(PoolDirectory.PoolUnit unit, @Nullable String name) {
        String before = name == null ? names.remove(unit) : names.put(unit, name);
        if (before != null && !before.equals(name)) {
            units.computeIfPresent(before, (same, own) -> own.remove(unit) && own.isEmpty() ? null : own);
        }
        if (name != null) {
            units.computeIfAbsent(name, first -> ConcurrentHashMap.newKeySet(1)).add(unit);
        }
    }
}
