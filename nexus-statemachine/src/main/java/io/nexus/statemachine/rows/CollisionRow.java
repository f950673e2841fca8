package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.nio.ByteBuffer;

/**
 * Value of a COLLISION row. A <em>collision</em> is an address that a lost Raft group gave to one subscriber, and the
 * recovered segment to another. The row stays until an operator dismisses it. Needs feature level 3.
 *
 * <p>The holder's running session keeps the address. While nothing has verified the lease since the recovery, the holder's next RADIUS
 * session gets another address, unless this one is static, reserved or permanent, and a full pool refuses that login. A re-authentication
 * counts as a new session unless the lease lists its Acct-Session-Id.
 *
 * @param lostSubscriber the subscriber whose allocation was lost, and who may still use the address
 * @param holder the subscriber that held the address when the collision was found
 */
public record CollisionRow(long unit, String lostSubscriber, String holder, long foundAtMillis) {
    private static final int VERSION = 1;

    /** Returns the key prefix of a pool instance's collisions. */
    public static byte[] prefix(int instance) {
        byte[] key = RowKeys.pool(instance);
        key[0] = RowKeys.COLLISION;
        return key;
    }

    /** Returns the key prefix of a unit's collisions. */
    public static byte[] prefix(int instance, long unit) {
        byte[] key = RowKeys.allocation(instance, unit);
        key[0] = RowKeys.COLLISION;
        return key;
    }

    /** Returns the unit's prefix and a hash of the lost subscriber, so that two disks with one allocation give one row. */
    public byte[] key(int instance) {
        byte[] prefix = prefix(instance, unit);
        return ByteBuffer.allocate(prefix.length + Integer.BYTES)
                .put(prefix)
                .putInt(lostSubscriber.hashCode())
                .array();
    }

    public byte[] encode() {
        return new ByteWriter()
                .u8(VERSION)
                .vint(unit)
                .string(lostSubscriber)
                .string(holder)
                .vint(foundAtMillis)
                .toByteArray();
    }

    public static CollisionRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("collision row has unknown version " + version);
        }
        CollisionRow row = new CollisionRow(in.vint(), in.string(), in.string(), in.vint());
        in.end();
        return row;
    }
}
