/** Reads the Raft logs of surviving nodes and replays their tails into a scratch store. */
@NullMarked
package io.nexus.server.admin.recovery.replay;

import org.jspecify.annotations.NullMarked;
