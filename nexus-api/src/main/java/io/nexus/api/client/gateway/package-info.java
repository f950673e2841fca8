/**
 * Keeps a BNG's subscribers online during a cluster outage, with an allocation cache fed by a watch, lease renewal and
 * a bounded offline queue. Start with {@link io.nexus.api.client.gateway.Gateway}.
 *
 * <p>All classes are thread-safe and non-blocking. Each guards its state with its own lock, and never holds it while
 * application code runs.
 */
@NullMarked
package io.nexus.api.client.gateway;

import org.jspecify.annotations.NullMarked;
