package io.nexus.api.service;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What callers ask for, as they wrote it and not yet checked; the same for every protocol. A text that is missing is
 * empty. {@link RequestValidator} turns them into values of the domain.
 */
public final class Requests {
    private Requests() {}

    /**
     * An address or prefix that only one gets; exactly one of subscriber, mac and duid says who.
     *
     * @param iaid together with the duid
     */
    public record Reserve(String poolId, String ip, String subscriber, String mac, String duid, int iaid) {}

    /**
     * A pool to be.
     *
     * @param prefixLength 0: not given
     * @param replicas 0: the cluster's number; 1: on one node alone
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
        /** With the default options. */
        public NewPool(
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
                long replicas) {
            this(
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
                    replicas,
                    PoolOptions.DEFAULT);
        }

        /** With the default terms and replicas. */
        public NewPool(
                String id,
                String cidr,
                int prefixLength,
                String gateway,
                List<String> exclusions,
                List<String> dns,
                String space,
                long defaultTtlSeconds,
                Map<String, String> metadata) {
            this(
                    id,
                    cidr,
                    prefixLength,
                    gateway,
                    exclusions,
                    dns,
                    space,
                    defaultTtlSeconds,
                    metadata,
                    Terms.DEFAULT,
                    0);
        }

        /** The same request with its metadata in key order, so that its text does not depend on the sender. */
        public NewPool sorted() {
            return new NewPool(
                    id,
                    cidr,
                    prefixLength,
                    gateway,
                    exclusions,
                    dns,
                    space,
                    defaultTtlSeconds,
                    new TreeMap<>(metadata),
                    terms,
                    replicas,
                    options);
        }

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
     * The settings of a pool that need feature level 1, as the caller wrote them.
     *
     * @param range {@code first-last}; empty: none
     * @param radiusAttribute the dictionary spelling; empty: the default for the pool's length
     */
    public record PoolOptions(String range, boolean allAddresses, String radiusAttribute) {
        public static final PoolOptions DEFAULT = new PoolOptions("", false, "");
    }

    /**
     * A change of a pool.
     *
     * @param body with the new values of those fields; its id says which pool
     * @param fields names as {@code nexus.v1.PoolSpec} spells them; all others stay as they are
     */
    public record PoolChange(NewPool body, Set<String> fields) {
        public PoolChange {
            fields = Set.copyOf(fields);
        }
    }

    /** A pool's terms as far as they are given; null: the default. */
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
     * Who had an address at some moment of a time span.
     *
     * @param space empty: the default space
     * @param toMillis a moment of the span is before it
     */
    public record Past(String ip, String space, long fromMillis, long toMillis) {}

    /**
     * What an answer must be at least as fresh as.
     *
     * @param token empty: no particular write
     * @param maxStalenessMillis 0: no bound
     */
    public record Freshness(String token, long maxStalenessMillis, boolean owner) {
        public static final Freshness ANY = new Freshness("", 0, false);
    }
}
