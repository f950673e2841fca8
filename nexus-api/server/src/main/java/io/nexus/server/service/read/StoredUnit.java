package io.nexus.server.service.read;

import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/** The row of one unit in this node's replica, which may lag. */
public record StoredUnit(PoolEntry pool, long unit, UnitRow row) {
    public Prefix prefix() {
        return AddressPlan.prefix(pool.spec(), unit);
    }

    /** The allocation, unless the row is only a right to return or only a DHCPv6 client may use it. */
    public @Nullable AllocationRow lineLease() {
        return row instanceof AllocationRow lease && UnboundLeases.isOpenToRadius(lease) ? lease : null;
    }

    /** Like {@link #lineLease}, but for a suspect address it returns the lease that has ended. */
    public @Nullable AllocationRow lastLease() {
        Suspicion suspicion = row.suspicion();
        return suspicion == null ? lineLease() : suspicion.lease();
    }
}
