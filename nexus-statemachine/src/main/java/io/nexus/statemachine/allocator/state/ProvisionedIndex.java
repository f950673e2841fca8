package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AddressChoice;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The units that clients without a BNG have allocated, such as billing. After lost writes, such a lease shows that its client may
 * have allocated further addresses which no BNG will report. Single-threaded.
 */
final class ProvisionedIndex {
    private final RoaringBitmap units = new RoaringBitmap();

    void changed(long unit, @Nullable UnitRow row) {
        if (row instanceof AllocationRow lease && isProvisioned(lease)) {
            units.add((int) unit);
        } else {
            units.remove((int) unit);
        }
    }

    /** Returns the next row of a lease, which records its origin if a BNG's use of the lease would otherwise hide it. */
    AllocationRow keepingChoice(long unit, AllocationRow before, AllocationRow next) {
        return units.contains((int) unit)
                        && next.choice() == AddressChoice.UNRECORDED
                        && next.holder().equals(before.holder())
                        && !isProvisioned(next)
                ? new LeaseBuilder(next).choice(AddressChoice.PROVISIONED).build()
                : next;
    }

    /** Without a recorded choice, only its permanence shows that the BNG which uses a lease has not created it. */
    private static boolean isProvisioned(AllocationRow lease) {
        if (lease.choice() != AddressChoice.UNRECORDED) {
            return lease.choice() == AddressChoice.PROVISIONED;
        }
        LeaseUsage usage = lease.usage();
        if (usage.importState() != LeaseUsage.ImportState.UNTRACKED) {
            return false;
        }
        boolean isPermanent = lease.type() == AllocType.PERMANENT;
        if (!lease.claims().isNone()) {
            return isPermanent && lease.claims().isProvisioned();
        }
        return usage.isNone() ? lease.attachment().gateway().isEmpty() : isPermanent;
    }

    /** A lease on a reserved or off-limits address does not count, because the pool gives no such address to a newcomer. */
    boolean hasAny(PoolState pool) {
        return RoaringBitmap.andNot(units, pool.reservedUnits()).stream()
                .anyMatch(unit -> !pool.plan().isOffLimits(Integer.toUnsignedLong(unit)));
    }
}
