package io.nexus.statemachine.storage;

import org.jspecify.annotations.Nullable;

/**
 * A changed row with its previous value, which lets the store update digest and indexes without a read.
 *
 * @param before null if the row did not exist
 * @param after null if the row is deleted
 */
@SuppressWarnings("ArrayRecordComponent")
public record RowUpdate(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {}
