package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.PoolEntry;

/** One connection's use of one address or prefix of a pool, and what the cluster can know of it. All times are real. */
final class AddressUse {
    static final long NEVER = Long.MAX_VALUE;

    final AccessLine line;
    final Login login;
    final String address;
    final PoolEntry pool;
    final long fromMillis;
    long untilMillis = NEVER;

    /** Since when the pool's rows show this use; {@link #NEVER} while lost writes have made the pool forget it. */
    long knownMillis;

    /** When the first report that names the address was committed, not counting lost writes. */
    long reportedMillis = NEVER;

    /** When the pool first forgot this use; 0 if never. */
    long forgottenMillis;

    /** Until when the pool must keep a forgotten address from other lines. */
    long protectedUntilMillis = NEVER;

    boolean hasOutlivedLoss;

    /** The address has lost its protection in a situation that {@link DisasterSimulation} excludes. */
    boolean isExempt;

    AddressUse(AccessLine line, Login login, String address, PoolEntry pool, long fromMillis) {
        this.line = line;
        this.login = login;
        this.address = address;
        this.pool = pool;
        this.fromMillis = fromMillis;
        this.knownMillis = fromMillis;
    }
}
