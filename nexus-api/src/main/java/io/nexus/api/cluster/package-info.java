/** The view that a node has of the cluster: topology, replica assignments and the reports of its peers. */
@NullMarked
package io.nexus.api.cluster;

import org.jspecify.annotations.NullMarked;
