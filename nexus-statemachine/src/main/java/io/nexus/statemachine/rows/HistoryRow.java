package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;

/**
 * Value of a HISTORY row: the holder of a unit until the time in the key. The row is written once, when an allocation
 * ends, and takes 27 bytes for a subscriber id of 13 characters with a MAC.
 *
 * <pre>
 * +---------+-------+--------------------------------+---------+------------------------+------------+
 * | version | flags | subscriber: vint length, UTF-8 | [mac 6] | [duid: u8 length, ...] | [iaid u32] |
 * +---------+-------+---------------+----------------+---------+---------+--------------+------------+
 * | [gateway: vint length, UTF-8]   | [circuit: vint length, UTF-8]     | held ms: vint | [reason u8]  |
 * +---------------------------------+-----------------------------------+---------------+--------------+
 * flags: bits 0-1 {@link AllocType} code, bit 2 has mac, bit 3 has duid, bit 4 has iaid, bits 5-6 {@link EndReason},
 * bit 7 has gateway and circuit. In version 2 the reason is the last byte, for codes that exceed two bits.
 * </pre>
 *
 * @param mac six octets, or empty
 * @param heldMillis how long the holder had the unit at this attachment; positive
 */
@SuppressWarnings("ArrayRecordComponent") // only tests compare the MAC by content
public record HistoryRow(
        EndReason reason, AllocType type, Identity holder, byte[] mac, Attachment attachment, long heldMillis) {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_REASON = 2;
    private static final int REASON_MASK = 0x03;
    private static final int TYPE_MASK = 0x03;
    private static final int HAS_MAC = 0x04;
    private static final int HAS_DUID = 0x08;
    private static final int HAS_IAID = 0x10;
    private static final int REASON_SHIFT = 5;
    private static final int HAS_ATTACHMENT = 0x80;
    private static final byte[] NO_BYTES = new byte[0];

    public HistoryRow {
        if (heldMillis <= 0 || (mac.length != 0 && mac.length != AllocationRow.MAC_BYTES)) {
            throw new IllegalArgumentException("history row has an invalid MAC or duration: " + heldMillis + " ms");
        }
    }

    /** Creates the history entry for an allocation that ends or moves now. */
    public static HistoryRow of(AllocationRow ended, EndReason reason, long nowMillis) {
        return new HistoryRow(
                reason,
                ended.type(),
                ended.holder(),
                ended.mac(),
                ended.attachment(),
                nowMillis - ended.attachedAtMillis());
    }

    public byte[] encode() {
        int flags = type.code()
                | (mac.length > 0 ? HAS_MAC : 0)
                | (holder.duid().length > 0 ? HAS_DUID : 0)
                | (holder.iaid() != 0 ? HAS_IAID : 0)
                | (needsReasonByte() ? 0 : reason.ordinal() << REASON_SHIFT)
                | (attachment.isNone() ? 0 : HAS_ATTACHMENT);
        ByteWriter out = new ByteWriter(48);
        out.u8(needsReasonByte() ? VERSION_WITH_REASON : VERSION)
                .u8(flags)
                .string(holder.subscriber())
                .raw(mac);
        if ((flags & HAS_DUID) != 0) {
            out.u8(holder.duid().length).raw(holder.duid());
        }
        if ((flags & HAS_IAID) != 0) {
            out.u32(holder.iaid() & 0xffff_ffffL);
        }
        if ((flags & HAS_ATTACHMENT) != 0) {
            out.string(attachment.gateway()).string(attachment.circuit());
        }
        out.vint(heldMillis);
        return needsReasonByte() ? out.u8(reason.ordinal()).toByteArray() : out.toByteArray();
    }

    private boolean needsReasonByte() {
        return reason.ordinal() > REASON_MASK;
    }

    /** Returns true if the entry records a move, so the holder kept the unit. Reads only the first and last byte. */
    public static boolean isOfMove(byte[] value) {
        return value.length > 1
                && value[0] == VERSION_WITH_REASON
                && value[value.length - 1] == EndReason.MOVED.ordinal();
    }

    private static EndReason reason(ByteReader in) {
        int code = in.u8();
        EndReason[] reasons = EndReason.values();
        if (code <= REASON_MASK || code >= reasons.length) {
            throw in.malformed("history row has unknown reason " + code);
        }
        return reasons[code];
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static HistoryRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_WITH_REASON) {
            throw in.malformed("history row has unknown version " + version);
        }
        int flags = in.u8();
        String subscriber = in.string(AllocationRow.SUBSCRIBER_BYTES_MAX);
        byte[] mac = (flags & HAS_MAC) != 0 ? in.raw(AllocationRow.MAC_BYTES) : NO_BYTES;
        byte[] duid = (flags & HAS_DUID) != 0 ? in.raw(in.u8()) : NO_BYTES;
        int iaid = (flags & HAS_IAID) != 0 ? (int) in.u32() : 0;
        Attachment attachment =
                (flags & HAS_ATTACHMENT) != 0 ? new Attachment(in.string(), in.string()) : Attachment.NONE;
        long heldMillis = in.vint();
        EndReason reason =
                version == VERSION_WITH_REASON ? reason(in) : EndReason.values()[flags >>> REASON_SHIFT & REASON_MASK];
        in.end();
        Identity holder = new Identity(subscriber, duid, iaid);
        return new HistoryRow(reason, AllocType.ofCode(flags & TYPE_MASK), holder, mac, attachment, heldMillis);
    }
}
