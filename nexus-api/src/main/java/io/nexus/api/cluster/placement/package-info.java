/** Decides which nodes hold the voting replicas of each segment, and moves replicas accordingly. */
@NullMarked
package io.nexus.api.cluster.placement;

import org.jspecify.annotations.NullMarked;
