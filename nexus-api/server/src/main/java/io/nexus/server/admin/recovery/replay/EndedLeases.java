package io.nexus.server.admin.recovery.replay;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.LeaseHold;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The leases that a replayed tail ended, as one {@link LeaseHold} for each address. They are kept in a spare
 * segment of the scratch store, because a long tail can end more leases than fit in memory. Single-threaded.
 *
 * <p>No survivor knows whether the tail was committed, so the subscriber may still use such an address, and it stays held. After a
 * release, the hold lasts until the lease would have expired, or for 365 days if it was permanent. After an expiry, it lasts one more
 * lease time. {@link LeaseHold} also has the rule for a BNG that synchronizes.
 */
final class EndedLeases {
    /** Precedes the allocation key, so that the store neither indexes nor counts these rows. */
    private static final byte KIND = 0x7f;

    private static final int LEASES_PER_PAGE = 1_000;

    private final SegmentStore table;
    private long commits;

    EndedLeases(SegmentStore table) {
        this.table = table;
    }

    /** Records the leases that one applied entry ended. */
    void record(List<RowUpdate> applied, long clockMillis) {
        List<RowUpdate> updates = new ArrayList<>();
        for (RowUpdate update : applied) {
            byte[] before = update.before();
            byte[] after = update.after();
            if (before == null
                    || !RowKeys.isAllocation(update.key())
                    || !UnitRow.isAllocation(before)
                    || (after != null && UnitRow.isAllocation(after))) {
                continue;
            }
            LeaseHold hold = LeaseHold.of(
                    RowKeys.instance(update.key()),
                    RowKeys.unit(update.key()),
                    AllocationRow.decode(before),
                    clockMillis);
            byte[] key = ByteBuffer.allocate(1 + update.key().length)
                    .put(KIND)
                    .put(update.key())
                    .array();
            byte[] known = table.get(key);
            byte[] value = encode(known == null ? hold : decode(key, known).followedBy(hold));
            if (!Arrays.equals(known, value)) {
                updates.add(new RowUpdate(key, known, value));
            }
        }
        if (!updates.isEmpty()) {
            commits++;
            Position start = Position.start(table.segment(), 1, 0);
            table.commit(new Position(table.segment(), 1, 0, commits, 0, commits, 0, start.digest(), 0), updates);
        }
    }

    /** Passes on all leases, a page at a time. */
    void forEachPage(Consumer<List<LeaseHold>> consumer) {
        List<LeaseHold> page = new ArrayList<>();
        table.scan(new byte[] {KIND}, (key, value) -> {
            page.add(decode(key, value));
            if (page.size() == LEASES_PER_PAGE) {
                consumer.accept(List.copyOf(page));
                page.clear();
            }
        });
        if (!page.isEmpty()) {
            consumer.accept(page);
        }
    }

    private static byte[] encode(LeaseHold hold) {
        ByteWriter out = new ByteWriter().bytes(hold.lease().encode()).u64(hold.untilMillis());
        hold.synchronizing().forEach(out::string);
        return out.toByteArray();
    }

    private static LeaseHold decode(byte[] key, byte[] value) {
        byte[] allocation = Arrays.copyOfRange(key, 1, key.length);
        ByteReader in = new ByteReader(value);
        AllocationRow lease = AllocationRow.decode(in.bytes());
        long untilMillis = in.u64();
        List<String> synchronizing = new ArrayList<>();
        while (in.remaining() > 0) {
            synchronizing.add(in.string());
        }
        return new LeaseHold(RowKeys.instance(allocation), RowKeys.unit(allocation), lease, untilMillis, synchronizing);
    }
}
