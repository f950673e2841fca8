package io.nexus.crdt;

import org.jspecify.annotations.Nullable;

/** One row of a change set: its new value, or null if it was deleted. The arrays must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // bytes as they lie in the store; compared by content only in tests
public record RowChange(byte[] key, byte @Nullable [] value) {}
