package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.List;

/** Encodes the options at the end of a pool. A pool with the default options has no such part. */
final class PoolOptionsCodec {
    private static final int RADIUS_ATTRIBUTE = 0x01;
    private static final int ALL_ADDRESSES = 0x02;
    private static final int RANGE = 0x04;
    private static final int BLOCK_LENGTH = 0x08;
    private static final int SHARED_RANGE = 0x10;
    private static final int ON_REQUEST = 0x20;

    /** An attribute is stored as its index in this list. */
    private static final List<RadiusAttribute> ATTRIBUTES = List.of(
            RadiusAttribute.FRAMED_IP_ADDRESS,
            RadiusAttribute.FRAMED_IPV6_ADDRESS,
            RadiusAttribute.FRAMED_IPV6_PREFIX,
            RadiusAttribute.DELEGATED_IPV6_PREFIX);

    private PoolOptionsCodec() {}

    static void write(ByteWriter writer, PoolOptions options) {
        RadiusAttribute attribute = options.radiusAttribute();
        PoolRange range = options.range();
        writer.u8((attribute != null ? RADIUS_ATTRIBUTE : 0)
                | (options.allAddresses() ? ALL_ADDRESSES : 0)
                | (range != null ? RANGE : 0)
                | (options.blockLength() != 0 ? BLOCK_LENGTH : 0)
                | (options.sharedRange() != null ? SHARED_RANGE : 0)
                | (options.onRequest().isEmpty() ? 0 : ON_REQUEST));
        if (attribute != null) {
            writer.vint31(ATTRIBUTES.indexOf(attribute));
        }
        if (range != null) {
            PrefixCodec.writeRange(writer, range.addresses());
            PrefixCodec.write(writer, range.subnet());
            PrefixCodec.writeRange(writer, range.widest());
            writer.bool(range.shrinksTo() != null);
            if (range.shrinksTo() != null) {
                PrefixCodec.writeRange(writer, range.shrinksTo());
            }
        }
        if (options.blockLength() != 0) {
            writer.vint31(options.blockLength());
        }
        if (options.sharedRange() != null) {
            PrefixCodec.writeRange(writer, options.sharedRange());
        }
        if (!options.onRequest().isEmpty()) {
            ListCodec.write(writer, options.onRequest(), PrefixCodec::writeRange);
        }
    }

    static PoolOptions read(ByteReader reader) {
        int flags = reader.u8();
        if (flags == 0
                || (flags & ~(RADIUS_ATTRIBUTE | ALL_ADDRESSES | RANGE | BLOCK_LENGTH | SHARED_RANGE | ON_REQUEST))
                        != 0) {
            throw reader.malformed("Invalid pool option flags " + flags);
        }
        return new PoolOptions(
                (flags & RADIUS_ATTRIBUTE) != 0 ? ATTRIBUTES.get(reader.vint(ATTRIBUTES.size() - 1)) : null,
                (flags & ALL_ADDRESSES) != 0,
                (flags & RANGE) != 0 ? readRange(reader) : null,
                (flags & BLOCK_LENGTH) != 0 ? readBlockLength(reader) : 0,
                (flags & SHARED_RANGE) != 0 ? PrefixCodec.readRange(reader) : null,
                (flags & ON_REQUEST) != 0 ? readOnRequest(reader) : List.of());
    }

    private static int readBlockLength(ByteReader reader) {
        int length = reader.vint31();
        if (length == 0) {
            throw reader.malformed("A pool without blocks has no block length");
        }
        return length;
    }

    private static PoolRange readRange(ByteReader reader) {
        return new PoolRange(
                PrefixCodec.readRange(reader),
                PrefixCodec.read(reader),
                PrefixCodec.readRange(reader),
                reader.bool() ? PrefixCodec.readRange(reader) : null);
    }

    private static List<AddressRange> readOnRequest(ByteReader reader) {
        List<AddressRange> ranges = ListCodec.read(reader, 2 * PrefixCodec.BYTES_MIN, PrefixCodec::readRange);
        if (ranges.isEmpty()) {
            throw reader.malformed("An empty on_request list is not stored");
        }
        return ranges;
    }
}
