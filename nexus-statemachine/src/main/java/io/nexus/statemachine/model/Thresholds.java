package io.nexus.statemachine.model;

import java.util.List;

/**
 * The utilization levels at which a pool sends notifications. A threshold is crossed when utilization reaches it, and
 * clears only when utilization falls more than {@code hysteresis} below it, as in a Schmitt trigger.
 *
 * @param percents ascending percentages from 1 to 100; empty for no notifications
 * @param hysteresis in percentage points
 */
public record Thresholds(List<Integer> percents, int hysteresis) {
    public static final int HYSTERESIS_DEFAULT = 5;
    public static final Thresholds NONE = new Thresholds(List.of(), HYSTERESIS_DEFAULT);

    private static final int PERCENT_MAX = 100;

    public Thresholds {
        percents = List.copyOf(percents);
        int last = 0;
        for (int percent : percents) {
            if (percent <= last || percent > PERCENT_MAX) {
                throw new IllegalArgumentException("Thresholds must be ascending percentages from 1 to 100");
            }
            last = percent;
        }
        if (hysteresis < 0 || hysteresis >= PERCENT_MAX) {
            throw new IllegalArgumentException("The hysteresis must be between 0 and 99, not " + hysteresis);
        }
    }

    /**
     * Returns the highest threshold that now counts as crossed, or 0 if none does. The function is pure, so all
     * replicas agree.
     *
     * @param crossed the previous result
     * @param allocated the number of allocated units
     * @param size the number of allocatable units
     */
    public int crossed(int crossed, long allocated, long size) {
        int highest = 0;
        for (int percent : percents) {
            int effectivePercent = percent <= crossed ? Math.max(percent - hysteresis, 0) : percent;
            if (size > 0 && allocated > 0 && allocated * PERCENT_MAX >= size * effectivePercent) {
                highest = percent;
            }
        }
        return highest;
    }
}
