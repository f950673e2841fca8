package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.regex.Pattern;

/**
 * Value of a TABLE_FAILURE row: the last failure to send the session table of a RADIUS BNG. The row only informs the operator, and no rule
 * of the allocator reads it. Needs feature level 6.
 *
 * <pre>
 * | version | label | pool instance | tenant: u64 | period | time | reason |
 * Numbers are vints, and times are in milliseconds.
 * </pre>
 *
 * @param label the name or address by which the operator calls the BNG
 * @param instance one of the pools for which the table was meant
 * @param tenant identifies the limits of the credential that reported the failure; 0 if it has none
 */
public record TableFailureRow(
        String label, int instance, long tenant, long periodMillis, long atMillis, String reason) {
    /** The limit on a reason, in Unicode code points. */
    public static final int REASON_LENGTH_MAX = 500;

    private static final int VERSION = 1;
    private static final String ELLIPSIS = "...";
    private static final Pattern SPACE_OR_CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}]+");

    /** Returns the text as one line within the limit. It may come from a router, so it loses all that could control a terminal. */
    public static String reasonOf(String text) {
        String line = SPACE_OR_CONTROL.matcher(text).replaceAll(" ").strip();
        return line.codePointCount(0, line.length()) <= REASON_LENGTH_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(0, REASON_LENGTH_MAX - ELLIPSIS.length())) + ELLIPSIS;
    }

    /** True until three further tables would have been due. After that time, the timer has evidently stopped trying. */
    public boolean isRecent(long nowMillis) {
        return nowMillis - atMillis <= OptInRow.MISSED_TABLES_MAX * periodMillis;
    }

    public byte[] key() {
        return RowKeys.tableFailure(instance, tenant, label);
    }

    public byte[] encode() {
        ByteWriter out =
                new ByteWriter().u8(VERSION).string(label).vint31(instance).u64(tenant);
        return out.vint(periodMillis).vint(atMillis).string(reason).toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid. */
    public static TableFailureRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("row of a table's failure has an unknown version");
        }
        TableFailureRow row =
                new TableFailureRow(in.string(), in.vint31(), in.u64(), in.vint(), in.vint(), in.string());
        in.end();
        return row;
    }
}
