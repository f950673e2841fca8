package io.nexus.api.service.pool;

import io.nexus.api.service.read.ReplicaFreshness;

/**
 * The services for the catalogue entries other than pools.
 *
 * @param replicaFreshness the staleness of the replica that both read from
 */
public record CatalogueServices(PoolGroupService groups, IspService isps, ReplicaFreshness replicaFreshness) {}
