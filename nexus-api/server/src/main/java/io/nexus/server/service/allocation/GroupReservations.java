package io.nexus.server.service.allocation;

import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory.PoolUnit;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The reservations that apply to one request to a pool group, as the local replicas show them.
 *
 * @param units the reserved addresses or prefixes
 */
record GroupReservations(List<PoolUnit> units) {
    static final GroupReservations NONE = new GroupReservations(List.of());

    /** A request with a prefix length uses only the reservations in pools with the length of the first candidate. */
    static GroupReservations find(AllocationSpec spec, List<PoolEntry> candidates, CallContext context) {
        List<PoolUnit> units = new ArrayList<>();
        for (Claimant claimant : spec.claimants()) {
            units.addAll(context.directory().reservedFor(claimant));
        }
        units.removeIf(unit -> candidates.stream()
                .noneMatch(pool -> pool.instance() == unit.instance()
                        && (spec.prefixLength() == 0
                                || pool.spec().unitLength()
                                        == candidates.get(0).spec().unitLength())));
        return new GroupReservations(units);
    }

    /** A pool knows only its own reservations, so an earlier pool with room would give the client another address. */
    List<PoolEntry> poolsFirst(List<PoolEntry> candidates) {
        return units.isEmpty()
                ? candidates
                : candidates.stream()
                        .sorted(Comparator.comparing(
                                pool -> units.stream().noneMatch(unit -> unit.instance() == pool.instance())))
                        .toList();
    }
}
