package io.nexus.server.service.pool;

import io.nexus.server.service.read.ReplicaFreshness;

/**
 * The services for the catalogue entries other than pools.
 *
 * @param replicaFreshness the staleness of the replica that both read from
 */
public record CatalogueServices(PoolGroupService groups, IspService isps, ReplicaFreshness replicaFreshness) {}
