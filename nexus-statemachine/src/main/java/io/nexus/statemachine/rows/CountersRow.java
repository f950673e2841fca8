package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;

/**
 * Value of a COUNTERS row: the allocator state of a pool instance beyond its allocations, and its use for
 * reporting. Written once for each batch that touched the pool.
 *
 * <pre>
 * +---------+------------+-------------+----------------+-----------+--------------+--------------+--------------+
 * | version | floor vint | cursor vint | allocated vint | size vint | resting vint | crossed vint | leaving vint |
 * +---------+------------+-------------+----------------+-----------+--------------+--------------+--------------+
 * </pre>
 *
 * <p>The last two fields are omitted when they are trailing zeros.
 *
 * @param floor even; the causal length of every free unit counts as this, so a new allocation takes the next odd one
 * @param cursor the unit from which the next free one is sought: freed units rest until it comes round
 * @param allocated number of allocations
 * @param size units that can be handed out: all less network, broadcast, gateway and exclusions
 * @param resting unallocated units that are on hold, quarantined or declined
 * @param crossed the highest of the pool's thresholds, in percent, that counts as crossed; 0: none
 * @param leaving those of the allocations that are outside of what the pool shrinks to
 */
public record CountersRow(int floor, long cursor, long allocated, long size, long resting, int crossed, long leaving) {
    private static final int VERSION = 2;
    private static final int CROSSED_MAX = 100;

    /** With no threshold crossed. */
    public CountersRow(int floor, long cursor, long allocated, long size, long resting) {
        this(floor, cursor, allocated, size, resting, 0, 0);
    }

    public CountersRow {
        if (floor < 0 || (floor & 1) != 0) {
            throw new IllegalArgumentException("the floor of causal lengths must be even: " + floor);
        }
        if (cursor < 0
                || cursor > RowKeys.UNIT_MAX
                || allocated < 0
                || resting < 0
                || size < 0
                || crossed < 0
                || crossed > CROSSED_MAX
                || leaving < 0
                || leaving > allocated) {
            throw new IllegalArgumentException(
                    "counters out of range: cursor " + cursor + ", " + allocated + " of " + size);
        }
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(24).u8(VERSION);
        out.vint(floor).vint(cursor).vint(allocated).vint(size).vint(resting);
        if (crossed != 0 || leaving != 0) {
            out.vint(crossed);
        }
        if (leaving != 0) {
            out.vint(leaving);
        }
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} or IllegalArgumentException if it is no such row. */
    public static CountersRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("counters row of unknown version " + version);
        }
        int floor = in.vint(Integer.MAX_VALUE);
        long cursor = in.vint();
        long allocated = in.vint();
        long size = in.vint();
        long resting = in.vint();
        boolean hasCrossed = in.remaining() > 0;
        int crossed = hasCrossed ? in.vint(CROSSED_MAX) : 0;
        boolean hasLeaving = in.remaining() > 0;
        CountersRow row = new CountersRow(floor, cursor, allocated, size, resting, crossed, hasLeaving ? in.vint() : 0);
        if (hasLeaving ? row.leaving == 0 : hasCrossed && crossed == 0) {
            throw in.malformed("counters row has a trailing zero field");
        }
        in.end();
        return row;
    }
}
