package io.nexus.statemachine.rows;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.ExpiryLimits;

/**
 * Value of a segment's EXPIRY_GUARD row. The segment's first command of feature level 2 creates the row. From then on, the
 * clock alone ends neither a RADIUS session nor a lease that ran out during an outage.
 *
 * <pre>
 * | version | silence limit | grace | outage began | outage ended | grace ends |          vints, in ms
 * </pre>
 *
 * @param outageBeganMillis the last log entry before the segment's latest outage
 * @param outageEndedMillis the first log entry after that outage; 0 if the segment has had none
 * @param graceEndsMillis until when the leases that ran out during the outage are kept; 0 once that time is over
 */
@Internal
public record ExpiryGuardRow(
        ExpiryLimits limits, long outageBeganMillis, long outageEndedMillis, long graceEndsMillis) {
    private static final int VERSION = 1;

    public byte[] encode() {
        return new ByteWriter()
                .u8(VERSION)
                .vint(limits.silenceMillis())
                .vint(limits.graceMillis())
                .vint(outageBeganMillis)
                .vint(outageEndedMillis)
                .vint(graceEndsMillis)
                .toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} or IllegalArgumentException if the value is invalid. */
    public static ExpiryGuardRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("expiry guard row has unknown version " + version);
        }
        ExpiryGuardRow row =
                new ExpiryGuardRow(new ExpiryLimits(in.vint(), in.vint()), in.vint(), in.vint(), in.vint());
        in.end();
        return row;
    }
}
