package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The units that a pool has chosen for clients without a BNG, such as billing. After lost writes, such a lease shows that the pool may
 * have chosen further addresses which no BNG will report. Single-threaded.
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

    /** Once a BNG uses a lease, only its permanence shows that the BNG has not created it. */
    private static boolean isProvisioned(AllocationRow lease) {
        LeaseUsage usage = lease.usage();
        if (lease.isNamed() || usage.importState() != LeaseUsage.ImportState.UNTRACKED) {
            return false;
        }
        boolean isPermanent = lease.type() == AllocType.PERMANENT;
        if (!lease.claims().isNone()) {
            return isPermanent && lease.claims().isProvisioned();
        }
        return usage.isNone() ? lease.attachment().gateway().isEmpty() : isPermanent;
    }

    /** The pool chooses no address that is reserved or off limits, so such a lease was named even if its row does not say so. */
    boolean hasAny(PoolState pool) {
        return RoaringBitmap.andNot(units, pool.reservedUnits()).stream()
                .anyMatch(unit -> !pool.plan().isOffLimits(Integer.toUnsignedLong(unit)));
    }
}
