package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.check.ConfigurationProblem;
import io.nexus.server.service.check.PoolChecks;
import io.nexus.server.service.check.PoolConfiguration;
import io.nexus.server.service.check.RouteChecks;
import java.util.List;
import java.util.stream.Stream;

/** Shows the problems of the configuration, whether a forced change, an earlier release or concurrent changes have left them. */
final class ConfigurationAlerts {

    private ConfigurationAlerts() {}

    static List<Alert> of(CallContext context) {
        if (context.directory().isClusterEmpty() || context.directory().isRestoringCatalogue()) {
            return List.of(); // the pools that the clients file names are yet to come
        }
        PoolConfiguration configuration = context.configuration();
        return Stream.concat(
                        configuration.routes().flatMap(route -> new RouteChecks(route, configuration).problems()),
                        configuration.pools().flatMap(pool -> PoolChecks.problems(pool, configuration)))
                .filter(context.scope()::allowsProblem)
                .map(ConfigurationAlerts::alert)
                .toList();
    }

    private static Alert alert(ConfigurationProblem problem) {
        return AlertKind.valueOf(problem.kind().name())
                .alert(
                        problem.kind().isCritical() ? Severity.CRITICAL : Severity.WARNING,
                        problem.subject(),
                        problem.summary())
                .setAdvice(problem.advice())
                .addAllCommands(problem.commands().stream().map(Remedy::text).toList())
                .build();
    }
}
