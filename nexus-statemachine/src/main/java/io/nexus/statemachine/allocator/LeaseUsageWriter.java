package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * Writes changed sessions into a lease's row, and ends the lease when its last session is gone. Lives for one batch.
 */
record LeaseUsageWriter(BatchTransaction transaction, CommandDeduplicator deduplicator) {
    void write(UnitState lease, LeaseUsage usage) {
        if (!usage.equals(lease.row().usage())) {
            transaction.replace(lease, lease.row().withUsage(usage, transaction.incarnation(), transaction.seq()));
        }
    }

    /** Returns true if the lease ended. */
    boolean endIfUnused(UnitState lease, EndReason reason) {
        if (!mayEnd(lease)) {
            return false;
        }
        end(lease, reason);
        return true;
    }

    void end(UnitState lease, EndReason reason) {
        deduplicator.rememberEnd(lease, transaction.clockMillis());
        transaction.end(lease, Remains.released(lease, transaction.clockMillis(), transaction), reason);
    }

    /** Frees an address that no BNG was ever given, so it needs neither a hold nor a quarantine. */
    void discardIfUnused(UnitState lease) {
        if (lease.row().usage().foreignUseUntilMillis() != 0) {
            endIfUnused(lease, EndReason.UNCONFIRMED);
        } else if (mayEnd(lease)) {
            deduplicator.rememberEnd(lease, transaction.clockMillis());
            transaction.end(lease, null, EndReason.UNCONFIRMED);
        }
    }

    /**
     * A permanent allocation stays, and so does a lease that an API call has moved to another gateway. A lease with an
     * imported identity stays until it expires, so that its line gets it back.
     */
    private boolean mayEnd(UnitState lease) {
        AllocationRow row = lease.row();
        LeaseUsage.Binding binding = row.usage().binding();
        return binding != null
                && binding.isAt(row.attachment().gateway())
                && row.type() != AllocType.PERMANENT
                && !ImportedLeases.hasImportedIdentity(row)
                && !transaction.guard().liveness(lease.pool()).isInUse(row);
    }
}
