package io.nexus.server.service;

import io.nexus.api.v1.PoolSpec;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Unvalidated pool updates, reservations and read requests, shared by gRPC and HTTP. A missing text is empty.
 * {@link RequestValidator} and the services convert them to domain values.
 */
public final class Requests {
    private Requests() {}

    /**
     * Reserves an address or prefix for one claimant, named by exactly one of subscriber, MAC address and DUID.
     *
     * @param iaid applies only together with the DUID
     * @param managedByFile true if a pools file manages the reservation
     */
    public record Reserve(
            String poolId,
            String ip,
            String subscriber,
            String mac,
            String duid,
            int iaid,
            String staticOrigin,
            boolean managedByFile) {}

    /**
     * An update of a pool.
     *
     * @param body the pool's id and the new values
     * @param fields the fields to change, by their names in {@link PoolSpec}; all others keep their values
     * @param takesShare the caller confirms that Nexus may allocate the addresses that leave the shared range
     * @param ifRevision the revision that the pool must have; null for any
     */
    public record PoolChange(
            PoolSpec body,
            Set<String> fields,
            boolean takesShare,
            @Nullable Integer ifRevision) {

        public PoolChange {
            fields = Set.copyOf(fields);
        }
    }

    /**
     * Queries the holders of an address during a time range.
     *
     * @param space empty for the default space
     * @param toMillis the exclusive end of the range
     */
    public record HistoryRequest(String ip, String space, long fromMillis, long toMillis) {}

    /**
     * The consistency that a read requires.
     *
     * @param token the consistency token of a write that the read must reflect; empty for none
     * @param maxStalenessMillis 0 for no bound
     * @param linearizable true for a linearizable read
     */
    public record Freshness(String token, long maxStalenessMillis, boolean linearizable) {
        public static final Freshness ANY = new Freshness("", 0, false);
        public static final Freshness LINEARIZABLE = new Freshness("", 0, true);
    }
}
