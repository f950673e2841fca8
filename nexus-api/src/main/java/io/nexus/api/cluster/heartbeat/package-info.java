/**
 * Heartbeats between nodes, which provide failure detection, leadership confirmation and staleness bounds. Rounds are
 * sent and replies processed on the cluster thread of {@link io.nexus.api.cluster.ClusterThreads}, which must never
 * block.
 */
@NullMarked
package io.nexus.api.cluster.heartbeat;

import org.jspecify.annotations.NullMarked;
