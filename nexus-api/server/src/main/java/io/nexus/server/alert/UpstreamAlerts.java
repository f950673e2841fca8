package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.peer.v1.ProbeResult;
import io.nexus.cluster.peer.v1.UpstreamPortHealth;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.radius.report.UpstreamSurvey.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/** Raises one alert for each node that an AAA server does not answer. It is critical if an entry has no other server. */
final class UpstreamAlerts {
    private UpstreamAlerts() {}

    /** @param names returns the name of a node id */
    static List<Alert> of(List<View> views, UnaryOperator<String> names) {
        List<Alert> alerts = new ArrayList<>();
        for (View view : views) {
            List<String> silent = view.health().getPortsList().stream()
                    .filter(UpstreamPortHealth::getSilent)
                    .map(UpstreamPortHealth::getName)
                    .toList();
            List<String> unserved = view.health().getUnservedEntriesList();
            if (silent.isEmpty() && unserved.isEmpty()) {
                continue;
            }
            String node = names.apply(view.nodeId());
            String summary = unserved.isEmpty()
                    ? "An AAA server does not answer node " + node
                    : "No AAA server answers node " + node + " for " + String.join(", ", unserved);
            alerts.add(AlertKind.RADIUS_UPSTREAM_SILENT
                    .alert(unserved.isEmpty() ? Severity.WARNING : Severity.CRITICAL, node, summary)
                    .setAdvice(advice(silent, views))
                    .addCommands(Remedy.nexus("doctor").text())
                    .build());
        }
        alerts.sort(Comparator.comparing(Alert::getSubject));
        return alerts;
    }

    private static String advice(List<String> silent, List<View> views) {
        if (silent.isEmpty()) {
            return "No name in the entry's upstreams resolves on that node. Check its name service.";
        }
        boolean answersAnother = views.stream()
                .flatMap(view -> view.health().getPortsList().stream())
                .anyMatch(port -> silent.contains(port.getName())
                        && !port.getSilent()
                        && port.getProbe() == ProbeResult.PROBE_ANSWERED);
        return "The node gets no response from " + String.join(", ", silent)
                + (answersAnother ? ", although another node does. Check" : ". Check that the server runs,")
                + " that the server has this node as a client with the right secret, and that no firewall blocks it.";
    }
}
