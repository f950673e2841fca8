package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;

/**
 * Encodes a {@link Prefix} inside a record. The first byte holds the family and length: 0 to 32 is an IPv4 length, and
 * 33 to 161 is an IPv6 length plus 33. The address bytes that the length covers follow. An IPv4 address takes five
 * bytes and an IPv6 /56 takes eight.
 */
public final class PrefixCodec {
    /** The minimum encoded size of a prefix. */
    public static final int BYTES_MIN = 1;

    private static final int IPV6_BASE = 33;

    private PrefixCodec() {}

    public static void write(ByteWriter writer, Prefix prefix) {
        int addressBytes = byteCount(prefix.length());
        if (prefix.family() == Family.IPV4) {
            writer.u8(prefix.length());
            writeHighBytes(writer, prefix.lo() << 32, addressBytes);
        } else {
            writer.u8(IPV6_BASE + prefix.length());
            writeHighBytes(writer, prefix.hi(), Math.min(addressBytes, 8));
            writeHighBytes(writer, prefix.lo(), Math.max(addressBytes - 8, 0));
        }
    }

    public static Prefix read(ByteReader reader) {
        int code = reader.u8();
        if (code > IPV6_BASE + 128) {
            throw reader.malformed("Invalid prefix family and length code " + code);
        }
        if (code < IPV6_BASE) {
            return new Prefix(Family.IPV4, 0, readHighBytes(reader, byteCount(code)) >>> 32, code);
        }
        int addressBytes = byteCount(code - IPV6_BASE);
        long hi = readHighBytes(reader, Math.min(addressBytes, 8));
        long lo = readHighBytes(reader, Math.max(addressBytes - 8, 0));
        return new Prefix(Family.IPV6, hi, lo, code - IPV6_BASE);
    }

    static void writeRange(ByteWriter writer, AddressRange range) {
        write(writer, range.first());
        write(writer, range.last());
    }

    static AddressRange readRange(ByteReader reader) {
        return new AddressRange(read(reader), read(reader));
    }

    private static int byteCount(int length) {
        return (length + 7) / 8;
    }

    private static void writeHighBytes(ByteWriter writer, long bits, int count) {
        for (int i = 0; i < count; i++) {
            writer.u8((int) (bits >>> (56 - 8 * i)) & 0xff);
        }
    }

    private static long readHighBytes(ByteReader reader, int count) {
        long bits = 0;
        for (int i = 0; i < count; i++) {
            bits |= (long) reader.u8() << (56 - 8 * i);
        }
        return bits;
    }
}
