/** Shortens failover and balances leadership across the nodes. */
@NullMarked
package io.nexus.api.raft.election;

import org.jspecify.annotations.NullMarked;
