package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.model.Identity;

/**
 * Value of an ALLOCATION row: the state of one unit, which is either allocated or not yet free after a release. A
 * free unit has no row. Both forms have the same header:
 *
 * <pre>
 * +---------+-------+--------------------------------+
 * | version | flags | subscriber: vint length, UTF-8 | ...
 * +---------+-------+--------------------------------+
 * flags: bits 0-1 are 0 for a {@link FormerRow}, else the type of an {@link AllocationRow}.
 * </pre>
 *
 * <p>One key for both, so that a release and a return write one row and no index entry: the subscriber index leads to
 * what a subscriber has and to what it may come back to.
 */
public sealed interface UnitRow permits AllocationRow, FormerRow {
    int VERSION = 2;
    /** The format version of an allocation that has moved. */
    int VERSION_MOVED = 3;
    /** The format version of a lease renewed for less than its remaining time. */
    int VERSION_KEPT = 4;
    /** Of a lease with an access line or RADIUS sessions. */
    int VERSION_SESSIONS = 5;

    int TYPE_MASK = 0x03;
    int HAS_ATTACHMENT = 0x80;

    /** Returns the current or previous holder. */
    Identity owner();

    /** Odd for an allocation, even after its end. */
    int causalLength();

    byte[] encode();

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} or IllegalArgumentException if it is no such row. */
    static UnitRow decode(byte[] value) {
        return isAllocation(value) ? AllocationRow.decode(value) : FormerRow.decode(value);
    }

    /** Decodes only the subscriber id, for the index. */
    static byte[] subscriberBytes(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION || version > VERSION_SESSIONS) {
            throw in.malformed("row of a unit of unknown version " + version);
        }
        in.u8();
        return in.bytes(AllocationRow.SUBSCRIBER_BYTES_MAX);
    }

    /** Returns true if the unit is allocated. Reads only the flags. */
    static boolean isAllocation(byte[] value) {
        return value.length > 1 && (value[1] & TYPE_MASK) != 0;
    }

    /** True if the caller said where the subscriber is attached. Looks at the flags only. */
    static boolean hasAttachment(byte[] value) {
        return value.length > 1 && (value[1] & HAS_ATTACHMENT) != 0;
    }
}
