package io.nexus.api.service.radius.disconnect;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;

/**
 * A RADIUS session or login, as the row of one lease lists it.
 *
 * @param subscriber the lease's holder, or the name that a session in conflict reported, which may be empty
 * @param isOwn false if the session may be another tenant's; the caller then learns of it only at a BNG of its own
 */
public record LeaseSession(PoolEntry pool, Prefix address, String subscriber, AccountingSession entry, boolean isOwn) {
    /** Returns whether the session reports an address that is leased to another line. */
    public boolean isInConflict() {
        return entry.state() == AccountingSession.State.FOREIGN;
    }

    public SessionKey key() {
        return new SessionKey(
                pool.spec().id(),
                address.isAddress() ? address.address() : address.toString(),
                subscriber,
                entry.id(),
                entry.bng());
    }

    /** Names a session in a request. */
    public record SessionKey(String poolId, String ip, String subscriber, String sessionId, Bng bng) {}
}
