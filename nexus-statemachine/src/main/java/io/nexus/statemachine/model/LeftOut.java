package io.nexus.statemachine.model;

/**
 * A backup row that a restore skipped, because it conflicts with newer state or is unusable.
 *
 * @param row the row's index in the command, from 0
 * @param by the address's current holder, or the address that the row's holder has instead; may be empty
 */
public record LeftOut(int row, Why why, String by) {

    /** The reason for skipping a row. The order is part of the wire format of outcomes. */
    public enum Why {
        /** Another subscriber holds the address. */
        TAKEN,
        /** The holder has another address in the pool. This one stays unavailable while the holder may still use it. */
        HAS_OTHER,
        /** The allocation has ended since the backup. */
        ENDED,
        /** The address is now reserved for another claimant, or cannot be reserved. */
        RESERVED,
        /** The existing history has a different record of the address or its reservation. */
        KNOWN_OTHERWISE,
        /** The row cannot be decoded, or the pool has no such address. */
        UNUSABLE
    }
}
