/**
 * A node's view of the cluster: topology, replica assignments and the reports of its peers.
 *
 * <p>State in this package and its subpackages changes mainly on the two threads of
 * {@link io.nexus.api.cluster.ClusterThreads}. Views are immutable snapshots that any thread may read.
 */
@NullMarked
package io.nexus.api.cluster;

import org.jspecify.annotations.NullMarked;
