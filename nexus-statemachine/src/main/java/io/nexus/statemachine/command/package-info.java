/** The commands that a Raft group's state machine applies, and their outcomes. All are immutable and thread-safe. */
@NullMarked
package io.nexus.statemachine.command;

import org.jspecify.annotations.NullMarked;
