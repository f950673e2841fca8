/**
 * The state machine of the meta group, which stores the cluster topology and the catalogue of pools, pool groups and
 * ISPs. It is deterministic, does no I/O of its own, and must be called by one thread at a time.
 * {@link io.nexus.statemachine.catalogue.CatalogueKeys} lists its rows.
 */
@NullMarked
package io.nexus.statemachine.catalogue;

import org.jspecify.annotations.NullMarked;
