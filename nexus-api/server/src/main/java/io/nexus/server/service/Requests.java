package io.nexus.server.service;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Unvalidated pool, reservation and read requests, shared by gRPC and HTTP. A missing text is empty.
 * {@link RequestValidator} and the services convert them to domain values.
 *
 * <p>A new component of {@link NewPool}, {@link Terms} or {@link PoolOptions} must be added to {@link RequestFingerprint}.
 */
public final class Requests {
    private Requests() {}

    /**
     * Reserves an address or prefix for one claimant, named by exactly one of subscriber, MAC address and DUID.
     *
     * @param iaid applies only together with the DUID
     */
    public record Reserve(
            String poolId, String ip, String subscriber, String mac, String duid, int iaid, String staticOrigin) {}

    /**
     * The definition of a pool.
     *
     * @param prefixLength 0 if not specified
     * @param replicas 0 for the cluster's replication factor; 1 for a single-replica pool
     */
    public record NewPool(
            String id,
            String cidr,
            int prefixLength,
            String gateway,
            List<String> exclusions,
            List<String> dns,
            String space,
            long defaultTtlSeconds,
            Map<String, String> metadata,
            Terms terms,
            long replicas,
            PoolOptions options) {

        public NewPool withDefaultReplicas() {
            return new NewPool(
                    id,
                    cidr,
                    prefixLength,
                    gateway,
                    exclusions,
                    dns,
                    space,
                    defaultTtlSeconds,
                    metadata,
                    terms,
                    0,
                    options);
        }
    }

    /**
     * The optional settings of a pool, as the caller wrote them.
     *
     * @param range {@code first-last}; empty: none
     * @param radiusAttribute the dictionary spelling; empty: the default for the pool's length
     * @param blockLength 0: no blocks
     * @param sharedRange the addresses of another allocator; empty for none
     */
    public record PoolOptions(
            String range,
            boolean allAddresses,
            String radiusAttribute,
            int blockLength,
            String sharedRange,
            List<String> onRequest) {
        public static final PoolOptions DEFAULT = new PoolOptions("", false, "", 0, "", List.of());
    }

    /**
     * An update of a pool.
     *
     * @param body the pool's id and the new values
     * @param fields the fields to change, by their names in {@code nexus.v1.PoolSpec}; all others keep their values
     * @param takesShare the caller confirms that Nexus may allocate the addresses that leave the shared range
     * @param ifRevision the revision that the pool must have; null for any
     */
    public record PoolChange(
            NewPool body,
            Set<String> fields,
            boolean takesShare,
            @Nullable Integer ifRevision) {

        public PoolChange {
            fields = Set.copyOf(fields);
        }
    }

    /** The lease policy of a pool. A null component selects the default. */
    public record Terms(
            @Nullable AllocPolicy policy,
            @Nullable HoldPolicy holdPolicy,
            @Nullable Long holdSeconds,
            @Nullable Long quarantineSeconds,
            @Nullable Long declineSeconds,
            @Nullable Long offerSeconds,
            int subscriberLimit,
            @Nullable Long historySeconds,
            boolean draining,
            List<Long> thresholds,
            @Nullable Long thresholdHysteresis) {
        public static final Terms DEFAULT =
                new Terms(null, null, null, null, null, null, 0, null, false, List.of(), null);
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
