/** Reads the files that Ratis keeps for a Raft group: log segments, term and vote. */
@NullMarked
package io.nexus.cluster.raft.log;

import org.jspecify.annotations.NullMarked;
