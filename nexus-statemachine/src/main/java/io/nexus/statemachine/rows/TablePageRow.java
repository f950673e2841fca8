package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Value of a TABLE_PAGE row: what one page of an unfinished session table has listed. Needs feature level 4.
 *
 * <pre>
 * | version | digest: u32 | pending | count: vint | for each pool: instance: vint, units |
 * A set is its size and the distances between its ascending members, as vints.
 * </pre>
 *
 * @param pending the hash codes of the subscriber ids whose claims must stay, and of the listed sessions on a unit that the
 *     BNG also claims for another subscriber
 * @param units by pool instance. The page does not speak for a pool without an entry.
 */
public record TablePageRow(int digest, RoaringBitmap pending, NavigableMap<Integer, RoaringBitmap> units) {
    private static final int VERSION = 1;

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).u32(Integer.toUnsignedLong(digest));
        write(out, pending);
        out.vint(units.size());
        units.forEach((instance, listed) -> write(out.vint(instance), listed));
        return out.toByteArray();
    }

    static void write(ByteWriter out, RoaringBitmap set) {
        out.vint(set.getCardinality());
        int previous = 0;
        for (int member : set.toArray()) {
            out.vint(Integer.toUnsignedLong(member - previous));
            previous = member;
        }
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid. */
    public static TablePageRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("table page row has an unknown version");
        }
        TablePageRow row = new TablePageRow((int) in.u32(), read(in), new TreeMap<>());
        for (int pools = in.vint(Integer.MAX_VALUE); pools > 0; pools--) {
            row.units.put(in.vint(Integer.MAX_VALUE), read(in));
        }
        in.end();
        return row;
    }

    static RoaringBitmap read(ByteReader in) {
        RoaringBitmap set = new RoaringBitmap();
        int member = 0;
        for (int count = in.vint(Integer.MAX_VALUE); count > 0; count--) {
            member += (int) in.vint();
            set.add(member);
        }
        return set;
    }
}
