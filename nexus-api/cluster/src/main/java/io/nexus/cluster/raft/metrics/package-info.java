/** Metrics of the Raft subsystem, including the selected metrics of Ratis. */
@NullMarked
package io.nexus.cluster.raft.metrics;

import org.jspecify.annotations.NullMarked;
