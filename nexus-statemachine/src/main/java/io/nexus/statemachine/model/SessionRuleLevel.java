package io.nexus.statemachine.model;

/**
 * The {@link FeatureLevel} that a login or report carries, which selects its rules. A cluster at level 5 proposes the
 * logins and reports of level 4, because its only new rule is selected by {@link LoginAttempt#renewedIds}.
 */
public final class SessionRuleLevel {
    /** The last level that changed the rules for all logins and reports. Each level up to it has type bytes in {@code SessionCommandCodec}. */
    public static final int NEWEST = FeatureLevel.LEVEL_4;

    private SessionRuleLevel() {}

    /** Returns the level of the rules that apply in a cluster at this feature level. */
    public static int of(int clusterLevel) {
        return Math.max(FeatureLevel.LEVEL_1, Math.min(clusterLevel, NEWEST));
    }
}
