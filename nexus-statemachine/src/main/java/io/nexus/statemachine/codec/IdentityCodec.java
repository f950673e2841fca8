package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.Identity;

/**
 * Encodes an {@link Identity} inside a record: the subscriber, the DUID and the IAID. An absent DUID and IAID take one
 * byte each.
 */
public final class IdentityCodec {
    private IdentityCodec() {}

    public static void write(ByteWriter writer, Identity identity) {
        writer.string(identity.subscriber()).bytes(identity.duid()).vint(Integer.toUnsignedLong(identity.iaid()));
    }

    public static Identity read(ByteReader reader) {
        String subscriber = reader.string();
        byte[] duid = reader.bytes();
        long iaid = reader.vint();
        if (iaid >>> 32 != 0) {
            throw reader.malformed("The IAID has more than 32 bits");
        }
        return new Identity(subscriber, duid, (int) iaid);
    }
}
