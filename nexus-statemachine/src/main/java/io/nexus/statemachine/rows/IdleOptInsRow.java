package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Attachment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Value of an IDLE_OPT_INS row: the opt-ins of one RADIUS BNG in those pools of a segment that it has never used. They stand for one
 * {@link OptInRow} in each of these pools. Most are equal, so storing them together keeps the cost of a table independent of the number
 * of pools. A pool that has its own row for the BNG is in no group. Needs feature level 6.
 *
 * <pre>
 * | version | label | count | for each group: opt-in row, pool instances |
 * </pre>
 */
public record IdleOptInsRow(String label, List<Group> groups) {
    private static final int VERSION = 1;

    /** The pool instances that have the same opt-in. Nobody may modify the bitmap. */
    public record Group(OptInRow optIn, RoaringBitmap pools) {
        /** The later opt-in counts, because it promises less. */
        private Group plus(Group other) {
            return new Group(
                    optIn.sinceMillis() >= other.optIn.sinceMillis() ? optIn : other.optIn,
                    RoaringBitmap.or(pools, other.pools));
        }
    }

    /** Drops the empty groups, and merges those that differ only in the time of the opt-in. */
    public IdleOptInsRow {
        Map<OptInRow, Group> merged = new LinkedHashMap<>();
        for (Group group : groups) {
            if (!group.pools.isEmpty()) {
                merged.merge(group.optIn.withoutSince(), group, Group::plus);
            }
        }
        groups = List.copyOf(merged.values());
    }

    public @Nullable OptInRow in(int instance) {
        for (Group group : groups) {
            if (group.pools.contains(instance)) {
                return group.optIn;
            }
        }
        return null;
    }

    public IdleOptInsRow without(int instance) {
        RoaringBitmap removed = RoaringBitmap.bitmapOf(instance);
        return new IdleOptInsRow(
                label,
                groups.stream()
                        .map(group -> new Group(group.optIn, RoaringBitmap.andNot(group.pools, removed)))
                        .toList());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).string(label).vint(groups.size());
        for (Group group : groups) {
            TablePageRow.write(group.optIn.write(out), group.pools);
        }
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static IdleOptInsRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("row of idle opt-ins has an unknown version");
        }
        String label = in.string(Attachment.GATEWAY_BYTES_MAX);
        List<Group> groups = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            groups.add(new Group(OptInRow.read(in), TablePageRow.read(in)));
        }
        in.end();
        return new IdleOptInsRow(label, groups);
    }
}
