package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.concurrent.TimeUnit;

/**
 * The time for which a suspect address goes to no other user name, even if the pool has no other address. Only time in which a running
 * session could have been heard counts, so the leader checks the progress at least every hour. Needs feature level 6.
 *
 * <p>The two points in time are relative to the end of the lease, because a restore may move that end.
 *
 * @param owedMillis how much time has yet to count
 * @param countedMillis the time up to which the checks have counted
 * @param dueMillis the time of the next check
 */
public record Withholding(long owedMillis, long countedMillis, long dueMillis) {
    /** The wait after silence. */
    public static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    public static final long CHECK_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    /** Returns a wait that begins this long after the end of the lease. */
    public static Withholding starting(long elapsedMillis, long owedMillis) {
        return new Withholding(owedMillis, elapsedMillis, elapsedMillis + Math.min(owedMillis, CHECK_MILLIS_MAX));
    }

    /** Returns when the wait ends if all further time counts. */
    public long untilMillis() {
        return dueMillis + Math.max(0, owedMillis - CHECK_MILLIS_MAX);
    }

    void write(ByteWriter out) {
        out.vint(owedMillis).vint(countedMillis).vint(dueMillis);
    }

    static Withholding read(ByteReader in) {
        return new Withholding(in.vint(), in.vint(), in.vint());
    }
}
