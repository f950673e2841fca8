package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * Finds a permanent lease whose address another subscriber may have got in lost writes. That subscriber's accounting replaces a
 * restored lease that expires, but never a permanent one, so the holder's next session would use the address too.
 */
public final class RestoredPermanentLeases {
    private RestoredPermanentLeases() {}

    /** True if the lease is permanent, its holder has not used it since the loss, and a session of another line has reported its address since. */
    public static boolean isUsedByOtherLine(BatchTransaction transaction, UnitState lease) {
        AllocationRow row = lease.row();
        LostWrites lost = lease.pool().lostWrites();
        return row.type() == AllocType.PERMANENT
                && (transaction.rules().vouchesAfterLostWrites()
                        ? lost.hasOccurred() && lost.isUnusedSinceLoss(row)
                        : lost.isUnverified(row))
                && transaction.rules().withholdsReportedPermanentAddresses()
                && any(
                        row.usage().sessions(),
                        session -> session.reportsFromOtherLine()
                                && !lost.precedesRepair(session.seenAtMillis())
                                && transaction.guard().liveness(lease.pool()).isLive(session));
    }
}
