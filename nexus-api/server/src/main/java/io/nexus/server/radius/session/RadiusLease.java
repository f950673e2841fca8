package io.nexus.server.radius.session;

import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes lease times. RADIUS always asks for a limited lease, because a Stop
 * may be lost.
 */
public final class RadiusLease {
    /** Three reports per lease time let a lease survive two lost reports. */
    public static final int REPORTS_PER_LEASE = 3;
    /** The shortest Acct-Interim-Interval that RFC 2869, section 5.16, allows. */
    private static final long REPORT_SECONDS_MIN = 60;

    /**
     * The longest interval that Nexus chooses by itself. Three fit into the default lease_duration of rlm_sqlippool, and a
     * restored pool must wait for a report of every session.
     */
    private static final long AUTOMATIC_REPORT_SECONDS_MAX = ReportInterval.AUTO_MILLIS_MAX / 1_000;

    public static final String INTERIM_INTERVAL = "Acct-Interim-Interval";

    /** The lease time in pools that define none. */
    public static final long DEFAULT_LEASE_SECONDS = 86_400;

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,10}");

    private RadiusLease() {}

    /** The pool's lease time, but at least three of the shortest report intervals. */
    public static long seconds(PoolSpec pool) {
        long seconds = pool.defaultTtlSeconds() == 0 ? DEFAULT_LEASE_SECONDS : pool.defaultTtlSeconds();
        return Math.max(seconds, REPORTS_PER_LEASE * REPORT_SECONDS_MIN);
    }

    /** The Acct-Interim-Interval for a lease time, unless the operator has set one. */
    public static long automaticIntervalSeconds(long leaseSeconds) {
        return Math.min(leaseSeconds / REPORTS_PER_LEASE, AUTOMATIC_REPORT_SECONDS_MAX);
    }

    /** The shortest lease that outlasts the report interval which the ISP sets itself; 0 if it sets none. */
    public static long secondsMin(@Nullable IspSpec isp) {
        String interval = isp == null ? "" : isp.attributes().getOrDefault(INTERIM_INTERVAL, "");
        return SECONDS.matcher(interval).matches()
                ? Math.min(REPORTS_PER_LEASE * Long.parseLong(interval), PoolRules.TTL_SECONDS_MAX)
                : 0;
    }
}
