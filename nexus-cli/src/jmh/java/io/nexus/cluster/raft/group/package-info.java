/** A benchmark of Ratis with our settings, which only this package knows; beside it in the package, not in the jar. */
@NullMarked
package io.nexus.cluster.raft.group;

import org.jspecify.annotations.NullMarked;
