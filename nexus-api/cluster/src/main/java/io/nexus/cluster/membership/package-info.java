/**
 * A node's view of the cluster: topology, replica assignments and the reports of its peers.
 *
 * <p>State in this package and its subpackages changes mainly on the two threads of
 * {@link io.nexus.cluster.membership.ClusterThreads}. Views are immutable snapshots that any thread may read.
 */
@NullMarked
package io.nexus.cluster.membership;

import org.jspecify.annotations.NullMarked;
