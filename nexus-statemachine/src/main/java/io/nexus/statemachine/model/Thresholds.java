package io.nexus.statemachine.model;

import java.util.List;

/**
 * At which shares of a pool that are in use somebody is to be told. With hysteresis, as a Schmitt trigger has it (O. H.
 * Schmitt, A thermionic trigger, 1938): told upwards at the threshold, downwards only that much below it.
 *
 * @param percents ascending, from 1 to 100; empty: nobody is told
 * @param hysteresis percentage points
 */
public record Thresholds(List<Integer> percents, int hysteresis) {
    public static final int HYSTERESIS_DEFAULT = 5;
    public static final Thresholds NONE = new Thresholds(List.of(), HYSTERESIS_DEFAULT);

    private static final int ALL = 100;

    public Thresholds {
        percents = List.copyOf(percents);
        int last = 0;
        for (int percent : percents) {
            if (percent <= last || percent > ALL) {
                throw new IllegalArgumentException("Thresholds must be ascending percentages from 1 to 100");
            }
            last = percent;
        }
        if (hysteresis < 0 || hysteresis >= ALL) {
            throw new IllegalArgumentException("The hysteresis must be between 0 and 99, not " + hysteresis);
        }
    }

    /**
     * The highest threshold that counts as crossed now; 0: none. Pure, so that every member comes to the same.
     *
     * @param crossed the highest that counted as crossed before
     * @param size what can be handed out
     */
    public int crossed(int crossed, long allocated, long size) {
        int highest = 0;
        for (int percent : percents) {
            int falls = percent <= crossed ? Math.max(percent - hysteresis, 0) : percent;
            if (size > 0 && allocated > 0 && allocated * ALL >= size * falls) {
                highest = percent;
            }
        }
        return highest;
    }
}
