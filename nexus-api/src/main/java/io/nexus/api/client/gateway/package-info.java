/**
 * Keeps a BNG's subscribers online during a cluster outage. {@link io.nexus.api.client.gateway.SyncingGateway}
 * synchronizes the BNG's session table. {@link io.nexus.api.client.gateway.Gateway} instead renews each lease, and has an
 * allocation cache fed by a watch and a bounded offline queue.
 *
 * <p>All public classes are thread-safe and non-blocking. Each guards its state with its own lock, and never holds it while
 * application code runs.
 */
@NullMarked
package io.nexus.api.client.gateway;

import org.jspecify.annotations.NullMarked;
