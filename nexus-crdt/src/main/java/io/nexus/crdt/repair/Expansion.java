package io.nexus.crdt.repair;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import java.util.Arrays;
import java.util.List;

/** A repair source's description of a differing range: its subranges, or its rows if there are few. */
public sealed interface Expansion {
    KeyRange range();

    /** The subranges of a range, in key order and without gaps. */
    record Parts(KeyRange range, List<RangePrint> parts) implements Expansion {
        public Parts {
            parts = List.copyOf(parts);
            byte[] boundary = range.from();
            for (RangePrint part : parts) {
                if (!Arrays.equals(boundary, part.range().from())) {
                    throw new CorruptBytesException("the subranges of a range have a gap");
                }
                boundary = part.range().to();
            }
            if (parts.isEmpty() || !Arrays.equals(boundary, range.to())) {
                throw new CorruptBytesException("the subranges do not extend to the end of their range");
            }
        }
    }

    /** The ids of all rows in the range, in key order. */
    record Ids(KeyRange range, List<RowId> ids) implements Expansion {
        public Ids {
            ids = List.copyOf(ids);
            byte[] last = null;
            for (RowId id : ids) {
                boolean ascends = last == null || Arrays.compareUnsigned(last, id.key) < 0;
                if (!ascends || !range.contains(id.key)) {
                    throw new CorruptBytesException("the listed rows are outside their range or out of order");
                }
                last = id.key;
            }
        }
    }

    /** Identifies a row by its key and digest, without carrying its value. */
    @SuppressWarnings("ArrayRecordComponent")
    record RowId(byte[] key, Digest digest) {}
}
