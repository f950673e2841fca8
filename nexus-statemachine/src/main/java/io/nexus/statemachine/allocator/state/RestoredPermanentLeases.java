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
        return row.type() == AllocType.PERMANENT
                && lease.pool().lostWrites().isUnverified(row)
                && transaction.rules().withholdsReportedPermanentAddresses()
                && any(
                        row.usage().sessions(),
                        session -> session.reportsFromOtherLine()
                                && session.seenAtMillis()
                                        >= lease.pool().lostWrites().endedMillis()
                                && transaction.guard().liveness(lease.pool()).isLive(session));
    }
}
