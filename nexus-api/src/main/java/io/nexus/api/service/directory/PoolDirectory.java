package io.nexus.api.service.directory;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pools as this node knows them, in memory, fed by the steps of every stream. Thread-safe, never blocks; may lag the
 * owner like any copy.
 */
public interface PoolDirectory {
    /** From the catalogue (stream 0). */
    @Nullable
    PoolEntry byId(String poolId);

    /** From the segment's own stream, so it is there whenever an allocation of the instance is. */
    @Nullable
    PoolEntry byInstance(int instance);

    /** The pool of the space whose CIDR contains the prefix. */
    @Nullable
    PoolEntry containing(String space, Prefix prefix);

    /**
     * The pool of the space and segment whose CIDR contains the prefix and that has not ended there. {@link #containing}
     * may be a later one of another segment, or one that has ended, while this node's catalogue is behind.
     */
    @Nullable
    PoolEntry openIn(int segment, String space, Prefix prefix);

    /** Pools of the space that have or had the prefix or a part of it, also those that have ended, as far as their rows are here. */
    List<PoolEntry> everOverlapping(String space, Prefix prefix);

    /** All of the catalogue, by id. */
    List<PoolEntry> all();

    /** Null while the segment has not opened the pool. */
    @Nullable
    PoolUse use(int instance);

    /**
     * True while the pool comes back from a backup and it is not known yet who has what there.
     *
     * @param pool null: any
     */
    default boolean isFilling(@Nullable PoolEntry pool) {
        return false;
    }

    /** How fast the pool fills, as far as this node has watched it. */
    default PoolForecast forecast(int instance) {
        return PoolForecast.UNKNOWN;
    }

    /** How many allocations begin. */
    AllocationRateTracker pace();

    /**
     * @param size units that can be handed out: all less network, broadcast, gateway and exclusions
     * @param sealed no more allocations
     * @param resting units that nobody has and that are not free for everybody: held, in quarantine, declined
     * @param crossed the highest threshold, in percent, that counts as crossed; 0: none
     * @param leaving allocations outside of what the pool shrinks to
     */
    record PoolUse(long allocated, long size, boolean sealed, long resting, int crossed, long leaving) {
        /** Of a pool that does not shrink. */
        public PoolUse(long allocated, long size, boolean sealed, long resting, int crossed) {
            this(allocated, size, sealed, resting, crossed, 0);
        }

        /** With nothing at rest. */
        public PoolUse(long allocated, long size, boolean sealed) {
            this(allocated, size, sealed, 0);
        }

        /** With no threshold crossed. */
        public PoolUse(long allocated, long size, boolean sealed, long resting) {
            this(allocated, size, sealed, resting, 0);
        }

        /** 0 to 1 of what the pool keeps, more where what is in use was excluded since. */
        public double utilization() {
            return size == 0 ? 0 : (double) Math.max(0, allocated - leaving) / size;
        }
    }
}
