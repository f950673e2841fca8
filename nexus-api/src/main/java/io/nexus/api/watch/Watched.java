package io.nexus.api.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.service.AllocationView;
import io.nexus.api.watch.keyspace.KeyPath;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;

/** The value of one key that can be watched. */
public sealed interface Watched {
    /** Its one name, whatever prefix it was found by. */
    String key();

    /**
     * The life of the pool that it belongs to; 0 where there is none. A pool that was deleted and created again may have
     * moved to another stream, and streams are not ordered among each other.
     */
    int instance();

    /** Its key, element by element: first the subtree's name. */
    default List<String> path() {
        return KeyPath.parse("key", key()).elements();
    }

    /** An allocation, with its pool and the sessions of other lines that report its address. */
    record Held(AllocationView holding, List<AddressConflict> conflicts) implements Watched {
        public Held(AllocationView holding) {
            this(holding, List.of());
        }

        @Override
        public String key() {
            return KeyPath.of(
                            "allocations",
                            "by-pool",
                            holding.allocation().poolId(),
                            holding.allocation().prefix().address())
                    .toString();
        }

        @Override
        public int instance() {
            return holding.allocation().instance();
        }
    }

    /** A pool of the catalogue. */
    record Configured(PoolEntry pool) implements Watched {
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
     * Which of a pool's thresholds counts as crossed.
     *
     * @param crossed the highest, in percent; 0: none
     */
    record Level(PoolEntry pool, int crossed, long allocated, long size) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("pools", pool.spec().id(), "threshold").toString();
        }

        @Override
        public int instance() {
            return pool.instance();
        }
    }

    /** A pool group of the catalogue. */
    record Grouped(GroupEntry group) implements Watched {
        @Override
        public String key() {
            return KeyPath.of("groups", group.id()).toString();
        }

        @Override
        public int instance() {
            return 0;
        }
    }

    /** An ISP of the catalogue, or a key of a subtree that is plugged in. */
    record Plain(String key, JsonNode json) implements Watched {
        @Override
        public int instance() {
            return 0;
        }
    }
}
