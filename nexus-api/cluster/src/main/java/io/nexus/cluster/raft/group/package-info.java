/** Runs the Ratis server and creates, reconfigures, snapshots and removes the Raft groups of this node. */
@NullMarked
package io.nexus.cluster.raft.group;

import org.jspecify.annotations.NullMarked;
