package io.nexus.statemachine.model;

/** The reason why an allocation, or one history entry of it, ended. The order is part of the durable format. */
public enum EndReason {
    /** The holder released the address. */
    RELEASED,
    /** The lease was not renewed in time. */
    EXPIRED,
    /** The offer was not confirmed. */
    UNCONFIRMED,
    /** The holder declined the address because it is in use elsewhere. */
    DECLINED,
    /** All allocations of the holder's BNG were released at once. */
    GATEWAY_RELEASED,
    /**
     * The allocation was in a backup or a discarded replica and could not be restored. The end time is an upper bound.
     */
    SUPERSEDED,
    /** The holder moved to another BNG, circuit or device. The allocation continues in a new history entry. */
    MOVED
}
