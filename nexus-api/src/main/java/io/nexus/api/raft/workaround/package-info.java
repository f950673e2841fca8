/** Workarounds for defects and gaps in Ratis. Each class names the behaviour that it corrects. */
@NullMarked
package io.nexus.api.raft.workaround;

import org.jspecify.annotations.NullMarked;
