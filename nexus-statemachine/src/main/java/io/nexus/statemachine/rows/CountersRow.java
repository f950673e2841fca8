package io.nexus.statemachine.rows;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.Arrays;

/**
 * Value of a COUNTERS row: a pool instance's allocator state other than its allocations, and its usage figures. The row
 * is written once for each batch that changes the pool.
 *
 * <pre>
 * +---------+------------+-------------+----------------+-----------+--------------+--------------+--------------+
 * | version | floor vint | cursor vint | allocated vint | size vint | resting vint | crossed vint | leaving vint |
 * +---------+------------+-------------+----------------+-----------+--------------+--------------+--------------+
 * </pre>
 *
 * <p>The number of suspect units follows, which needs feature level 3, and then that of waiting units, which needs level 5. The last
 * four fields are omitted when they are trailing zeros.
 *
 * @param floor the causal length assumed for every free unit; it is even, and a new allocation takes the next odd
 *     number
 * @param cursor the unit at which the search for a free unit starts; a freed unit is not reused until the cursor
 *     reaches it again
 * @param allocated number of allocations
 * @param size the number of allocatable units, which excludes network, broadcast, default gateway and excluded
 *     addresses
 * @param resting unallocated units that are on hold, quarantined or declined
 * @param crossed the highest usage threshold that the pool has crossed, in percent, or 0 for none
 * @param leaving the number of allocations outside the range to which the pool is shrinking
 * @param suspect those of the resting units whose leases ended by inference
 * @param waiting the unallocated units that wait for session tables, whether they are resting or not
 */
public record CountersRow(
        int floor,
        long cursor,
        long allocated,
        long size,
        long resting,
        int crossed,
        long leaving,
        long suspect,
        long waiting) {
    private static final int VERSION = 2;
    private static final int CROSSED_MAX = 100;

    /** Creates counters for a pool that has crossed no threshold and is not shrinking. */
    public CountersRow(int floor, long cursor, long allocated, long size, long resting) {
        this(floor, cursor, allocated, size, resting, 0, 0, 0, 0);
    }

    public CountersRow {
        if (floor < 0 || CausalLength.isPresent(floor)) {
            throw new IllegalArgumentException("the floor of causal lengths must be even: " + floor);
        }
        if (cursor < 0
                || cursor > RowKeys.UNIT_MAX
                || allocated < 0
                || resting < 0
                || size < 0
                || crossed < 0
                || crossed > CROSSED_MAX
                || suspect < 0
                || waiting < 0
                || suspect > resting
                || leaving < 0
                || leaving > allocated) {
            throw new IllegalArgumentException(
                    "counters out of range: cursor " + cursor + ", " + allocated + " of " + size);
        }
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(24).u8(VERSION);
        out.vint(floor).vint(cursor).vint(allocated).vint(size).vint(resting);
        long[] optional = {crossed, leaving, suspect, waiting};
        int count = optional.length;
        while (count > 0 && optional[count - 1] == 0) {
            count--;
        }
        Arrays.stream(optional, 0, count).forEach(out::vint);
        return out.toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static CountersRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("counters row has unknown version " + version);
        }
        int floor = in.vint(Integer.MAX_VALUE);
        long cursor = in.vint();
        long allocated = in.vint();
        long size = in.vint();
        long resting = in.vint();
        long[] optional = new long[4];
        int count = 0;
        for (; count < optional.length && in.remaining() > 0; count++) {
            optional[count] = count == 0 ? in.vint(CROSSED_MAX) : in.vint();
        }
        CountersRow row = new CountersRow(
                floor, cursor, allocated, size, resting, (int) optional[0], optional[1], optional[2], optional[3]);
        if (count > 0 && optional[count - 1] == 0) {
            throw in.malformed("counters row has a trailing zero field");
        }
        in.end();
        return row;
    }
}
