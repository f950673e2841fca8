package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.LearningCommand.CheckLease;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.util.Objects;

/**
 * Decides whether a pool has forgotten a lease that this cluster has granted, which proves that writes were lost. A false alarm stops
 * the pool's logins, so each test relies on something that an intact log cannot show, whatever has happened to the lease since.
 */
record ForgottenLeases(BatchTransaction transaction) {
    /** The time in a Class is rounded, and may come from the clock of another segment. */
    private static final long SLACK_MILLIS = 10_000;

    boolean isForgotten(PoolState pool, CheckLease lease) {
        boolean isOfKnownLoss = lease.incarnation() != transaction.incarnation()
                || !pool.lostWrites().followsRepair(lease.grantedMillis());
        if (isOfKnownLoss || !pool.isInside(lease.unit())) {
            return false;
        }
        UnitState unit = transaction.unit(pool, lease.unit());
        return hasUnreachedGeneration(unit, lease) || wasGrantedInOutage(unit, lease);
    }

    /** The generations of a unit only rise, and the end of a lease raises the pool's floor above that lease's generation. */
    private static boolean hasUnreachedGeneration(UnitState unit, CheckLease lease) {
        return lease.generation()
                > (unit.isAllocated() ? unit.row().generation() : unit.pool().freeCausalLength());
    }

    /**
     * The floor soon passes the lost generations in a busy pool, but the lost period remains a gap in the log. The recorded outage
     * may begin earlier than that gap, so the unit's lease and history must show no use at that time either.
     */
    private boolean wasGrantedInOutage(UnitState unit, CheckLease lease) {
        long earliest = lease.grantedMillis() - SLACK_MILLIS;
        long latest = lease.grantedMillis() + SLACK_MILLIS;
        if (!isInOutage(earliest)
                || !isInOutage(latest)
                || (unit.isAllocated() && unit.row().allocatedAtMillis() <= latest)
                || transaction.history().isBeyondRetention(unit.pool(), earliest)) {
            return false;
        }
        var next = transaction.history().firstAfter(unit.pool(), unit.unit(), earliest);
        return next == null || next.beganMillis() > latest;
    }

    /** Returns the time up to which the rows are right, as far as the log shows, given a time in the lost period. */
    long lostSinceMillis(long lostMillis) {
        return isInOutage(lostMillis) ? guard().outageBeganMillis() : lostMillis;
    }

    private boolean isInOutage(long millis) {
        return guard().outageBeganMillis() < millis && millis < guard().outageEndedMillis();
    }

    private ExpiryGuardRow guard() {
        return Objects.requireNonNull(transaction.guard().row());
    }
}
