package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Shows each segment that this node's warnings name as unavailable. A segment whose leader this node still hears raises no
 * alert, because other nodes evidently form a quorum.
 */
public record QuorumAlerts(ClusterView cluster, Supplier<List<Warning>> warnings) {
    private static final long LEADER_SILENCE_MILLIS = 5_000;
    private static final int NAMED_POOLS_MAX = 5;

    /** A limited caller learns only of the segments of its own pools. */
    List<Alert> alerts(PoolDirectory pools, boolean isUnlimited) {
        List<Alert> alerts = new ArrayList<>();
        for (Warning warning : warnings.get()) {
            for (int segment : warning.unavailableSegments()) {
                List<String> ids = pools.all().stream()
                        .filter(pool -> pool.segment() == segment)
                        .map(pool -> pool.spec().id())
                        .toList();
                if (isLeaderSilent(segment) && (isUnlimited || !ids.isEmpty())) {
                    alerts.add(alert(segment, ids, warning));
                }
            }
        }
        return alerts;
    }

    private boolean isLeaderSilent(int segment) {
        long staleness = cluster.stalenessMillis(segment);
        return staleness < 0 || staleness > LEADER_SILENCE_MILLIS;
    }

    static Alert alert(int segment, List<String> pools, Warning warning) {
        boolean isMeta = segment == ClusterPlan.META_SEGMENT;
        return AlertKind.SEGMENT_NO_QUORUM
                .alert(
                        Severity.CRITICAL,
                        Integer.toString(segment),
                        (isMeta ? "The meta group" : "Segment " + segment) + " has no quorum")
                .setAdvice((isMeta ? "Pool and membership changes fail. " : affected(pools)) + "Cause: "
                        + warning.message())
                .addCommands(Remedy.nexus("doctor").text())
                .build();
    }

    private static String affected(List<String> pools) {
        int named = Math.min(pools.size(), NAMED_POOLS_MAX);
        return pools.isEmpty()
                ? ""
                : "These pools cannot allocate: " + String.join(", ", pools.subList(0, named))
                        + (pools.size() > named ? " and " + (pools.size() - named) + " more. " : ". ");
    }
}
