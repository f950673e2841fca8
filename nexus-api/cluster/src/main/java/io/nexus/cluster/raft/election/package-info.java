/** Shortens failover and balances leadership across the nodes. */
@NullMarked
package io.nexus.cluster.raft.election;

import org.jspecify.annotations.NullMarked;
