package io.nexus.cli.transfer;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * One allocation from an import file, and its outcome. The importing thread updates it, or the callback of its request
 * does.
 */
public final class ImportRow {
    /** The outcome of a row so far. */
    public enum State {
        /** The allocation is not in the cluster. */
        NEW,
        /** The cluster already has the allocation. */
        UNCHANGED,
        /** The allocation conflicts with the cluster's state. */
        CONFLICTING,
        /** The lease has expired. */
        ENDED,
        /** This run created the allocation. */
        IMPORTED
    }

    /** Identifies the holder of an allocation within its pool. */
    record Holder(String poolId, String subscriber, String duid, int iaid) {
        static Holder of(Allocation row) {
            return new Holder(row.getPoolId(), row.getSubscriberId(), row.getDuid(), row.getIaid());
        }
    }

    /** An address or prefix of a pool. */
    record Unit(String poolId, Prefix prefix) {}

    private final long line;
    private final Allocation allocation;
    private final Prefix prefix;
    private final long ttlSeconds;
    private volatile State state = State.NEW;
    private volatile String reason = "";
    private volatile String detail = "";

    /**
     * Creates a row in the state {@code NEW}.
     *
     * @param ttlSeconds the lease time, or 0 to use {@code expires_at} or the pool's default
     */
    ImportRow(long line, Allocation allocation, Prefix prefix, long ttlSeconds) {
        this.line = line;
        this.allocation = allocation;
        this.prefix = prefix;
        this.ttlSeconds = ttlSeconds;
    }

    public long line() {
        return line;
    }

    public Allocation allocation() {
        return allocation;
    }

    public State state() {
        return state;
    }

    public String reason() {
        return reason;
    }

    public String detail() {
        return detail;
    }

    Holder holder() {
        return Holder.of(allocation);
    }

    Unit unit() {
        return new Unit(allocation.getPoolId(), prefix);
    }

    public String address() {
        return prefix.toString();
    }

    void setState(State newState) {
        state = newState;
    }

    void markConflict(String reasonCode, String text) {
        state = State.CONFLICTING;
        reason = reasonCode;
        detail = text;
    }

    /**
     * Returns the remaining lease time in seconds, 0 for the pool's default or a permanent allocation, or null if
     * expired.
     */
    @Nullable
    Long ttl(long nowSeconds) {
        boolean isLease = allocation.getAllocType() != AllocType.ALLOC_TYPE_PERMANENT;
        if (isLease && allocation.getExpiresAt() > 0) {
            long remaining = allocation.getExpiresAt() - nowSeconds;
            return remaining > 0 ? remaining : null;
        }
        return isLease ? ttlSeconds : 0L;
    }
}
