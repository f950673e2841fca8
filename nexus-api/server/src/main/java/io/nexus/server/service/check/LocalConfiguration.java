package io.nexus.server.service.check;

import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration in this node's replicas, which may lag. Thread-safe.
 *
 * @param clients the routes of this node's RADIUS clients file
 */
public record LocalConfiguration(
        PoolDirectory directory, CatalogueDirectory catalogue, Supplier<Stream<LoginRoute>> clients)
        implements PoolConfiguration {

    @Override
    public @Nullable PoolSpec pool(String id) {
        return specOf(directory.byId(id));
    }

    @Override
    public @Nullable List<String> group(String id) {
        GroupEntry group = catalogue.group(id);
        return group == null ? null : group.pools();
    }

    @Override
    public Stream<PoolSpec> pools() {
        return directory.all().stream().map(PoolEntry::spec);
    }

    @Override
    public Stream<LoginRoute> routes() {
        return Stream.concat(catalogue.isps().stream().map(isp -> LoginRoute.of(isp.spec())), clients.get());
    }

    @Override
    public Stream<LoginRoute> routesOf(Set<String> ispIds, Set<String> poolOrGroupIds) {
        Stream<String> ids = Stream.concat(ispIds.stream(), catalogue.ispIdsListing(poolOrGroupIds));
        return Stream.concat(catalogue.ispSpecs(ids).map(LoginRoute::of), clients.get());
    }

    @Override
    public long allocated(String poolId) {
        PoolEntry pool = directory.byId(poolId);
        PoolUsage usage = pool == null ? null : directory.usage(pool.instance());
        return usage == null ? 0 : usage.allocated();
    }

    @Override
    public boolean isFull(String poolId) {
        PoolEntry pool = directory.byId(poolId);
        return pool != null && directory.unitCounts(pool).room() == 0;
    }

    @Override
    public @Nullable PoolSpec containing(String space, Prefix address) {
        return specOf(directory.containing(space, address));
    }

    @Override
    public Stream<PoolSpec> withGatewayIn(Stream<PoolSpec> others) {
        return others.flatMap(other -> directory.withOutsideGatewayIn(other.space(), other.addresses()).stream())
                .map(PoolEntry::spec);
    }

    private static @Nullable PoolSpec specOf(@Nullable PoolEntry pool) {
        return pool == null ? null : pool.spec();
    }
}
