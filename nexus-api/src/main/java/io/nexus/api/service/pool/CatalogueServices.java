package io.nexus.api.service.pool;

import io.nexus.api.service.read.ReplicaFreshness;

/**
 * What there is in the catalogue besides pools.
 *
 * @param ages of the copy that both are read from
 */
public record CatalogueServices(PoolGroupService groups, IspService isps, ReplicaFreshness ages) {}
