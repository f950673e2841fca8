package io.nexus.server.service.check;

import io.nexus.cluster.common.Remedy;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One way in which a configuration does not do what it says.
 *
 * @param route the logins that are affected; null for a problem of pools alone
 * @param poolIds the pools and pool groups that the texts name; without a route, the first one has to change
 * @param summary a sentence without its full stop
 * @param commands the commands that remove the problem once it exists
 */
public record ConfigurationProblem(
        Kind kind,
        @Nullable LoginRoute route,
        List<String> poolIds,
        String summary,
        String advice,
        List<Remedy> commands) {

    /** The names are those of the alerts. */
    public enum Kind {
        LOGINS_STOPPED,
        POOL_GATEWAY_EXPOSED,
        ISP_POOL_UNUSED,
        POOL_LEASE_SHORT;

        /** Subscribers suffer from such a problem, so a write that would cause one is refused. */
        public boolean isCritical() {
            return this == LOGINS_STOPPED || this == POOL_GATEWAY_EXPOSED;
        }
    }

    /** Returns the name of the route, or else the id of the pool that has to change. */
    public String subject() {
        return route == null ? poolIds.get(0) : route.name();
    }

    /** Returns whether a caller with these limits may learn of everything that the texts name. */
    public boolean isWithin(Predicate<String> allowsPool, Predicate<String> allowsIsp) {
        return poolIds.stream().allMatch(allowsPool)
                && (route == null || (route.isIsp() && allowsIsp.test(route.name())));
    }

    /** Returns the summary, the advice and the commands as one paragraph. */
    public String text() {
        return summary + ". " + advice
                + (commands.isEmpty()
                        ? ""
                        : commands.stream().map(Remedy::text).collect(Collectors.joining("`, then `", " Run `", "`.")));
    }
}
