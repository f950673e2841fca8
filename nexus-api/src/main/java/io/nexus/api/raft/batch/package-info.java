/** Collects commands into log entries on the leader of a segment. */
@NullMarked
package io.nexus.api.raft.batch;

import org.jspecify.annotations.NullMarked;
