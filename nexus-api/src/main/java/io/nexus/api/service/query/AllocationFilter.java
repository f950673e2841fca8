package io.nexus.api.service.query;

import io.nexus.api.error.Problem;
import io.nexus.api.service.RequestValidator;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which allocations are wanted: all that is given must fit.
 *
 * @param poolId null: of all pools
 * @param gateway empty: through any
 * @param circuit empty: on any
 * @param withinSeconds ends within so many seconds unless renewed; 0: whenever or never
 */
public record AllocationFilter(@Nullable String poolId, String gateway, String circuit, long withinSeconds) {
    private static final long WITHIN_SECONDS_MAX = TimeUnit.DAYS.toSeconds(3_660);

    /** Throws a {@code ProblemException} that names the field. */
    public static AllocationFilter of(String poolId, String gateway, String circuit, long withinSeconds) {
        if (withinSeconds < 0 || withinSeconds > WITHIN_SECONDS_MAX) {
            throw Problem.field(
                            "expiring_within_seconds",
                            "%d is not between 0 and %d, ten years",
                            withinSeconds,
                            WITHIN_SECONDS_MAX)
                    .exception();
        }
        RequestValidator.attachment(gateway, circuit);
        String pool = poolId.isEmpty() ? null : RequestValidator.pool("pool_id", poolId);
        return new AllocationFilter(pool, gateway, circuit, withinSeconds);
    }

    /** What has ended by the clock already, but not in the log, ends soon too. */
    boolean wants(AllocationRow row, long nowMillis) {
        boolean soon = withinSeconds == 0
                || (row.expiresAtMillis() != 0
                        && row.expiresAtMillis() - nowMillis <= TimeUnit.SECONDS.toMillis(withinSeconds));
        return soon
                && (gateway.isEmpty() || gateway.equals(row.attachment().gateway()))
                && (circuit.isEmpty() || circuit.equals(row.attachment().circuit()));
    }

    /** Only rows with a gateway or circuit can fit. */
    boolean wantsAttached() {
        return !gateway.isEmpty() || !circuit.isEmpty();
    }

    /** The same for the same filter on every node: a page token of another is refused. */
    int fingerprint() {
        return Objects.hash(poolId == null ? "" : poolId, gateway, circuit, withinSeconds);
    }
}
