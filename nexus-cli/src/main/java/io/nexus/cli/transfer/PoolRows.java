package io.nexus.cli.transfer;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.util.List;

/** The allocations and reservations that the journal of a {@link PoolSplit} keeps. */
record PoolRows(List<Allocation> allocations, List<Reservation> reservations) {
    /** Returns the rows whose addresses lie in a pool. */
    PoolRows within(PoolSpec pool) {
        AddressRange range = TargetPool.validate(pool).addresses();
        return new PoolRows(
                allocations.stream()
                        .filter(held -> range.overlaps(ImportPlan.prefixOf(held)))
                        .toList(),
                reservations.stream()
                        .filter(reserved -> range.overlaps(prefixOf(reserved)))
                        .toList());
    }

    static Prefix prefixOf(Reservation reserved) {
        return ReservedRow.of("", reserved).unit().prefix();
    }
}
