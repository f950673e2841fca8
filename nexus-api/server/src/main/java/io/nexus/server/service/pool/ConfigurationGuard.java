package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.check.ConfigurationChange;
import io.nexus.server.service.check.ConfigurationProblem;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.function.UnaryOperator;

/** Refuses a write to the catalogue that would expose a default gateway, or stop logins without force. Stateless; never blocks. */
final class ConfigurationGuard {

    private ConfigurationGuard() {}

    /** Throws UNSAFE_CHANGE, or returns a warning for each problem that the written object will have. */
    static List<String> check(CallContext context, UnaryOperator<ConfigurationChange> write) {
        ConfigurationChange change = write.apply(new ConfigurationChange(context.configuration()));
        List<ConfigurationProblem> harms = change.harms().stream()
                .filter(harm -> !(context.isForced() && harm.kind() == ConfigurationProblem.Kind.LOGINS_STOPPED))
                .toList();
        if (!harms.isEmpty()) {
            throw Problem.of(Reason.UNSAFE_CHANGE, "%s", refusal(harms.get(0), context))
                    .exception();
        }
        return change.problems().stream()
                .filter(context.scope()::allowsProblem)
                .map(ConfigurationProblem::text)
                .toList();
    }

    private static String refusal(ConfigurationProblem harm, CallContext context) {
        boolean stopsLogins = harm.kind() == ConfigurationProblem.Kind.LOGINS_STOPPED;
        String effect = context.scope().allowsProblem(harm)
                ? harm.summary() + ". " + harm.advice()
                : stopsLogins
                        ? "Logins that use these pools get no address."
                        : "A pool can give a subscriber the default gateway of another pool.";
        return "Nothing was changed, because this would be the result: " + effect
                + (stopsLogins ? " If you intend to stop these logins, repeat the request with force (--force)." : "");
    }
}
