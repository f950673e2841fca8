package io.nexus.statemachine.model;

/**
 * The feature level of a cluster says which commands, rows and files its nodes may write. A node writes nothing above
 * the cluster's level, so older nodes can take part until an operator raises it. A node reads every level up to
 * {@link #HIGHEST}.
 *
 * <p>The level is stored as the format version of the {@link ClusterPlan}. The plan is in the meta group's log and in
 * {@code node.json}, and every release refuses a plan whose format version it does not know.
 * {@code docs/releases.md} lists the features of each level.
 */
public final class FeatureLevel {
    /** The level of the first release. */
    public static final int BASE = 0;

    /** The level of the second release. It gains no further commands, fields or row formats. */
    public static final int LEVEL_1 = 1;

    /** The level of the third release. It gains no further commands, fields or row formats. */
    public static final int LEVEL_2 = 2;

    /** The level of the fourth release. It gains no further commands, fields or row formats. */
    public static final int LEVEL_3 = 3;

    /** The level of the fifth release. It gains no further commands, fields or row formats. */
    public static final int LEVEL_4 = 4;

    /** The level of the sixth release. It gains no further commands, fields or row formats. */
    public static final int LEVEL_5 = 5;

    /** The level of everything that no release has yet. */
    public static final int LEVEL_6 = 6;

    /** The highest level that this build supports. A new cluster starts at it. */
    public static final int HIGHEST = LEVEL_6;

    /**
     * The level of the previous release, from which a rolling upgrade starts. Below it, a node replays its log and answers lookups,
     * but refuses writes until the upgrade is finalized. The services therefore need only the rules of this level and of later ones.
     */
    public static final int LOWEST_SERVED = LEVEL_5;

    private static final int BASE_FORMAT_VERSION = 2;

    private FeatureLevel() {}

    /** The plan's format version at a feature level. */
    public static int formatVersion(int level) {
        return BASE_FORMAT_VERSION + level;
    }

    /** The feature level of a plan's format version; negative for a format older than the first release. */
    public static int ofFormatVersion(int formatVersion) {
        return formatVersion - BASE_FORMAT_VERSION;
    }

    public static boolean isSupported(int level) {
        return level >= BASE && level <= HIGHEST;
    }
}
