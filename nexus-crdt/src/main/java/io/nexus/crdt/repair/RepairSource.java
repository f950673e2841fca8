package io.nexus.crdt.repair;

import io.nexus.crdt.Digest;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.repair.Expansion.RowId;
import java.util.ArrayList;
import java.util.List;

/** The serving side of a repair, backed by a snapshot. It is stateless, so requests may come in any order. */
public final class RepairSource {
    /** The number of subranges into which a range is split. */
    public static final int FAN_OUT = 16;
    /** A range with fewer rows than this is listed row by row. */
    public static final int IDS_BELOW = 16;

    private final SortedRows rows;

    public RepairSource(SortedRows rows) {
        this.rows = rows;
    }

    /** Computes the fingerprint by reading every row, without trusting any stored digest. */
    public RangePrint whole() {
        return RangePrint.of(rows, KeyRange.ALL);
    }

    /** Splits or lists a range. {@code requested.count()}, reported earlier by this source, sets the part size. */
    public Expansion expand(RangePrint requested) {
        if (requested.count() < IDS_BELOW) {
            List<RowId> ids = new ArrayList<>();
            rows.scan(requested.range(), (key, value) -> ids.add(new RowId(key, Digest.of(key, value))));
            if (ids.size() < IDS_BELOW) {
                return new Expansion.Ids(requested.range(), ids);
            }
            return split(new RangePrint(requested.range(), ids.size(), requested.digest()));
        }
        return split(requested);
    }

    private Expansion split(RangePrint requested) {
        RangeSplitter splitter = new RangeSplitter(requested.range(), (requested.count() + FAN_OUT - 1) / FAN_OUT);
        rows.scan(requested.range(), splitter);
        return new Expansion.Parts(requested.range(), splitter.end());
    }

    /** Returns the rows with these keys; a missing row is returned as deleted. */
    public List<RowChange> fetch(List<byte[]> keys) {
        List<RowChange> found = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            found.add(new RowChange(key, rows.get(key)));
        }
        return found;
    }

    private static final class RangeSplitter implements SortedRows.Visitor {
        private final KeyRange range;
        private final long rowsPerPart;
        private final List<RangePrint> parts = new ArrayList<>(FAN_OUT);
        private byte[] from;
        private long count;
        private Digest digest = Digest.ZERO;

        private RangeSplitter(KeyRange range, long rowsPerPart) {
            this.range = range;
            this.rowsPerPart = rowsPerPart;
            this.from = range.from();
        }

        @Override
        public void row(byte[] key, byte[] value) {
            if (count == rowsPerPart && parts.size() < FAN_OUT - 1) {
                close(key);
            }
            count++;
            digest = digest.plus(Digest.of(key, value));
        }

        private void close(byte[] to) {
            parts.add(new RangePrint(new KeyRange(from, to), count, digest));
            from = to;
            count = 0;
            digest = Digest.ZERO;
        }

        private List<RangePrint> end() {
            close(range.to());
            return parts;
        }
    }
}
