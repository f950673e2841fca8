package io.nexus.statemachine.model;

import java.time.Duration;

/**
 * How long a lease may outlast its deadline because its holder could not be heard.
 *
 * @param silenceMillis how long after its deadline a RADIUS session is kept while its BNG is silent
 * @param graceMillis how long after an outage a lease is kept that ran out during the outage
 * @param featureLevel selects the rules of expiry: 2 to 6
 * @param isSuspended silence ends no session, because a node that is out of touch may be acknowledging its reports
 * @param isSilenceConfigured the operator has set {@code silent_bng_max}, and so wants a silent BNG to lose its leases. Only feature
 *     level 6 stores this.
 */
public record ExpiryLimits(
        long silenceMillis, long graceMillis, int featureLevel, boolean isSuspended, boolean isSilenceConfigured) {
    public static final long MILLIS_MAX = Duration.ofDays(365).toMillis();
    public static final ExpiryLimits DEFAULT = new ExpiryLimits(
            Duration.ofDays(7).toMillis(), Duration.ofMinutes(5).toMillis());

    /**
     * The last level that changed the rules of a segment. Each level up to it has its own type byte for {@code SetLimits}, and
     * its own version of the expiry guard row.
     */
    private static final int NEWEST_LEVEL = FeatureLevel.LEVEL_6;

    public ExpiryLimits(long silenceMillis, long graceMillis) {
        this(silenceMillis, graceMillis, FeatureLevel.LEVEL_2, false);
    }

    public ExpiryLimits(long silenceMillis, long graceMillis, int featureLevel, boolean isSuspended) {
        this(silenceMillis, graceMillis, featureLevel, isSuspended, false);
    }

    public ExpiryLimits {
        if (featureLevel > NEWEST_LEVEL || featureLevel < (isSuspended ? FeatureLevel.LEVEL_3 : FeatureLevel.LEVEL_2)) {
            throw new IllegalArgumentException("The feature level does not fit the limits: " + featureLevel);
        }
        if (silenceMillis < 0 || silenceMillis > MILLIS_MAX || graceMillis < 0 || graceMillis > MILLIS_MAX) {
            throw new IllegalArgumentException("An expiry limit must be between 0 and 365 days");
        }
    }

    /**
     * Returns these limits for a cluster or segment at this feature level. Level 2 suspends nothing. A level that has changed
     * no rule of a segment gets the limits of the last one that has.
     */
    public ExpiryLimits at(int level, boolean suspends) {
        return level < FeatureLevel.LEVEL_3
                ? this
                : new ExpiryLimits(
                        silenceMillis,
                        graceMillis,
                        Math.min(level, NEWEST_LEVEL),
                        suspends,
                        isSilenceConfigured && level >= FeatureLevel.LEVEL_6);
    }

    /** True if a BNG keeps its leases for as long as it is silent, because its silence says nothing about its sessions. */
    public boolean keepsSilentBngs() {
        return featureLevel >= FeatureLevel.LEVEL_6 && !isSilenceConfigured;
    }
}
