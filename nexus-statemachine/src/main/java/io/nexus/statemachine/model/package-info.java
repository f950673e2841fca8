/**
 * The domain types of Nexus, such as pools, allocations and the cluster topology, with their parsers and validators.
 * All types are immutable and thread-safe.
 */
@NullMarked
package io.nexus.statemachine.model;

import org.jspecify.annotations.NullMarked;
