package io.nexus.server.simulation;

import io.nexus.api.v1.PoolSpec;
import io.nexus.server.service.Idempotency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The ISP of one run.
 *
 * @param ipv4 the CIDRs of the IPv4 pools; several form a pool group
 * @param ipv6 the CIDRs of the pools of /56 prefixes; none for a single-stack ISP
 * @param rejectsSecondLine a user name may be online on one line only
 * @param admitsPartially a login is accepted with the address families that are available
 * @param releasedConfiguration FreeRADIUS runs the released configuration, which passes on fewer attributes
 */
record Isp(
        List<String> ipv4,
        List<String> ipv6,
        int ipv4TtlSeconds,
        int ipv6TtlSeconds,
        boolean rejectsSecondLine,
        boolean admitsPartially,
        boolean releasedConfiguration) {
    static final String REALM = "isp.example";
    /** Every IPv4 layout contains this address. */
    static final String STATIC_IN_POOL = "10.0.0.2";

    static final String STATIC_OUTSIDE_POOLS = "192.0.2.";

    /** Three times the shortest Acct-Interim-Interval of RFC 2869, section 5.16. */
    private static final int LEASE_SECONDS_MIN = 180;

    static Isp random(RandomStream random, Setup setup) {
        List<Integer> ttls = List.of(45, 180, 180, 300);
        return new Isp(
                random.oneOf(setup.poolSize().ipv4Layouts),
                random.oneOf(setup.poolSize().ipv6Layouts),
                random.oneOf(ttls),
                random.oneOf(ttls),
                random.chance(0.3),
                random.chance(0.4),
                setup.population() != Population.IDENTIFIED && random.chance(0.25));
    }

    int families() {
        return ipv6.isEmpty() ? 1 : 2;
    }

    long longestLeaseMillis() {
        return 1_000L * Math.max(LEASE_SECONDS_MIN, Math.max(ipv4TtlSeconds, ipv6TtlSeconds));
    }

    long shortestLeaseMillis() {
        return 1_000L
                * Math.max(
                        LEASE_SECONDS_MIN, ipv6.isEmpty() ? ipv4TtlSeconds : Math.min(ipv4TtlSeconds, ipv6TtlSeconds));
    }

    /** Creates the pools, the groups and the ISP as an operator would. */
    void provision(Run run, SimulatedCluster cluster, PoolSettings settings) {
        List<String> sources = new ArrayList<>(List.of(source(run, cluster, settings, "v4", ipv4, 0, ipv4TtlSeconds)));
        if (!ipv6.isEmpty()) {
            sources.add(source(run, cluster, settings, "v6", ipv6, 56, ipv6TtlSeconds));
        }
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), this, sources));
    }

    /** Creates the pools of one address family, and returns the id of the only pool or of their group. */
    static String source(
            Run run,
            SimulatedCluster cluster,
            PoolSettings settings,
            String name,
            List<String> cidrs,
            int prefixLength,
            int ttlSeconds) {
        SimulatedNode node = cluster.nodes().get(0);
        List<String> ids = new ArrayList<>();
        Set<Integer> segments = new HashSet<>();
        for (String cidr : cidrs) {
            // The id decides the segment.
            String id = name + "-" + ids.size() + "-" + run.setupRandom().between(0, 99);
            PoolSpec pool = settings.pool(id, cidr, prefixLength, ttlSeconds);
            segments.add(cluster.await(node.pools.create(pool, "", Idempotency.NONE, node.context()))
                    .pool()
                    .entry()
                    .segment());
            ids.add(id);
        }
        if (ids.size() == 1) {
            return ids.get(0);
        }
        if (segments.size() > 1) {
            run.trace().reached(Scenario.GROUP_ACROSS_SEGMENTS);
        }
        cluster.await(node.catalogue.groups().create(name, ids, Idempotency.NONE, node.context()));
        return name;
    }
}
