package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Value of an AWAITED_TABLES row: the addresses of a pool that may be in use although they have no lease. The pool has gained them while
 * BNGs listed unplaced sessions among them, or lost writes may have allocated them. The row exists only while some address waits, and
 * needs feature level 5.
 *
 * <pre>
 * | version | units | count | for each BNG: gateway id, tenant: u64, since, listed |       numbers are vints
 * version 2 appends | has a report wait: bool | [since, RADIUS until, API until] | unconfirmed | has refused: bool |
 * | is provisioned: bool |, and needs feature level 6
 * A list of ranges is its size, and then the first and last unit of each.
 * </pre>
 *
 * @param units the units that no new session gets, ascending; empty once neither {@code bngs} nor {@code reports} is awaited
 * @param reports null unless the pool has gained the units after lost writes
 * @param unconfirmed the units that the pool chooses for no request without a BNG until an operator resumes it, ascending
 * @param hasRefused whether the pool has refused such a request, which shows that a client is waiting for the operator
 * @param isProvisioned whether the pool had a lease of a client without a BNG when the wait began. That client
 *     may have got any unconfirmed unit in the lost writes, so the pool chooses them for no BNG either.
 */
public record AwaitedTablesRow(
        List<UnitRange> units,
        List<Awaited> bngs,
        @Nullable ReportWait reports,
        List<UnitRange> unconfirmed,
        boolean hasRefused,
        boolean isProvisioned) {
    public static final AwaitedTablesRow NONE = new AwaitedTablesRow(List.of(), List.of());

    private static final int VERSION = 1;
    private static final int VERSION_AFTER_LOSS = 2;

    /**
     * The wait for the reports of all BNGs, including those that the pool does not know.
     *
     * @param sinceMillis when the pool last gained addresses
     * @param radiusUntilMillis when unknown RADIUS sessions will have reported; 0 until the first RADIUS packet
     * @param apiUntilMillis when the BNGs on the API will have reclaimed their addresses; 0 while the pool knows of no such BNG
     */
    public record ReportWait(long sinceMillis, long radiusUntilMillis, long apiUntilMillis) {}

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
        units = bngs.isEmpty() && reports == null ? List.of() : List.copyOf(units);
        bngs = List.copyOf(bngs);
        unconfirmed = List.copyOf(unconfirmed);
    }

    public AwaitedTablesRow(List<UnitRange> units, List<Awaited> bngs) {
        this(units, bngs, null, List.of(), false, false);
    }

    /** Returns the row with another wait for BNGs, and the same wait for the operator. */
    public AwaitedTablesRow awaiting(
            List<UnitRange> nextUnits, List<Awaited> nextBngs, @Nullable ReportWait nextReports) {
        return new AwaitedTablesRow(nextUnits, nextBngs, nextReports, unconfirmed, hasRefused, isProvisioned);
    }

    /** Returns the row with another wait for the operator, and the same wait for BNGs. */
    public AwaitedTablesRow awaitingOperator(List<UnitRange> nextUnconfirmed, boolean refused, boolean provisioned) {
        return new AwaitedTablesRow(units, bngs, reports, nextUnconfirmed, refused, provisioned);
    }

    /** True if no new session gets the unit. */
    public boolean covers(long unit) {
        return UnitRange.containing(units, unit) != null;
    }

    public byte[] encode() {
        boolean isAfterLoss = reports != null || !unconfirmed.isEmpty();
        ByteWriter out = new ByteWriter().u8(isAfterLoss ? VERSION_AFTER_LOSS : VERSION);
        write(out, units);
        out.vint(bngs.size());
        bngs.forEach(each ->
                write(out.string(each.bng.gateway()).u64(each.bng.tenant()).vint(each.sinceMillis), each.listed));
        if (isAfterLoss) {
            out.bool(reports != null);
            if (reports != null) {
                out.vint(reports.sinceMillis).vint(reports.radiusUntilMillis).vint(reports.apiUntilMillis);
            }
            write(out, unconfirmed);
            out.bool(hasRefused).bool(isProvisioned);
        }
        return out.toByteArray();
    }

    private static void write(ByteWriter out, List<UnitRange> ranges) {
        out.vint(ranges.size());
        ranges.forEach(range -> out.vint(range.first()).vint(range.last()));
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static AwaitedTablesRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_AFTER_LOSS) {
            throw in.malformed("awaited tables row has an unknown version");
        }
        List<UnitRange> units = readRanges(in);
        List<Awaited> bngs = new ArrayList<>();
        for (int left = in.vint(Integer.MAX_VALUE); left > 0; left--) {
            bngs.add(new Awaited(
                    new SyncRow.Key(in.string(Attachment.GATEWAY_BYTES_MAX), in.u64()), in.vint(), readRanges(in)));
        }
        boolean isAfterLoss = version == VERSION_AFTER_LOSS;
        ReportWait reports = isAfterLoss && in.bool() ? new ReportWait(in.vint(), in.vint(), in.vint()) : null;
        List<UnitRange> unconfirmed = isAfterLoss ? readRanges(in) : List.of();
        boolean hasRefused = isAfterLoss && in.bool();
        boolean isProvisioned = isAfterLoss && in.bool();
        in.end();
        return new AwaitedTablesRow(units, bngs, reports, unconfirmed, hasRefused, isProvisioned);
    }

    private static List<UnitRange> readRanges(ByteReader in) {
        List<UnitRange> ranges = new ArrayList<>();
        for (int left = in.vint(Integer.MAX_VALUE); left > 0; left--) {
            ranges.add(new UnitRange(in.vint(), in.vint()));
        }
        return ranges;
    }
}
