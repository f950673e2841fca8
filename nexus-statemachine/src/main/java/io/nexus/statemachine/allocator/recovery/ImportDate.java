package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * The date of a lease that was rebuilt from an AAA server's accounting table. Such a session has no known renewal, so its lease is dated
 * a millisecond before the end of the repair. It thus stays unverified, and the date tells it from a lease that a BNG has renewed.
 */
record ImportDate(long millis) {
    static ImportDate of(PoolState pool) {
        return new ImportDate(pool.lostWrites().endedMillis() - 1);
    }

    boolean isDateOf(AllocationRow lease) {
        return lease.renewedAtMillis() == millis;
    }
}
