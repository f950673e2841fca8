package io.nexus.statemachine.model;

import java.time.Duration;

/**
 * What an accounting packet says about the time of its event. Needs feature level 2.
 *
 * @param ageMillis how long ago the event was at least, by Acct-Delay-Time and the time spent in the RADIUS server
 * @param eventMillis Event-Timestamp, by the BNG's clock; 0 if absent
 * @param isUpdate the packet is an Interim-Update
 * @param featureLevel selects the rules that apply the report: 2 or 3
 * @param path the name of the node or RADIUS server that received the packet; empty at feature level 2
 * @param isCopy an AAA server has copied the packet, so its source is not the BNG's; false at feature level 2
 * @param names empty at feature level 2
 * @param counters need feature level 6, although they select no rule
 */
public record ReportTiming(
        long ageMillis,
        long eventMillis,
        boolean isUpdate,
        int featureLevel,
        String path,
        boolean isCopy,
        SentNames names,
        TrafficCounters counters) {
    public static final int PATH_BYTES_MAX = 128;

    /** An Event-Timestamp that is older than this comes from a clock that is not set, as is usual after a boot. */
    private static final long EVENT_AGE_MILLIS_MAX = Duration.ofDays(30).toMillis();

    /** RADIUS counts whole seconds. */
    private static final long ROUNDING_MILLIS = 1_000;

    /** Creates the timing of a report of feature level 2. */
    public ReportTiming(long ageMillis, long eventMillis, boolean isUpdate) {
        this(ageMillis, eventMillis, isUpdate, FeatureLevel.LEVEL_2);
    }

    public ReportTiming(long ageMillis, long eventMillis, boolean isUpdate, int featureLevel) {
        this(ageMillis, eventMillis, isUpdate, featureLevel, "", false, SentNames.NONE, TrafficCounters.NONE);
    }

    public ReportTiming {
        TextLimit.require("path", path, PATH_BYTES_MAX);
        if (featureLevel < FeatureLevel.LEVEL_2 || featureLevel > SessionRuleLevel.NEWEST) {
            throw new IllegalArgumentException("The feature level does not fit the accounting packet: " + featureLevel);
        }
        if (ageMillis < 0 || ageMillis > Expiry.MILLIS_MAX || eventMillis < 0 || eventMillis > Expiry.MILLIS_MAX) {
            throw new IllegalArgumentException("A time of an accounting packet is out of range");
        }
    }

    /**
     * The latest time at which the event can have happened. If the two attributes disagree, the older one counts, because
     * an old packet ends less.
     *
     * @param clockOffsetMillis the BNG's clock minus the lease clock
     */
    public long latestMillis(long nowMillis, long clockOffsetMillis) {
        long byDelay = nowMillis - ageMillis + ROUNDING_MILLIS;
        long byTimestamp = eventMillis - clockOffsetMillis + 2 * ROUNDING_MILLIS;
        return eventMillis == 0 || nowMillis - byTimestamp > EVENT_AGE_MILLIS_MAX
                ? byDelay
                : Math.min(byDelay, byTimestamp);
    }

    public ReportTiming atLevel(int level) {
        return new ReportTiming(ageMillis, eventMillis, isUpdate, level);
    }

    /** Returns the timing with its path, if its feature level has paths. */
    public ReportTiming via(String name, boolean isCopied) {
        return featureLevel < FeatureLevel.LEVEL_3
                ? this
                : new ReportTiming(ageMillis, eventMillis, isUpdate, featureLevel, name, isCopied, names, counters);
    }

    /** Returns the timing with the packet's own spelling of its names, if its feature level stores that. */
    public ReportTiming withNames(SentNames sent) {
        return featureLevel < FeatureLevel.LEVEL_3
                ? this
                : new ReportTiming(ageMillis, eventMillis, isUpdate, featureLevel, path, isCopy, sent, counters);
    }

    /** Returns the timing with the packet's counters, if its feature level can encode them. */
    public ReportTiming withCounters(TrafficCounters next) {
        return featureLevel < FeatureLevel.LEVEL_3
                ? this
                : new ReportTiming(ageMillis, eventMillis, isUpdate, featureLevel, path, isCopy, names, next);
    }
}
