/**
 * Workarounds for defects and gaps in Ratis. Each class names the behaviour that it corrects and says when it can be
 * removed. Review them all when upgrading Ratis.
 */
@NullMarked
package io.nexus.cluster.raft.workaround;

import org.jspecify.annotations.NullMarked;
