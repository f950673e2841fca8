package io.nexus.statemachine.model;

/**
 * A lease that an accounting report was applied to.
 *
 * @param login of the reporting session; 0 if unknown
 * @param isFirstReport the lease had no earlier report of this session
 * @param isInUse a session still uses the lease after the report
 * @param hasLoginAtBng the line's latest login came from the reporting BNG; always false below feature level 3
 */
public record LeaseMatch(
        String subscriber,
        LeaseUsage.Binding binding,
        long login,
        boolean isFirstReport,
        boolean isInUse,
        boolean hasLoginAtBng) {

    public LeaseMatch {}
}
