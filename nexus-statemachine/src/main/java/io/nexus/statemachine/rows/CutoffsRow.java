package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.storage.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Value of a CUTOFFS row: the committed BNG-wide releases in one pool instance whose allocation rows have not all been
 * updated yet. An allocation covered by a cut-off has ended, whatever its row says, so readers must check here before
 * returning an allocation that has a BNG. The row is absent when no release is pending.
 *
 * <pre>
 * +---------+-------------+------------+
 * | version | count: vint | cut-offs...|
 * +---------+-------------+------------+
 *   cut-off | gateway: vint length, UTF-8 | incarnation: vint | seq: vint | clock ms: vint | left: vint | next unit: vint |
 * </pre>
 *
 * @param cutoffs the cut-offs in commit order
 */
public record CutoffsRow(List<Cutoff> cutoffs) {
    public static final CutoffsRow NONE = new CutoffsRow(List.of());

    private static final int VERSION = 1;
    private static final int CUTOFF_BYTES_MIN = 6;

    public CutoffsRow {
        cutoffs = List.copyOf(cutoffs);
    }

    /**
     * Ends every allocation made through a BNG before a given change set.
     *
     * @param incarnation the change set's incarnation
     * @param seq the change set's sequence number
     * @param clockMillis the state machine time at which the allocations ended
     * @param left the number of ended allocations whose rows are not updated yet
     * @param nextUnit no unit below this one remains to be updated
     */
    public record Cutoff(String gateway, int incarnation, long seq, long clockMillis, long left, long nextUnit) {
        public Cutoff {
            if (gateway.isEmpty() || incarnation < 0 || seq < 0 || clockMillis < 0 || left <= 0 || nextUnit < 0) {
                throw new IllegalArgumentException("cut-off out of range: " + left + " left from unit " + nextUnit);
            }
        }

        /** A row changed after the cut-off belongs to an allocation made after it, so it is not affected. */
        boolean ended(AllocationRow row) {
            boolean isOlder = row.incarnation() == incarnation ? row.seq() < seq : row.incarnation() < incarnation;
            return isOlder && row.attachment().gateway().equals(gateway);
        }

        public Cutoff withLeft(long count) {
            return new Cutoff(gateway, incarnation, seq, clockMillis, count, nextUnit);
        }

        public Cutoff from(long unit) {
            return new Cutoff(gateway, incarnation, seq, clockMillis, left, unit);
        }
    }

    /** Returns the cut-off that ended the allocation, or null if none did. */
    public @Nullable Cutoff of(AllocationRow row) {
        for (Cutoff cutoff : cutoffs) {
            if (cutoff.ended(row)) {
                return cutoff;
            }
        }
        return null;
    }

    /** Returns the number of ended allocations whose rows are not updated yet. */
    public long left() {
        return cutoffs.stream().mapToLong(Cutoff::left).sum();
    }

    /* --------------- reading --------------- */

    /** Reads a pool instance's cut-offs. Read them before the rows to be checked, or from the same snapshot. */
    public static CutoffsRow in(RowReader rows, int instance) {
        byte[] value = rows.get(RowKeys.cutoffs(instance));
        return value == null ? NONE : decode(value);
    }

    /** Returns true if the value is an allocation that no cut-off has ended. */
    public boolean isHeld(byte[] value) {
        boolean mayHaveEnded = !cutoffs.isEmpty() && UnitRow.hasAttachment(value);
        return UnitRow.isAllocation(value) && !(mayHaveEnded && of(AllocationRow.decode(value)) != null);
    }

    /**
     * Checks a row that the caller has already read against the cut-offs. Returns the current row, or null if the unit
     * is not allocated. Costs two reads if the allocation has a BNG, otherwise none.
     */
    public static byte @Nullable [] held(RowReader rows, byte[] key, byte[] value) {
        byte[] current = value;
        while (current != null && UnitRow.isAllocation(current) && UnitRow.hasAttachment(current)) {
            if (!in(rows, RowKeys.instance(key)).isHeld(current)) {
                return null;
            }
            byte[] reread = rows.get(key); // if the row is unchanged, the cut-offs just read apply to it
            if (Arrays.equals(current, reread)) {
                return current;
            }
            current = reread;
        }
        return current != null && UnitRow.isAllocation(current) ? current : null;
    }

    /* --------------- encoding --------------- */

    public byte[] encode() {
        ByteWriter out = new ByteWriter(16 + 48 * cutoffs.size()).u8(VERSION).vint(cutoffs.size());
        for (Cutoff cutoff : cutoffs) {
            out.string(cutoff.gateway).vint(cutoff.incarnation).vint(cutoff.seq);
            out.vint(cutoff.clockMillis).vint(cutoff.left).vint(cutoff.nextUnit);
        }
        return out.toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link MalformedBytesException} or IllegalArgumentException if the value is invalid.
     */
    public static CutoffsRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("cut-offs row has unknown version " + version);
        }
        int count = in.count(CUTOFF_BYTES_MIN);
        List<Cutoff> cutoffs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            cutoffs.add(new Cutoff(
                    in.string(Attachment.GATEWAY_BYTES_MAX),
                    in.vint(Integer.MAX_VALUE),
                    in.vint(),
                    in.vint(),
                    in.vint(),
                    in.vint()));
        }
        in.end();
        return new CutoffsRow(cutoffs);
    }
}
