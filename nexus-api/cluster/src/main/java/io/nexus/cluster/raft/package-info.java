/**
 * The interfaces and values through which the rest of the server uses Raft. The subpackages implement them with Apache
 * Ratis. Outside this package tree, only {@code io.nexus.statemachine.ratis} depends on Ratis. Submitting a command
 * never blocks the caller's thread.
 */
@NullMarked
package io.nexus.cluster.raft;

import org.jspecify.annotations.NullMarked;
