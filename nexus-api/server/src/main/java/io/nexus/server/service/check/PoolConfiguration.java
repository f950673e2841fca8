package io.nexus.server.service.check;

import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pools, pool groups and login routes of a cluster, as they are or as a change would leave them. Never blocks. */
public interface PoolConfiguration {

    @Nullable
    PoolSpec pool(String id);

    /** Returns the pool ids of a pool group, or null if there is no such group. */
    @Nullable
    List<String> group(String id);

    Stream<PoolSpec> pools();

    Stream<LoginRoute> routes();

    /** Returns at least the routes of these ISPs, and those that use one of these pools or pool groups, in the order of {@link #routes}. */
    default Stream<LoginRoute> routesOf(Set<String> ispIds, Set<String> poolOrGroupIds) {
        return routes();
    }

    /** Returns the number of the pool's allocations. */
    long allocated(String poolId);

    /** Returns whether the pool has no address for a new subscriber now, because each is leased, reserved or withheld. */
    boolean isFull(String poolId);

    @Nullable
    PoolSpec containing(String space, Prefix address);

    /** Returns at least the pools whose default gateway lies outside their own addresses and inside one of these pools. */
    default Stream<PoolSpec> withGatewayIn(Stream<PoolSpec> others) {
        return pools();
    }

    /** Returns the pool ids of a pool group, or else the id itself. */
    default List<String> members(String poolOrGroupId) {
        List<String> group = group(poolOrGroupId);
        return group == null ? List.of(poolOrGroupId) : group;
    }
}
