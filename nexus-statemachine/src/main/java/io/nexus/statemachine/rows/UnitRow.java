package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import org.jspecify.annotations.Nullable;

/**
 * Value of an ALLOCATION row: the state of one unit, which is either allocated or not yet free after a release. A free
 * unit has no row. Both forms have the same header:
 *
 * <pre>
 * +---------+-------+--------------------------------+
 * | version | flags | subscriber: vint length, UTF-8 | ...
 * +---------+-------+--------------------------------+
 * flags: bits 0-1 are 0 for a {@link FormerRow}, else the type of an {@link AllocationRow}.
 * </pre>
 *
 * <p>Both forms share one key, so releasing or reclaiming a unit writes one row and no index entry. The subscriber
 * index covers both a subscriber's allocations and the units that it may reclaim.
 */
public sealed interface UnitRow permits AllocationRow, FormerRow {
    int VERSION = 2;
    /** The format version of an allocation that has moved. */
    int VERSION_MOVED = 3;
    /** The format version of a lease renewed for less than its remaining time. */
    int VERSION_KEPT = 4;
    /** The format version of a lease with an access line or RADIUS sessions. */
    int VERSION_SESSIONS = 5;

    /** The format version of a lease whose line or sessions need feature level 2. */
    int VERSION_TIMING = 6;

    /** An allocation in which a session stores its own access line or its path. Needs feature level 3. */
    int VERSION_DISPLACED = 7;
    /** A former row with a {@link Suspicion}. Needs feature level 3. */
    int VERSION_SUSPECT = 8;
    /** An allocation with claims. Needs feature level 4. */
    int VERSION_CLAIMS = 9;

    /** An allocation with an {@link AddressChoice}, or with both claims and the sessions of the next version. Needs feature level 6. */
    int VERSION_WITH_CHOICE = 10;
    /** An allocation without claims in which a session has counters or a rollback wait. Needs feature level 6. */
    int VERSION_COUNTERS = 11;

    int TYPE_MASK = 0x03;
    int HAS_ATTACHMENT = 0x80;

    /** Returns the current or previous holder. */
    Identity holder();

    /** Returns the unit's causal length: odd while the unit is allocated, and even after the allocation has ended. */
    int generation();

    /** Returns null unless the unit is suspect. */
    default @Nullable Suspicion suspicion() {
        return null;
    }

    /** Returns the claims of the lease, or of the one that has left the address suspect. */
    default Claims claims() {
        Suspicion suspicion = suspicion();
        return suspicion == null ? Claims.NONE : suspicion.lease().claims();
    }

    byte[] encode();

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    static UnitRow decode(byte[] value) {
        return isAllocation(value) ? AllocationRow.decode(value) : FormerRow.decode(value);
    }

    /** Decodes only the subscriber id, for the index. */
    static byte[] subscriberBytes(byte[] value) {
        ByteReader in = afterVersion(value);
        in.u8();
        return in.bytes(AllocationRow.SUBSCRIBER_BYTES_MAX);
    }

    /** Decodes only the causal length. Both forms store it after the fields that identify the holder. */
    static int causalLengthOf(byte[] value) {
        ByteReader in = afterVersion(value);
        int flags = in.u8();
        in.skip(in.vint31()); // subscriber
        if (isAllocation(value) && (flags & AllocationRow.HAS_MAC) != 0) {
            in.skip(AllocationRow.MAC_BYTES);
        }
        if ((flags & AllocationRow.HAS_DUID) != 0) {
            in.skip(in.u8());
        }
        if ((flags & AllocationRow.HAS_IAID) != 0) {
            in.skip(Integer.BYTES);
        }
        if (hasAttachment(value)) {
            in.skip(in.vint31()); // BNG
            in.skip(in.vint31()); // circuit
        }
        return in.vint31();
    }

    private static ByteReader afterVersion(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION || version > VERSION_COUNTERS) {
            throw in.malformed("unit row has unknown version " + version);
        }
        return in;
    }

    /** Returns true if the unit is allocated. Reads only the flags. */
    static boolean isAllocation(byte[] value) {
        return value.length > 1 && (value[1] & TYPE_MASK) != 0;
    }

    /** Returns true if the allocation records the BNG and circuit of its subscriber. Reads only the flags. */
    static boolean hasAttachment(byte[] value) {
        return value.length > 1 && (value[1] & HAS_ATTACHMENT) != 0;
    }
}
