package io.nexus.api.transport.radius;

import io.nexus.api.transport.radius.packet.RadiusPacket;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import org.jspecify.annotations.Nullable;

/** How RADIUS asks for addresses: always for a time, because a Stop may get lost. */
final class RadiusLease {
    /** In pools that have no lease time. */
    private static final long DEFAULT_SECONDS = 86_400;

    private static final long MILLIS_PER_SECOND = 1_000;

    private RadiusLease() {}

    /** The pool's lease time, but at least three of the shortest report intervals. */
    static long seconds(PoolSpec pool) {
        long seconds = pool.defaultTtlSeconds() == 0 ? DEFAULT_SECONDS : pool.defaultTtlSeconds();
        return Math.max(seconds, RadiusReply.REPORTS_PER_LEASE * RadiusReply.REPORT_SECONDS_MIN);
    }

    /** The shortest lease that outlasts the report interval which the ISP sets itself; 0 if it sets none. */
    static long secondsMin(@Nullable IspSpec isp) {
        String interval = isp == null ? "" : isp.attributes().getOrDefault(RadiusReply.INTERVAL, "");
        return interval.matches("[0-9]{1,10}")
                ? Math.min(RadiusReply.REPORTS_PER_LEASE * Long.parseLong(interval), PoolRules.TTL_SECONDS_MAX)
                : 0;
    }

    /**
     * For how long what the subscriber has is extended: as the pool says now. What was given for longer is extended so that
     * one report may get lost: its gateway reports as often as it was told at the login, whatever lease time the pool was
     * given since.
     */
    static long seconds(PoolSpec pool, Allocation had, long nowMillis) {
        long seconds = seconds(pool);
        boolean isLonger = had.expiresAtMillis() - had.renewedAtMillis() > seconds * MILLIS_PER_SECOND;
        long sinceReport = (nowMillis - had.renewedAtMillis()) / MILLIS_PER_SECOND;
        return isLonger ? Math.max(seconds, 2 * sinceReport + seconds / RadiusReply.REPORTS_PER_LEASE) : seconds;
    }

    /**
     * An allocate, which also extends what the subscriber has.
     *
     * @param poolId of a pool or a group
     * @param ip exactly this one; empty: any
     * @param seconds for how long, more than 0: without a time it would be for good in a pool that has no lease time
     */
    static AllocateRequest request(RadiusPacket packet, String poolId, String ip, long seconds) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(packet.subscriber())
                .setPoolId(poolId)
                .setMac(packet.mac())
                .setIp(ip)
                .setTtlSeconds(seconds)
                .setGatewayId(packet.gateway())
                .setCircuitId(packet.circuit())
                .build();
    }
}
