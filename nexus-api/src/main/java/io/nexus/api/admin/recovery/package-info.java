/** Rebuilds a segment whose Raft group has lost its quorum for good. */
@NullMarked
package io.nexus.api.admin.recovery;

import org.jspecify.annotations.NullMarked;
