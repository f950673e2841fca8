package io.nexus.statemachine.model;

/**
 * An allocation that some replica contained, but that is missing from the replica which a segment was recovered from.
 *
 * @param instance the pool instance
 * @param unit 0 to 2^32-1
 * @param row the value of the ALLOCATION row in the replica that contained it
 */
@SuppressWarnings("ArrayRecordComponent")
public record Orphan(int instance, long unit, byte[] row) {}
