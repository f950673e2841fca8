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
final class RenewalScheduler {
    private final int maxInFlight;
    private final Map<Holder, PoolQueue> inFlight = new HashMap<>();
    /** Pools in round-robin order, with the most recently chosen last. */
    private final Map<String, PoolQueue> pools = new LinkedHashMap<>();

    /**
     * @param maxInFlight the maximum number of renewals in flight
     */
    RenewalScheduler(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** A lease that is due for renewal. */
    record DueLease(Holder holder, Allocation allocation) {}

    private static final class PoolQueue {
        final String id;
        final Queue<Holder> due = new ArrayDeque<>();
        int inFlight;
        boolean unavailable;

        PoolQueue(String id) {
            this.id = id;
        }
    }

    /** Replaces the set of due leases. Renewals in flight are not scheduled again. */
    synchronized void setDue(List<DueLease> due) {
        pools.values().forEach(pool -> pool.due.clear());
        due.stream()
                .filter(lease -> !inFlight.containsKey(lease.holder))
                .sorted(Comparator.comparing(lease -> lease.allocation.getExpiresAt()))
                .forEach(lease -> pools.computeIfAbsent(lease.allocation.getPoolId(), PoolQueue::new)
                        .due
                        .add(lease.holder));
        pools.values().removeIf(pool -> pool.due.isEmpty() && pool.inFlight == 0);
    }

    /**
     * Returns the next holder to renew, or null if none may start now. The caller must report each result to
     * {@link #onFinished}.
     */
    synchronized @Nullable Holder next() {
        Iterator<PoolQueue> candidates = inFlight.size() < maxInFlight
                ? pools.values().iterator()
                : List.<PoolQueue>of().iterator();
        while (candidates.hasNext()) {
            PoolQueue pool = candidates.next();
            if (!pool.due.isEmpty() && (!pool.unavailable || pool.inFlight == 0)) {
                candidates.remove();
                pools.put(pool.id, pool);
                Holder next = pool.due.remove();
                inFlight.put(next, pool);
                pool.inFlight++;
                return next;
            }
        }
        return null;
    }

    /**
     * Records the end of a renewal.
     *
     * @param responded whether the cluster responded, even with a rejection
     */
    synchronized void onFinished(Holder holder, boolean responded) {
        PoolQueue pool = inFlight.remove(holder);
        if (pool != null) {
            pool.inFlight--;
            pool.unavailable = !responded;
        }
    }
}
