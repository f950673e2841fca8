package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.SyncCodec;
import io.nexus.statemachine.model.UnplacedSessions;
import org.roaringbitmap.RoaringBitmap;

/**
 * What the pages of one session table have shown to a segment, besides its {@link SyncRow.Differences}. Needs feature level 5.
 *
 * @param pools the instances of the pools for which a complete table speaks; nobody may modify them
 * @param process the process that has sent a complete table
 * @param agreed the sessions that the segment knew
 * @param excluded the sessions on an address that their pool cannot give out
 * @param unplaced the sessions that the node could give to no pool, so all segments have the same counts. Its ranges also
 *     contain the excluded addresses.
 */
public record TableContent(RoaringBitmap pools, long process, long agreed, long excluded, UnplacedSessions unplaced) {
    public static final TableContent NONE = new TableContent(new RoaringBitmap(), 0, 0, 0, UnplacedSessions.NONE);

    public TableContent plus(long moreAgreed, long moreExcluded, UnplacedSessions more) {
        return new TableContent(pools, process, agreed + moreAgreed, excluded + moreExcluded, unplaced.plus(more));
    }

    public TableContent completed(RoaringBitmap covered, long sender) {
        return new TableContent(covered, sender, agreed, excluded, unplaced);
    }

    void write(ByteWriter out) {
        TablePageRow.write(out, pools);
        SyncCodec.writeUnplaced(out.u64(process).vint(agreed).vint(excluded), unplaced);
    }

    static TableContent read(ByteReader in) {
        return new TableContent(TablePageRow.read(in), in.u64(), in.vint(), in.vint(), SyncCodec.readUnplaced(in));
    }
}
