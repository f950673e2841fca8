/**
 * Reads with a consistency requirement. {@code ReadCoordinator} is the entry point; it combines the local replicas,
 * read barriers and linearizable reads from leaders.
 */
@NullMarked
package io.nexus.server.service.read;

import org.jspecify.annotations.NullMarked;
