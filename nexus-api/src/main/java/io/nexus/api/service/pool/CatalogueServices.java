package io.nexus.api.service.pool;

import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.read.ReplicaFreshness;

/**
 * The services for the catalogue entries other than pools.
 *
 * @param replicaFreshness the staleness of the replica that both read from
 */
public record CatalogueServices(PoolGroupService groups, IspService isps, ReplicaFreshness replicaFreshness)
        implements Scoped<CatalogueServices> {
    @Override
    public CatalogueServices within(Scope scope) {
        return scope.isUnlimited()
                ? this
                : new CatalogueServices(groups.within(scope), isps.within(scope), replicaFreshness);
    }
}
