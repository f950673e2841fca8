package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Value of a RECENT row: the commands of one change set whose responses cannot be derived from the allocation rows. The
 * row is kept for the deduplication window, so that a late retry receives the original response and has no effect.
 *
 * <pre>
 * +---------+----------------+-------------+------------+
 * | version | clock ms: vint | count: vint | entries... |
 * +---------+----------------+-------------+------------+
 *
 *   1 Released  | command id: u64 | body: u32 | ended |
 *   2 Refused   | command id: u64 | body: u32 |
 *   3 Expired   | ended |
 *   4 Repeated  | command id: u64 | id of the first command: u64 |
 *   5 Counted   | command id: u64 | body: u32 | count: vint |
 *   6 Answered  | command id: u64 | receipt |                      (feature level 1)
 *
 *   ended       | instance: vint | unit: vint | allocation row: vint length, bytes |
 * </pre>
 *
 * @param clockMillis the state machine time of the change set
 */
public record RecentRow(long clockMillis, List<Entry> entries) {
    private static final int VERSION = 1;
    private static final int RELEASED = 1;
    private static final int REFUSED = 2;
    private static final int EXPIRED = 3;
    private static final int REPEATED = 4;
    private static final int COUNTED = 5;
    private static final int ANSWERED = 6;
    private static final int ENTRY_BYTES_MIN = 4;

    public RecentRow {
        entries = List.copyOf(entries);
    }

    /** The recorded outcome of one command. */
    public sealed interface Entry {
        /** Returns the ids of the commands whose original response this entry records. */
        long[] commandIds();
    }

    /**
     * A release that freed an allocation. The entry deduplicates both the release and the command that created the
     * allocation.
     *
     * @param body the command's fingerprint, which detects a reused id
     */
    public record Released(long commandId, int body, Ended ended) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {commandId, ended.row.commandId()};
        }
    }

    /**
     * A release that found nothing to free, or a refused pool deletion. A retry must not free a later allocation or
     * delete a pool that has since become empty.
     *
     * @param body the command's fingerprint, which detects a reused id; for a pool deletion, the pool instance
     */
    public record Refused(long commandId, int body) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {commandId};
        }
    }

    /** An expired lease. The entry deduplicates the command that created the allocation. */
    public record Expired(Ended ended) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {ended.row.commandId()};
        }
    }

    /**
     * An allocate that returned the holder's existing allocation, or a renewal that reported an attachment.
     *
     * @param firstCommandId the command that created the allocation
     */
    public record Repeated(long commandId, long firstCommandId) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {commandId};
        }
    }

    /**
     * A bulk release. A retry must not free allocations that were made since.
     *
     * @param body the command's fingerprint, which detects a reused id
     * @param count the number of allocations freed
     */
    public record Counted(long commandId, int body, long count) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {commandId};
        }
    }

    /** A {@code DedupCommand.Once} whose command leaves no entry of its own. */
    public record Answered(long commandId, Receipt receipt) implements Entry {
        @Override
        public long[] commandIds() {
            return new long[] {commandId};
        }
    }

    /** An ended allocation with its last row. */
    public record Ended(int instance, long unit, AllocationRow row) {}

    public byte[] encode() {
        ByteWriter out = new ByteWriter(32 + 80 * entries.size());
        out.u8(VERSION).vint(clockMillis).vint(entries.size());
        for (Entry entry : entries) {
            if (entry instanceof Released released) {
                out.u8(RELEASED).u64(released.commandId).u32(released.body & 0xffff_ffffL);
                write(out, released.ended);
            } else if (entry instanceof Refused refused) {
                out.u8(REFUSED).u64(refused.commandId).u32(refused.body & 0xffff_ffffL);
            } else if (entry instanceof Expired expired) {
                write(out.u8(EXPIRED), expired.ended);
            } else if (entry instanceof Repeated repeated) {
                out.u8(REPEATED).u64(repeated.commandId).u64(repeated.firstCommandId);
            } else if (entry instanceof Counted counted) {
                out.u8(COUNTED).u64(counted.commandId).u32(counted.body & 0xffff_ffffL);
                out.vint(counted.count);
            } else if (entry instanceof Answered answered) {
                answered.receipt.write(out.u8(ANSWERED).u64(answered.commandId));
            }
        }
        return out.toByteArray();
    }

    private static void write(ByteWriter out, Ended ended) {
        out.vint(ended.instance & 0xffff_ffffL).vint(ended.unit).bytes(ended.row.encode());
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static RecentRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("recent row has unknown version " + version);
        }
        long clockMillis = in.vint();
        int count = in.count(ENTRY_BYTES_MIN);
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(readEntry(in));
        }
        in.end();
        return new RecentRow(clockMillis, entries);
    }

    private static Entry readEntry(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case RELEASED -> new Released(in.u64(), (int) in.u32(), readEnded(in));
            case REFUSED -> new Refused(in.u64(), (int) in.u32());
            case EXPIRED -> new Expired(readEnded(in));
            case REPEATED -> new Repeated(in.u64(), in.u64());
            case COUNTED -> new Counted(in.u64(), (int) in.u32(), in.vint());
            case ANSWERED -> new Answered(in.u64(), Receipt.read(in));
            default -> throw in.malformed("recent row has an entry of unknown kind " + kind);
        };
    }

    private static Ended readEnded(ByteReader in) {
        return new Ended((int) in.vint(), in.vint(), AllocationRow.decode(in.bytes()));
    }
}
