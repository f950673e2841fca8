package io.nexus.server.simulation;

import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts an address as spare one lease time after an ordinary Stop, even if Nexus still calls it suspect. A Stop is <em>ordinary</em>
 * if it ends its connection, and no lease of the address has met a fault. Such Stops thus never justify the reuse of a suspect address,
 * nor an inferred end, of which the history warns.
 */
final class StoppedAddresses implements Observer {

    private final Run run;
    private final SpareAddresses spare;
    private final Set<String> ended = new HashSet<>();
    private final Set<String> doubtful = new HashSet<>();

    StoppedAddresses(Run run, SpareAddresses spare) {
        this.run = run;
        this.spare = spare;
    }

    @Override
    public void leaseEnded(Lease lease, @Nullable UnitRow row) {
        Packet cause = run.loop().cause();
        boolean isOrdinary = cause != null
                && cause.isStop()
                && cause.line().connection() == null
                && cause.line().doubtSince(lease.beganMillis - Bng.DRAIN_MILLIS) == null
                && !lease.isDisputed;
        boolean isFirstLease = ended.add(lease.address);
        if (!isOrdinary) {
            doubtful.add(lease.address);
        } else if (!doubtful.contains(lease.address) && row instanceof FormerRow former && former.suspicion() != null) {
            // A later lease may have inherited a doubt from the address's row.
            if (isFirstLease && !former.suspicion().cause().isProbable()) {
                run.finding(Violation.Kind.NEEDLESS_WARNING, cause.line(), lease.address)
                        .report("an ordinary Stop has left " + lease.address + " " + Leases.describe(row));
            }
            spare.spareFrom(
                    lease.address,
                    Math.max(
                            former.reusableAtMillis(),
                            run.loop().now() + run.isp().longestLeaseMillis()));
        }
    }
}
