package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.StaticOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Value of a RESERVATION row: the claimant for which a unit is reserved. When the reservation ends, the same value
 * moves to a PAST_RESERVATION row, whose key contains the end time.
 *
 * <pre>
 * +---------+----------+--------------------------+----------------+
 * | version | kind: u8 | name: vint length, UTF-8 | since ms: vint |
 * +---------+----------+--------------------------+----------------+
 * Version 3, for a static address, appends origin: u8 and used ms: vint. It needs feature level 3.
 * Version 4, for a reservation that a pools file manages, has the fields of version 2. It needs feature level 6.
 * </pre>
 *
 * @param sinceMillis the start of the reservation, or 0 if unknown because a version 1 row does not store it
 * @param origin null unless this is a static address
 * @param usedMillis when a static address was last used, to within an hour
 * @param managedByFile true if {@code nexus apply --prune} may remove the reservation; never for a static address
 */
public record ReservationRow(
        Claimant claimant, long sinceMillis, @Nullable StaticOrigin origin, long usedMillis, boolean managedByFile) {
    private static final int VERSION_WITHOUT_SINCE = 1;
    private static final int VERSION = 2;
    private static final int VERSION_STATIC = 3;
    private static final int VERSION_MANAGED = 4;
    private static final int NAME_BYTES_MAX = 512;

    public ReservationRow {
        if (managedByFile && origin != null) {
            throw new IllegalArgumentException("a pools file cannot manage a static address");
        }
    }

    public ReservationRow(Claimant claimant, long sinceMillis, @Nullable StaticOrigin origin, long usedMillis) {
        this(claimant, sinceMillis, origin, usedMillis, false);
    }

    public ReservationRow withManagedByFile(boolean isManaged) {
        return new ReservationRow(claimant, sinceMillis, origin, usedMillis, isManaged);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter()
                .u8(origin != null ? VERSION_STATIC : managedByFile ? VERSION_MANAGED : VERSION)
                .u8(claimant.kind().ordinal())
                .string(claimant.name())
                .vint(sinceMillis);
        if (origin != null) {
            out.u8(origin.ordinal()).vint(usedMillis);
        }
        return out.toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid.
     */
    public static ReservationRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION_WITHOUT_SINCE || version > VERSION_MANAGED) {
            throw in.malformed("reservation row has unknown version " + version);
        }
        int kind = in.u8();
        if (kind >= Claimant.Kind.values().length) {
            throw in.malformed("reservation has unknown kind " + kind);
        }
        Claimant claimant = new Claimant(Claimant.Kind.values()[kind], in.string(NAME_BYTES_MAX));
        long sinceMillis = version >= VERSION ? in.vint() : 0;
        ReservationRow row = version == VERSION_STATIC
                ? new ReservationRow(claimant, sinceMillis, readOrigin(in), in.vint())
                : new ReservationRow(claimant, sinceMillis, null, 0, version == VERSION_MANAGED);
        in.end();
        return row;
    }

    private static StaticOrigin readOrigin(ByteReader in) {
        int code = in.u8();
        if (code >= StaticOrigin.values().length) {
            throw in.malformed("reservation has unknown origin " + code);
        }
        return StaticOrigin.values()[code];
    }
}
