package io.nexus.server.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.service.AllocationView;
import io.nexus.server.watch.keyspace.BlockKeys;
import io.nexus.server.watch.keyspace.KeyPath;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The value of one watchable key. */
public sealed interface Watched {
    /** Returns the canonical key, whichever prefix the value was found by. */
    String key();

    /**
     * Returns the instance of the pool that the value belongs to, or 0 if there is none. Clients need it because a pool
     * that was deleted and recreated may live in another segment, and changes of different segments are not ordered.
     */
    int instance();

    /** Returns the elements of the key, starting with the subtree's name. */
    default List<String> path() {
        return KeyPath.parse("key", key()).elements();
    }

    /** An allocation with its pool, and the sessions of other subscriber lines that report its address. */
    record Allocated(AllocationView view, List<AddressConflict> conflicts) implements Watched {
        String gateway() {
            return view.allocation().attachment().gateway();
        }

        boolean hasGenerationOf(@Nullable Watched other) {
            return other instanceof Allocated lease
                    && lease.view.allocation().generation() == view.allocation().generation();
        }

        @Override
        public String key() {
            return KeyPath.of(
                            "allocations",
                            "by-pool",
                            view.allocation().poolId(),
                            view.allocation().prefix().address())
                    .toString();
        }

        @Override
        public int instance() {
            return view.allocation().instance();
        }
    }

    /** The configuration of a pool. */
    record PoolConfig(PoolEntry pool) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("pools", pool.spec().id(), "config").toString();
        }

        @Override
        public int instance() {
            return pool.instance();
        }
    }

    /**
     * The utilization threshold state of a pool.
     *
     * @param crossed the highest crossed threshold in percent, or 0 if none is crossed
     */
    record PoolThreshold(PoolEntry pool, int crossed, long allocated, long size) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("pools", pool.spec().id(), "threshold").toString();
        }

        @Override
        public int instance() {
            return pool.instance();
        }
    }

    /** A block of a pool, and the gateway id of the BNG that it is bound to. */
    record BoundBlock(PoolEntry pool, String prefix, String gateway) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("pools", pool.spec().id(), BlockKeys.DIRECTORY, prefix)
                    .toString();
        }

        @Override
        public int instance() {
            return pool.instance();
        }

        public JsonNode json() {
            return BlockKeys.json(pool, prefix, gateway);
        }
    }

    /** The definition of a pool group. */
    record PoolGroup(GroupEntry group) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("groups", group.id()).toString();
        }

        @Override
        public int instance() {
            return 0;
        }
    }

    /** A value that is already JSON: an ISP, or a key of a subtree with its own change source. */
    record Json(String key, JsonNode json) implements Watched {
        @Override
        public int instance() {
            return 0;
        }
    }
}
