package io.nexus.server.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.LearningCommand.CheckLease;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Looks for proof of lost writes in the Class attribute of a report. If the local replica lacks a lease that this cluster has granted,
 * the pool's leader is asked to check it, because the replica may only lag. That must precede the report, which would create the lease
 * again. Thread-safe, never blocks.
 */
final class ClassAudit {
    /** A follower's replica normally has a write well within this time. */
    private static final long LAG_MILLIS_MAX = 10_000;

    private final LineLeaseService leases;
    private final LongSupplier clockMillis;

    /** When this process got its first report with a stamp; 0 until then. */
    private final AtomicLong firstMillis = new AtomicLong();

    ClassAudit(LineLeaseService leases, LongSupplier clockMillis) {
        this.leases = leases;
        this.clockMillis = clockMillis;
    }

    /** Never fails, because a pool that cannot be reached fails the report itself. */
    CompletableFuture<?> check(ClassAttribute attribute, Subscriber subscriber, CallContext context) {
        ClassAttribute.Stamp stamp = attribute.stamp();
        if (stamp == null || stamp.clusterTag() == 0 || stamp.clusterTag() != leases.clusterTag() || isFresh(stamp)) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        for (int i = 0; i < attribute.leases().size(); i++) {
            ClassAttribute.Lease named = attribute.leases().get(i);
            ClassAttribute.Grant grant = stamp.grants().get(i);
            CheckLease lease = new CheckLease(
                    named.instance(),
                    named.unit(),
                    grant.generation(),
                    grant.incarnation(),
                    TimeUnit.SECONDS.toMillis(stamp.grantedSeconds()));
            PoolEntry pool = context.directory().byInstance(lease.instance());
            if (pool != null
                    && !precedesKnownLoss(lease, context)
                    && !any(
                            subscriber.units(),
                            unit -> shows(unit, lease, attribute.login()) || showsEnd(unit, lease))) {
                checks.add(leases.unit(pool, lease.unit())
                        .thenCompose(unit -> unit.filter(stored -> shows(stored, lease, attribute.login()))
                                        .isPresent()
                                ? CompletableFuture.completedFuture(false)
                                : leases.submit(pool.spec().id(), current -> lease, context)
                                        .thenApply(outcome -> true)));
            }
        }
        return Futures.successes(checks);
    }

    /**
     * True if this process was already running at the grant, which was only moments ago, so that no rollback can lie in between. A
     * Start often overtakes the replica, and would otherwise cost a second Raft command.
     */
    private boolean isFresh(ClassAttribute.Stamp stamp) {
        long now = clockMillis.getAsLong();
        long grantedMillis = TimeUnit.SECONDS.toMillis(stamp.grantedSeconds());
        if (firstMillis.get() == 0) {
            firstMillis.set(now);
        }
        return grantedMillis > firstMillis.get() && now - grantedMillis < LAG_MILLIS_MAX;
    }

    private static boolean precedesKnownLoss(CheckLease lease, CallContext context) {
        LearningRow row = context.directory().learning(lease.instance());
        return row != null && lease.grantedMillis() <= row.loss().endedMillis();
    }

    /** True if the unit has the lease, or a later one that lists the login. */
    private static boolean shows(StoredUnit unit, CheckLease lease, long login) {
        return isNamed(unit, lease)
                && unit.row() instanceof AllocationRow row
                && row.generation() >= lease.generation()
                && (row.allocatedAtMillis() < lease.grantedMillis() + 1_000
                        || any(row.usage().sessions(), session -> session.login() == login));
    }

    /** A repeated Stop finds the hold that its first copy has left for the subscriber. */
    private static boolean showsEnd(StoredUnit unit, CheckLease lease) {
        return isNamed(unit, lease)
                && unit.row() instanceof FormerRow former
                && former.generation() > lease.generation();
    }

    private static boolean isNamed(StoredUnit unit, CheckLease lease) {
        return unit.pool().instance() == lease.instance() && unit.unit() == lease.unit();
    }
}
