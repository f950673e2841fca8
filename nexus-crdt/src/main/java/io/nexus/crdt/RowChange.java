package io.nexus.crdt;

import org.jspecify.annotations.Nullable;

/** One row of a change set: its new value, or null if it was deleted. The arrays must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // raw stored bytes; only tests compare them by content
public record RowChange(byte[] key, byte @Nullable [] value) {}
