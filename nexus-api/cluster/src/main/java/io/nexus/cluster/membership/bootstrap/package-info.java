/**
 * Brings a node into a cluster: initial bootstrap, join, and replacement of a node that lost its disk. The protocol
 * runs on the disk thread of {@link io.nexus.cluster.membership.ClusterThreads}; the gRPC handlers never block.
 */
@NullMarked
package io.nexus.cluster.membership.bootstrap;

import org.jspecify.annotations.NullMarked;
