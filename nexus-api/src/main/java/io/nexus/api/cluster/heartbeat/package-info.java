/** Heartbeats between nodes, which provide failure detection, leadership confirmation and staleness bounds. */
@NullMarked
package io.nexus.api.cluster.heartbeat;

import org.jspecify.annotations.NullMarked;
