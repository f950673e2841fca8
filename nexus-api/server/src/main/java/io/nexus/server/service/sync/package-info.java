/** Serves {@code SyncGateway}, by which a BNG keeps its leases and states its session table. */
@NullMarked
package io.nexus.server.service.sync;

import org.jspecify.annotations.NullMarked;
