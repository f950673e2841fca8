package io.nexus.api.service.pool;

import io.nexus.api.service.read.CopyAges;

/**
 * What there is in the catalogue besides pools.
 *
 * @param ages of the copy that both are read from
 */
public record CatalogueServices(GroupService groups, IspService isps, CopyAges ages) {}
