/**
 * Replication primitives of the causal-length set (CLSet): positions, consistency tokens, digests and change sets
 * ({@code Step}). A stream is the sequence of one segment's change sets. The package uses no threads, clocks, sockets
 * or logging, and any thread may use its value types.
 */
@NullMarked
package io.nexus.crdt;

import org.jspecify.annotations.NullMarked;
