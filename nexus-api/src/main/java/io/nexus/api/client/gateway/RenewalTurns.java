package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next lease to renew: round-robin between pools, and earliest expiry first within a pool. An unavailable
 * pool is probed with one renewal at a time, so that it cannot use up the in-flight limit and let other pools' leases
 * expire. Thread-safe.
 */
final class RenewalTurns {
    private final int underWayMax;
    private final Map<Holder, Pool> underWay = new HashMap<>();
    /** Pools in round-robin order, with the most recently chosen last. */
    private final Map<String, Pool> pools = new LinkedHashMap<>();

    /**
     * Creates an empty scheduler.
     *
     * @param underWayMax the maximum number of renewals in flight
     */
    RenewalTurns(int underWayMax) {
        this.underWayMax = underWayMax;
    }

    /** A lease that is due for renewal. */
    record Allocated(Holder holder, Allocation allocation) {}

    private static final class Pool {
        final String id;
        final Queue<Holder> due = new ArrayDeque<>();
        int underWay;
        boolean isAway;

        Pool(String id) {
            this.id = id;
        }
    }

    /** Replaces the set of due leases. Renewals in flight are not scheduled again. */
    synchronized void plan(List<Allocated> due) {
        pools.values().forEach(pool -> pool.due.clear());
        due.stream()
                .filter(one -> !underWay.containsKey(one.holder))
                .sorted(Comparator.comparing(one -> one.allocation.getExpiresAt()))
                .forEach(one -> pools.computeIfAbsent(one.allocation.getPoolId(), Pool::new)
                        .due
                        .add(one.holder));
        pools.values().removeIf(pool -> pool.due.isEmpty() && pool.underWay == 0);
    }

    /**
     * Returns the next holder to renew, or null if none may start now. The caller must report each result to
     * {@link #ended}.
     */
    synchronized @Nullable Holder next() {
        Iterator<Pool> turns = underWay.size() < underWayMax
                ? pools.values().iterator()
                : List.<Pool>of().iterator();
        while (turns.hasNext()) {
            Pool pool = turns.next();
            if (!pool.due.isEmpty() && (!pool.isAway || pool.underWay == 0)) {
                turns.remove();
                pools.put(pool.id, pool);
                Holder next = pool.due.remove();
                underWay.put(next, pool);
                pool.underWay++;
                return next;
            }
        }
        return null;
    }

    /**
     * Records the end of a renewal.
     *
     * @param isServed whether the cluster responded, even with a rejection
     */
    synchronized void ended(Holder holder, boolean isServed) {
        Pool pool = underWay.remove(holder);
        if (pool != null) {
            pool.underWay--;
            pool.isAway = !isServed;
        }
    }
}
