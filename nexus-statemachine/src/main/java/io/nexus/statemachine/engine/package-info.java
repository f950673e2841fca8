/**
 * The interface of a Raft group's deterministic state machine. One thread at a time calls an engine. An engine uses no
 * clock, no randomness and no I/O other than the rows that it is given.
 */
@NullMarked
package io.nexus.statemachine.engine;

import org.jspecify.annotations.NullMarked;
