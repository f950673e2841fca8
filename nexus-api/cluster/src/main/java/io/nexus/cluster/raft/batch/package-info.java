/**
 * Collects commands into log entries on the leader of a segment. Submitting a command never blocks the caller. Proposer
 * threads call into Ratis, and separate reply threads deliver the results.
 */
@NullMarked
package io.nexus.cluster.raft.batch;

import org.jspecify.annotations.NullMarked;
