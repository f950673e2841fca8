package io.nexus.statemachine.model;

/** The result of a dry run: the way a subscriber would get its address. The order is part of the durable format. */
public enum Prospect {
    /** The subscriber already holds the address. */
    HELD_ALREADY,
    /** The subscriber was the last holder and would get the address back. */
    RETURNED,
    /** The address is reserved for the subscriber. */
    RESERVED,
    /** The subscriber requested this address, and it is free. */
    REQUESTED,
    /** The address is the next free one. */
    NEXT_FREE,
    /** The pool, or the BNG's blocks, have no free address, so one that is on hold or has expired would be reclaimed. */
    YIELDED
}
