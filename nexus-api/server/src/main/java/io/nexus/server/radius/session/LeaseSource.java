package io.nexus.server.radius.session;

import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pool or pool group from which a login takes one lease.
 *
 * @param id the id of the pool or pool group
 * @param poolIds the pool itself, or the pools of the group
 * @param leaseSeconds the lease time; for a pool group the shortest of its pools, because it sets the BNG's report
 *     interval
 * @param requested a static address that the RADIUS server has chosen; null for any
 */
public record LeaseSource(
        String id,
        List<String> poolIds,
        String space,
        RadiusAttribute attribute,
        long leaseSeconds,
        @Nullable Prefix requested) {
    public LeaseSource lastingAtLeast(long seconds) {
        return new LeaseSource(id, poolIds, space, attribute, Math.max(seconds, leaseSeconds), requested);
    }

    /** The requested address as the services take it; empty for any. */
    public String ip() {
        return requested == null ? "" : requested.toString();
    }
}
