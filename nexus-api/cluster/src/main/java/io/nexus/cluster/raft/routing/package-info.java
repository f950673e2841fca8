/** Routes a command to the leader of its segment, and retries until the deadline of the caller. */
@NullMarked
package io.nexus.cluster.raft.routing;

import org.jspecify.annotations.NullMarked;
