/**
 * Heartbeats between nodes, which provide failure detection, leadership confirmation and staleness bounds. Rounds are
 * sent and replies processed on the cluster thread of {@link io.nexus.cluster.membership.ClusterThreads}, which must never
 * block.
 */
@NullMarked
package io.nexus.cluster.membership.heartbeat;

import org.jspecify.annotations.NullMarked;
