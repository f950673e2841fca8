package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.rows.FormerRow.Kind;

/** Names the causes of a quarantine that keeps a unit from everybody. A row stores them all as one kind. */
public final class StrictQuarantine {
    /** The holder has found another device on the address. */
    static final Kind AFTER_DECLINE = Kind.DECLINED;

    /** The holder of an allocation that was lost with its log entry may still use the address. */
    public static final Kind AFTER_COLLISION = Kind.DECLINED;

    /** A session reports the address, and cannot have its lease. */
    public static final Kind AFTER_CONFLICT = Kind.DECLINED;

    /** The address was reserved during an ordinary quarantine, which the new subscriber has to wait for. */
    static final Kind BEFORE_RESERVATION = Kind.DECLINED;

    private StrictQuarantine() {}
}
