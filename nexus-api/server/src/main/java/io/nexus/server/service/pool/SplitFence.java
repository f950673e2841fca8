package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import java.util.Map;

/**
 * Refuses, with a retryable error, the requests that could take an address or be lost during a {@linkplain SplitMarks split}.
 * The local catalogue may lag, so a closed pool's segment also checks requested addresses and reservations. Never blocks.
 *
 * <p>Accounting passes, and so do the import's own requests, whose ids start with {@code import-split-}.
 */
public final class SplitFence {
    private SplitFence() {}

    /** Throws if a split covers one of the addresses, which may have no pool at the moment. */
    public static void checkAddresses(String space, AddressRange addresses, CallContext context) {
        Map<String, String> marker = marker(context);
        if (space.equals(marker.get(SplitMarks.SPACE_KEY))) {
            Parsed<AddressRange> range = AddressRange.parse(marker.getOrDefault(SplitMarks.RANGE_KEY, ""));
            if (range.problem() == null && range.get().overlaps(addresses)) {
                throw refusal();
            }
        }
    }

    /** Throws if the pool with this id is being split, even if it is deleted already. */
    public static void checkId(String poolId, Idempotency request, CallContext context) {
        if (poolId.equals(marker(context).get(SplitMarks.POOL_KEY))
                && !isOwn(request, context)
                && context.scope().allowsTarget(poolId)) {
            throw refusal();
        }
    }

    /**
     * Returns the pool, or throws if it is closed to the request. That holds even after an operator has deleted the
     * marker, because only the split's journal has the rows and the exclusions that the pool lacks.
     */
    public static PoolEntry requireOpen(PoolEntry pool, Idempotency request, CallContext context) {
        if (SplitMarks.isClosed(pool.spec()) && !isOwn(request, context)) {
            throw Problem.of(
                            Reason.SEGMENT_RECOVERING,
                            SplitMarks.REFUSAL
                                    + " If its journal is lost, see docs/reference/import.md#an-interrupted-split.")
                    .exception();
        }
        return pool;
    }

    /** Checks a pool that is to be created or updated. The marker affects all tenants, so no limited credential may write it. */
    static void checkDefinition(PoolSpec pool, Idempotency request, CallContext context) {
        if (pool.id().equals(SplitMarks.MARKER) && !context.scope().isUnlimited()) {
            throw Scope.outsideTarget(pool.id());
        }
        if (!isOwn(request, context)) {
            checkAddresses(pool.space(), pool.addresses(), context);
        }
    }

    private static Map<String, String> marker(CallContext context) {
        PoolEntry marker = context.directory().splitMarker();
        return marker == null ? Map.of() : marker.spec().metadata();
    }

    /** Any client can choose its request id, but only a credential without limits can run a split. */
    private static boolean isOwn(Idempotency request, CallContext context) {
        String id = request.requestId();
        return id != null
                && id.startsWith(SplitMarks.REQUEST_ID_PREFIX)
                && context.scope().isUnlimited();
    }

    private static RuntimeException refusal() {
        return Problem.of(Reason.SEGMENT_RECOVERING, SplitMarks.REFUSAL).exception();
    }
}
