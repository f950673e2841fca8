package io.nexus.api.service.radius;

import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes lease times and builds allocate requests for RADIUS. RADIUS always asks for a limited lease, because a Stop
 * may be lost.
 */
final class RadiusLease {
    /** The lease time in pools that define none. */
    private static final long DEFAULT_LEASE_SECONDS = 86_400;

    private static final long MILLIS_PER_SECOND = 1_000;

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,10}");

    private RadiusLease() {}

    /** The pool's lease time, but at least three of the shortest report intervals. */
    static long seconds(PoolSpec pool) {
        long seconds = pool.defaultTtlSeconds() == 0 ? DEFAULT_LEASE_SECONDS : pool.defaultTtlSeconds();
        return Math.max(seconds, RadiusReply.REPORTS_PER_LEASE * RadiusReply.REPORT_SECONDS_MIN);
    }

    /** The shortest lease that outlasts the report interval which the ISP sets itself; 0 if it sets none. */
    static long secondsMin(@Nullable IspSpec isp) {
        String interval = isp == null ? "" : isp.attributes().getOrDefault(RadiusReply.INTERIM_INTERVAL, "");
        return SECONDS.matcher(interval).matches()
                ? Math.min(RadiusReply.REPORTS_PER_LEASE * Long.parseLong(interval), PoolRules.TTL_SECONDS_MAX)
                : 0;
    }

    /**
     * Returns the lease time for a renewal, normally the pool's current one. If the pool's lease time has been
     * shortened, the BNG still reports at the interval that it got at login. The renewal then lasts long enough for one
     * such report to be lost.
     */
    static long seconds(PoolSpec pool, Allocation lease, long nowMillis) {
        long seconds = seconds(pool);
        boolean isLonger = lease.expiresAtMillis() - lease.renewedAtMillis() > seconds * MILLIS_PER_SECOND;
        long secondsSinceReport = (nowMillis - lease.renewedAtMillis()) / MILLIS_PER_SECOND;
        return isLonger ? Math.max(seconds, 2 * secondsSinceReport + seconds / RadiusReply.REPORTS_PER_LEASE) : seconds;
    }

    /**
     * Builds an allocate request, which also renews a lease that the subscriber already has.
     *
     * @param poolId the id of a pool or a pool group
     * @param ip the requested address; empty for any
     * @param seconds the lease time, which must be positive: 0 would allocate permanently in a pool without a lease
     *     time
     */
    static AllocateRequest request(RadiusPacket packet, String poolId, String ip, long seconds) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(packet.subscriber())
                .setPoolId(poolId)
                .setMac(packet.mac())
                .setIp(ip)
                .setTtlSeconds(seconds)
                .setGatewayId(packet.bngId())
                .setCircuitId(packet.circuit())
                .build();
    }
}
