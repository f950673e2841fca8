package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Value of a segment's CLOCK row, which exists once the log's time has differed from the wall time. Needs feature level 3.
 *
 * <pre>
 * | version | offset: svint | count | (from | length)... |          vints, in ms
 * </pre>
 *
 * @param offsetMillis the wall time minus the log's time, as a leader last reported it; 0 while the two agree
 * @param steps the latest steps, oldest first
 */
public record ClockRow(long offsetMillis, List<Step> steps) {
    public static final ClockRow NONE = new ClockRow(0, List.of());

    /** A cluster may really have been off for this long. A larger offset suggests a wrong clock. */
    public static final long PLAUSIBLE_MILLIS_MAX = Duration.ofDays(7).toMillis();

    private static final int VERSION = 1;
    private static final int STEPS_MAX = 32;

    /** An advance of the log's time during which no real time may have passed. */
    public record Step(long fromMillis, long millis) {}

    public ClockRow {
        steps = List.copyOf(steps.subList(Math.max(0, steps.size() - STEPS_MAX), steps.size()));
    }

    /** Returns how far the log is ahead of the wall time, but at most seven days, so an unset clock cannot keep history for ever. */
    public long leadMillis() {
        return Math.min(PLAUSIBLE_MILLIS_MAX, Math.max(0, -offsetMillis));
    }

    public ClockRow withStep(long fromMillis, long millis) {
        List<Step> more = new ArrayList<>(steps);
        more.add(new Step(fromMillis, millis));
        return new ClockRow(offsetMillis, more);
    }

    /**
     * Adds the shortest step in the older half of a full row to the step after it. No lease loses time, and only a lease that was
     * last renewed between the two gains any.
     */
    public ClockRow withRoomForStep() {
        if (steps.size() < STEPS_MAX) {
            return this;
        }
        List<Step> fewer = new ArrayList<>(steps);
        int shortest =
                steps.indexOf(Collections.min(steps.subList(0, STEPS_MAX / 2), Comparator.comparingLong(Step::millis)));
        Step removed = fewer.remove(shortest);
        Step next = fewer.get(shortest);
        fewer.set(shortest, new Step(next.fromMillis, removed.millis + next.millis));
        return new ClockRow(offsetMillis, fewer);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).svint(offsetMillis).vint(steps.size());
        steps.forEach(step -> out.vint(step.fromMillis).vint(step.millis));
        return out.toByteArray();
    }

    /** Returns {@link #NONE} for null, and throws {@link io.nexus.statemachine.codec.MalformedBytesException} for an invalid value. */
    public static ClockRow decode(byte @Nullable [] value) {
        if (value == null) {
            return NONE;
        }
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("clock row has unknown version " + version);
        }
        long offsetMillis = in.svint();
        List<Step> steps = new ArrayList<>();
        for (int left = in.vint(STEPS_MAX); left > 0; left--) {
            steps.add(new Step(in.vint(), in.vint()));
        }
        in.end();
        return new ClockRow(offsetMillis, steps);
    }
}
