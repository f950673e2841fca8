package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds the Raft groups without a quorum, as this node sees them. An election alone raises no alert.
 *
 * @param warnings this node's warnings, which also know of running voters without a usable replica
 */
public record QuorumAlerts(ClusterView cluster, Supplier<List<Warning>> warnings) {
    private static final long LEADER_SILENCE_MILLIS = 5_000;
    private static final int NAMED_POOLS_MAX = 5;

    /** A limited caller learns only of the segments of its own pools. */
    List<Alert> alerts(PoolDirectory pools, boolean isUnlimited) {
        ClusterPlan topology = cluster.plan();
        List<Alert> alerts = new ArrayList<>();
        for (int segment : topology.groups().filter(this::isLeaderSilent).toArray()) {
            List<String> missing = topology.voters(segment).stream()
                    .filter(voter -> cluster.liveness(voter).state() != ClusterView.State.UP)
                    .map(voter -> NodeEntry.nameOf(voter, topology.nodes()))
                    .sorted()
                    .toList();
            List<String> ids = pools.all().stream()
                    .filter(pool -> pool.segment() == segment)
                    .map(pool -> pool.spec().id())
                    .toList();
            boolean matters =
                    isUnlimited ? !topology.isSingleReplica(segment) || !pools.isUnused(segment) : !ids.isEmpty();
            boolean lacksQuorum = 2 * missing.size() >= topology.voters(segment).size()
                    || warnings.get().stream().anyMatch(warning -> warning.kind() == Warning.Kind.NO_MAJORITY);
            if (matters && lacksQuorum) {
                alerts.add(alert(segment, ids, missing));
            }
        }
        return alerts;
    }

    private boolean isLeaderSilent(int segment) {
        long staleness = cluster.stalenessMillis(segment);
        return staleness < 0 || staleness > LEADER_SILENCE_MILLIS;
    }

    static Alert alert(int segment, List<String> pools, List<String> missing) {
        boolean isMeta = segment == ClusterPlan.META_SEGMENT;
        String cause = missing.isEmpty()
                ? "Too few voters have a usable replica."
                : "This node does not reach " + String.join(", ", missing) + ".";
        return AlertKind.SEGMENT_NO_QUORUM
                .alert(
                        Severity.CRITICAL,
                        Integer.toString(segment),
                        (isMeta ? "The meta group" : "Segment " + segment) + " has no quorum")
                .setAdvice((isMeta ? "Pool and membership changes fail. " : affected(pools)) + cause
                        + " Bring the voters back. Only if they are lost, follow docs/operations/disaster-recovery.md.")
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
