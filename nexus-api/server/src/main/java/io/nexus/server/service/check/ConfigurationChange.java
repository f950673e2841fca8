package io.nexus.server.service.check;

import com.google.common.collect.Sets;
import io.nexus.server.service.check.ConfigurationProblem.Kind;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A configuration with some objects added, replaced or deleted, and the problems of those objects. Not thread-safe. */
public final class ConfigurationChange implements PoolConfiguration {
    private final PoolConfiguration before;

    // In each map, null stands for a deleted object.
    private final Map<String, @Nullable PoolSpec> pools = new LinkedHashMap<>();
    private final Map<String, @Nullable List<String>> groups = new LinkedHashMap<>();
    private final Map<String, @Nullable IspSpec> isps = new LinkedHashMap<>();

    /** The index of the changed pools; null until it is needed. */
    private @Nullable PoolsByAddress changedByAddress;

    public ConfigurationChange(PoolConfiguration before) {
        this.before = before;
    }

    public ConfigurationChange setPool(String id, @Nullable PoolSpec pool) {
        pools.put(id, pool);
        changedByAddress = null;
        return this;
    }

    public ConfigurationChange setGroup(String id, @Nullable List<String> poolIds) {
        groups.put(id, poolIds);
        return this;
    }

    public ConfigurationChange setIsp(String id, @Nullable IspSpec isp) {
        isps.put(id, isp);
        return this;
    }

    /** Returns the problems that the changed objects will have or cause, including those that exist already. */
    public List<ConfigurationProblem> problems() {
        return Stream.concat(
                        poolProblems(),
                        withChangedIsps(earlierRoutes())
                                .filter(this::isAffected)
                                .flatMap(route -> new RouteChecks(route, this).problems()))
                .toList();
    }

    /** Returns the critical problems that the change would bring about. */
    public List<ConfigurationProblem> harms() {
        Stream<ConfigurationProblem> gateways = poolProblems()
                .filter(problem -> problem.kind() == Kind.POOL_GATEWAY_EXPOSED && !existedBefore(problem));
        Stream<LoginRoute> newIsps = isps.keySet().stream()
                .filter(id -> before.routesOf(Set.of(id), Set.of())
                        .noneMatch(route -> route.isIsp() && route.name().equals(id)))
                .map(ConfigurationChange::withoutLogins);
        Stream<ConfigurationProblem> stops = Stream.concat(earlierRoutes(), newIsps)
                .filter(route -> isAffected(route) && !isRejectedByCatalogue(changed(route)))
                .flatMap(
                        route -> new RouteChecks(route, before).stopBy(new RouteChecks(changed(route), this)).stream());
        return Stream.concat(gateways, stops).toList();
    }

    private boolean existedBefore(ConfigurationProblem gateway) {
        PoolSpec owner = before.pool(gateway.poolIds().get(1));
        return owner != null
                && PoolChecks.problems(owner, before)
                        .anyMatch(earlier -> earlier.summary().equals(gateway.summary()));
    }

    /** The catalogue has its own errors for an ISP or a pool group that would refer to nothing. */
    private boolean isRejectedByCatalogue(LoginRoute route) {
        return route.poolIds().stream()
                .filter(id -> route.isIsp() || group(id) != null)
                .anyMatch(id -> members(id).isEmpty() || members(id).stream().anyMatch(member -> pool(member) == null));
    }

    private Stream<ConfigurationProblem> poolProblems() {
        Stream<PoolSpec> withGatewayInChangedPool = before.withGatewayIn(changedPools())
                .filter(pool -> {
                    Prefix gateway = pool.gateway();
                    return gateway != null
                            && !pools.containsKey(pool.id())
                            && changedPoolContaining(pool.space(), gateway) != null;
                });
        return Stream.concat(changedPools(), withGatewayInChangedPool)
                .flatMap(pool -> PoolChecks.problems(pool, this))
                .filter(problem -> problem.poolIds().stream().anyMatch(pools::containsKey));
    }

    /** Returns at least the routes that the change affects, as they were before it. */
    private Stream<LoginRoute> earlierRoutes() {
        return before.routesOf(isps.keySet(), Sets.union(pools.keySet(), groups.keySet()));
    }

    private boolean isAffected(LoginRoute route) {
        return (route.isIsp() && isps.containsKey(route.name()))
                || route.poolIds().stream()
                        .anyMatch(id ->
                                groups.containsKey(id) || members(id).stream().anyMatch(pools::containsKey));
    }

    private LoginRoute changed(LoginRoute route) {
        if (!route.isIsp() || !isps.containsKey(route.name())) {
            return route;
        }
        IspSpec isp = isps.get(route.name());
        return isp == null ? withoutLogins(route.name()) : LoginRoute.of(isp);
    }

    private static LoginRoute withoutLogins(String ispId) {
        return new LoginRoute(ispId, true, "", List.of());
    }

    private Stream<PoolSpec> changedPools() {
        return pools.values().stream().filter(Objects::nonNull);
    }

    private @Nullable PoolSpec changedPoolContaining(String space, Prefix address) {
        if (changedByAddress == null) {
            changedByAddress = new PoolsByAddress(changedPools());
        }
        return changedByAddress.containing(space, address);
    }

    @Override
    public @Nullable PoolSpec pool(String id) {
        return pools.containsKey(id) ? pools.get(id) : before.pool(id);
    }

    @Override
    public @Nullable List<String> group(String id) {
        return groups.containsKey(id) ? groups.get(id) : before.group(id);
    }

    @Override
    public Stream<PoolSpec> pools() {
        return Stream.concat(before.pools().filter(pool -> !pools.containsKey(pool.id())), changedPools());
    }

    @Override
    public Stream<LoginRoute> routes() {
        return withChangedIsps(before.routes());
    }

    private Stream<LoginRoute> withChangedIsps(Stream<LoginRoute> earlier) {
        return Stream.concat(
                earlier.filter(route -> !route.isIsp() || !isps.containsKey(route.name())),
                isps.values().stream().filter(Objects::nonNull).map(LoginRoute::of));
    }

    @Override
    public long allocated(String poolId) {
        return before.allocated(poolId);
    }

    /** A full pool that gains addresses is full no longer. */
    @Override
    public boolean isFull(String poolId) {
        PoolSpec present = before.pool(poolId);
        PoolSpec changed = pool(poolId);
        return before.isFull(poolId)
                && (present == null || changed == null || present.addresses().contains(changed.addresses()));
    }

    @Override
    public @Nullable PoolSpec containing(String space, Prefix address) {
        PoolSpec changed = changedPoolContaining(space, address);
        if (changed != null) {
            return changed;
        }
        PoolSpec present = before.containing(space, address);
        return present == null || pools.containsKey(present.id()) ? null : present;
    }
}
