package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Value of an AWAITED_TABLES row: the addresses that a pool has gained while BNGs listed unplaced sessions among them. Nobody
 * gets them until those BNGs' tables have arrived. The row exists only for that time, and needs feature level 5.
 *
 * <pre>
 * | version | units | count | for each BNG: gateway id, tenant: u64, since, listed |       numbers are vints
 * A list of ranges is its size, and then the first and last unit of each.
 * </pre>
 *
 * @param units the units that wait, ascending
 */
public record AwaitedTablesRow(List<UnitRange> units, List<Awaited> bngs) {
    public static final AwaitedTablesRow NONE = new AwaitedTablesRow(List.of(), List.of());

    private static final int VERSION = 1;

    /**
     * A BNG whose table has to be read after this time.
     *
     * @param listed the gained units that its unplaced sessions may use
     */
    public record Awaited(SyncRow.Key bng, long sinceMillis, List<UnitRange> listed) {
        public Awaited {
            listed = List.copyOf(listed);
        }
    }

    public AwaitedTablesRow {
        units = List.copyOf(units);
        bngs = List.copyOf(bngs);
    }

    /** Returns the waiting range that contains the unit, or null. */
    public @Nullable UnitRange rangeOf(long unit) {
        for (UnitRange range : units) {
            if (range.contains(unit)) {
                return range;
            }
        }
        return null;
    }

    public boolean covers(long unit) {
        return rangeOf(unit) != null;
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION);
        write(out, units);
        out.vint(bngs.size());
        bngs.forEach(each ->
                write(out.string(each.bng.gateway()).u64(each.bng.tenant()).vint(each.sinceMillis), each.listed));
        return out.toByteArray();
    }

    private static void write(ByteWriter out, List<UnitRange> ranges) {
        out.vint(ranges.size());
        ranges.forEach(range -> out.vint(range.first()).vint(range.last()));
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static AwaitedTablesRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("awaited tables row has an unknown version");
        }
        List<UnitRange> units = readRanges(in);
        List<Awaited> bngs = new ArrayList<>();
        for (int left = in.vint(Integer.MAX_VALUE); left > 0; left--) {
            bngs.add(new Awaited(
                    new SyncRow.Key(in.string(Attachment.GATEWAY_BYTES_MAX), in.u64()), in.vint(), readRanges(in)));
        }
        in.end();
        return new AwaitedTablesRow(units, bngs);
    }

    private static List<UnitRange> readRanges(ByteReader in) {
        List<UnitRange> ranges = new ArrayList<>();
        for (int left = in.vint(Integer.MAX_VALUE); left > 0; left--) {
            ranges.add(new UnitRange(in.vint(), in.vint()));
        }
        return ranges;
    }
}
