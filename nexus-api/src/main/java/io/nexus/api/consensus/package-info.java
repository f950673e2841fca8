/**
 * Holds {@link FatalHandler}, which programs that embed a node implement. The Raft code is in {@code
 * io.nexus.api.raft}.
 */
@NullMarked
package io.nexus.api.consensus;

import org.jspecify.annotations.NullMarked;
