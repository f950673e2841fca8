package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import org.jspecify.annotations.Nullable;

/** One connection's use of one address or prefix of a pool, and what the cluster can know of it. All times are real. */
final class AddressUse {
    static final long NEVER = Long.MAX_VALUE;

    final Connection connection;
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

    /** A second loss has taken what the pool had learnt of this use, including its history. */
    boolean isForgottenAgain;

    /** Until when the pool must keep a forgotten address from other lines. */
    long protectedUntilMillis = NEVER;

    boolean hasOutlivedLoss;

    /** When a Stop that was no proof ended the lease in use; 0 if none has. */
    long probableEndMillis;

    /** When the lease last ended for the reason {@link #whyLeaseEnded}. */
    long leaseEndedMillis;

    /** Why the address has lost its lease while in use; null if it has not. */
    @Nullable
    Exemption whyLeaseEnded;

    /** Why Nexus may have given the address to another line; null while it must not. */
    @Nullable
    Exemption whyUnprotected;

    long unprotectedMillis = NEVER;

    /** When a line that looks like this one sent the login that got the address. */
    long lookalikeLoginMillis = NEVER;

    AddressUse(Connection connection, String address, PoolEntry pool) {
        this.connection = connection;
        this.line = connection.line();
        this.login = connection.login();
        this.address = address;
        this.pool = pool;
        this.fromMillis = connection.sinceMillis();
        this.knownMillis = fromMillis;
    }

    void loseProtection(Exemption why, long sinceMillis) {
        whyUnprotected = why;
        unprotectedMillis = Math.min(unprotectedMillis, sinceMillis);
    }

    boolean isReportedBy(Packet report) {
        return line.equals(report.line()) && connection.hasSession(report.sessionId());
    }
}
