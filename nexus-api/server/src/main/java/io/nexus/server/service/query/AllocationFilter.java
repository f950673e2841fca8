package io.nexus.server.service.query;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Selects the allocations of a listing. An allocation must match every criterion that is set.
 *
 * @param poolId the id of a pool or pool group; null for all pools
 * @param gateway the id of a BNG; empty for any
 * @param circuit a circuit id; empty for any
 * @param expiringWithinSeconds matches leases that expire within this time unless renewed; 0 for any expiry, or none
 * @param prefix matches the allocations that overlap it; null for any
 * @param suspects whether the ended lease of a suspect address matches, which a session may still use
 */
public record AllocationFilter(
        @Nullable String poolId,
        String gateway,
        String circuit,
        long expiringWithinSeconds,
        @Nullable Prefix prefix,
        Suspects suspects) {
    /** Whether a listing has the ended leases of suspect addresses, and whether it then also has the current leases. */
    public enum Suspects {
        OMITTED,
        INCLUDED,
        ONLY
    }

    private static final long EXPIRING_WITHIN_SECONDS_MAX = TimeUnit.DAYS.toSeconds(3_660);

    /** Validates the criteria. Throws a {@code ProblemException} that names the invalid field. */
    public static AllocationFilter of(String poolId, String gateway, String circuit, long expiringWithinSeconds) {
        if (expiringWithinSeconds < 0 || expiringWithinSeconds > EXPIRING_WITHIN_SECONDS_MAX) {
            throw Problem.field(
                            "expiring_within_seconds",
                            "%d is not between 0 and %d (ten years).",
                            expiringWithinSeconds,
                            EXPIRING_WITHIN_SECONDS_MAX)
                    .exception();
        }
        RequestValidator.attachment(gateway, circuit);
        String pool = poolId.isEmpty() ? null : RequestValidator.pool("pool_id", poolId);
        return new AllocationFilter(pool, gateway, circuit, expiringWithinSeconds, null, Suspects.OMITTED);
    }

    /** Returns this filter with the address or prefix; an empty text matches any. */
    public AllocationFilter withPrefix(String text) {
        return new AllocationFilter(
                poolId, gateway, circuit, expiringWithinSeconds, RequestValidator.prefixFilter(text), suspects);
    }

    public AllocationFilter with(Suspects selection) {
        return new AllocationFilter(poolId, gateway, circuit, expiringWithinSeconds, prefix, selection);
    }

    /** Returns the units of the pool that can match, or null if none can. */
    @Nullable
    UnitRange units(PoolSpec pool) {
        if (prefix == null) {
            return new UnitRange(0, RowKeys.UNIT_MAX);
        }
        return prefix.overlaps(pool.cidr())
                ? AddressPlan.of(pool)
                        .units(AddressRange.of(prefix).within(pool.cidr()))
                        .get(0) // a prefix is one range
                : null;
    }

    /** A lease that is past its expiry time, but that the log has not expired yet, counts as expiring. */
    boolean matches(AllocationRow row, long nowMillis) {
        boolean matchesExpiry = expiringWithinSeconds == 0
                || (row.expiresAtMillis() != 0
                        && !row.isSynchronized()
                        && row.expiresAtMillis() - nowMillis <= TimeUnit.SECONDS.toMillis(expiringWithinSeconds));
        return matchesExpiry
                && (gateway.isEmpty() || gateway.equals(row.attachment().gateway()))
                && (circuit.isEmpty() || circuit.equals(row.attachment().circuit()));
    }

    /** Returns whether only rows with a BNG or circuit can match. */
    boolean requiresAttachment() {
        return !gateway.isEmpty() || !circuit.isEmpty();
    }

    /**
     * Returns a hash that is equal on every node. Page tokens carry it, so that they work only with their own filter.
     * It omits {@link #suspects}, and must not change, because a node of the previous release may serve the next page.
     */
    int fingerprint() {
        return Objects.hash(poolId == null ? "" : poolId, gateway, circuit, expiringWithinSeconds)
                + (prefix == null ? 0 : prefix.toString().hashCode());
    }
}
