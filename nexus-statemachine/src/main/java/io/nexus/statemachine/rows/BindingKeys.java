package io.nexus.statemachine.rows;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.IdentityCodec;
import io.nexus.statemachine.model.Identity;

/** Builds and parses the keys of pool group rows; the package description shows their layout. */
public final class BindingKeys {
    private static final int GROUP_KEY_BYTES = 5;
    private static final byte[] NO_BYTES = {};

    private BindingKeys() {}

    /** Returns the key of the pool group's revision in its home segment, which is also the prefix of all its rows. */
    public static byte[] group(int group) {
        return new ByteWriter(GROUP_KEY_BYTES)
                .u8(RowKeys.GROUP_BINDING)
                .u32(group)
                .toByteArray();
    }

    /** Returns the key of a holder's binding. It uses a 128-bit hash to stay short; the row has the full identity. */
    public static byte[] binding(int group, Identity holder) {
        ByteWriter name = new ByteWriter(64);
        IdentityCodec.write(name, holder);
        Digest digest = Digest.of(name.toByteArray(), NO_BYTES);
        return new ByteWriter(GROUP_KEY_BYTES + 16)
                .u8(RowKeys.GROUP_BINDING)
                .u32(group)
                .u64(digest.hi())
                .u64(digest.lo())
                .toByteArray();
    }

    /** Returns true for the key of a binding, and false for any other key, including that of a group's revision. */
    public static boolean isBinding(byte[] key) {
        return key.length > GROUP_KEY_BYTES && RowKeys.kind(key) == RowKeys.GROUP_BINDING;
    }

    /** Returns the pool group in a revision or binding key. */
    public static int group(byte[] key) {
        ByteReader reader = new ByteReader(key);
        if (reader.u8() != RowKeys.GROUP_BINDING) {
            throw new IllegalArgumentException("not the key of a pool group's row");
        }
        return (int) reader.u32();
    }
}
