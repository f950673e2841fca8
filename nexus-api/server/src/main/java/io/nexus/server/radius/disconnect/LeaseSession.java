package io.nexus.server.radius.disconnect;

import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A session or login, as the row of one lease lists it.
 *
 * @param subscriber the lease's holder, or the name that a session in conflict reported, which may be empty
 * @param isOwn false if the session may be another tenant's; the caller then learns of it only at a BNG of its own
 * @param onApi how to end the session of a BNG on the API; null for RADIUS
 */
public record LeaseSession(
        PoolEntry pool,
        Prefix address,
        String subscriber,
        AccountingSession entry,
        boolean isOwn,
        DisconnectPlan.@Nullable RefuseRenewal onApi) {
    public LeaseSession(PoolEntry pool, Prefix address, String subscriber, AccountingSession entry, boolean isOwn) {
        this(pool, address, subscriber, entry, isOwn, null);
    }

    /** Returns the session of the API BNG that owns the lease, if any. The lease's generation serves as its id. */
    static Optional<LeaseSession> ofApi(PoolEntry pool, Prefix address, AllocationRow lease) {
        String gateway = lease.attachment().gateway();
        boolean hasSession = lease.claims().isNone()
                ? lease.usage().binding() == null && lease.usage().sessions().isEmpty()
                : lease.claims().has(claim -> claim.mayContinue() || claim.isHolders(Claim.State.DISCONNECTED));
        if (!hasSession || gateway.isEmpty() || lease.stage().isOffer()) {
            return Optional.empty();
        }
        AccountingSession entry = new AccountingSession(
                AccountingSession.State.OPEN,
                Bng.ofApi(gateway),
                Integer.toString(lease.generation()),
                "",
                0,
                0,
                0,
                0,
                lease.expiresAtMillis());
        return Optional.of(new LeaseSession(
                pool,
                address,
                lease.holder().subscriber(),
                entry,
                true,
                new DisconnectPlan.RefuseRenewal(
                        new ClaimCommand.Disconnect(pool.instance(), lease.holder(), lease.generation()),
                        lease.expiresAtMillis() == 0,
                        lease.claims().has(claim -> claim.isAt(gateway) && claim.isSynchronized()))));
    }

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
