package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the nodes that are down, the broken links, the stalled disks of all nodes, an upgrade that stops all writes, and this node's wrong clock and expiring certificates.
 * Heartbeats report a peer's stalled disk.
 *
 * @param warnings this node's warnings
 * @param isDiskStalled tells whether this node's disk is stalled
 */
public record NodeAlerts(ClusterView cluster, Supplier<List<Warning>> warnings, BooleanSupplier isDiskStalled) {

    List<Alert> alerts() {
        List<Alert> alerts = new ArrayList<>();
        if (isDiskStalled.getAsBoolean()) {
            alerts.add(stalledDisk(name(cluster.selfId())));
        }
        Set<String> stalled = new HashSet<>();
        for (Warning warning : warnings.get()) {
            if (warning.kind() == Warning.Kind.DISK_STALLED) {
                stalled.add(warning.nodeId());
                alerts.add(stalledDisk(name(warning.nodeId())));
            } else if (warning.kind() == Warning.Kind.CLOCK_UNCONFIRMED) {
                alerts.add(view(warning, "The clock of node %s is far ahead of the log"));
            } else if (warning.kind() == Warning.Kind.LOG_AHEAD) {
                alerts.add(view(warning, "The clock of node %s is behind the log"));
            } else if (warning.kind() == Warning.Kind.CERTIFICATE_EXPIRY) {
                alerts.add(view(warning, "A certificate in use at node %s needs renewal"));
            } else if (warning.kind() == Warning.Kind.UPGRADE_NOT_FINALIZED && warning.isCritical()) {
                alerts.add(view(warning, "upgrade", "No subscriber can log in until the upgrade is finalized"));
            }
        }
        members(ClusterView.State.DOWN)
                .filter(id -> !stalled.contains(id) && !cluster.hasBrokenLinkTo(id))
                .forEach(id -> alerts.add(down(name(id))));
        cluster.brokenLinks()
                .forEach(link -> alerts.add(brokenLink(link, cluster.plan().nodes())));
        return alerts;
    }

    /** Returns the names of the nodes that answer heartbeats. */
    Set<String> running() {
        return members(ClusterView.State.UP).map(this::name).collect(Collectors.toSet());
    }

    private Stream<String> members(ClusterView.State state) {
        return cluster.plan().nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(id -> cluster.liveness(id).state() == state
                        && cluster.changes().membershipState(id) != MembershipState.REMOVED);
    }

    Alert down(String node) {
        return AlertKind.NODE_DOWN
                .alert(Severity.WARNING, node, "Node " + node + " is down or cut off from " + name(cluster.selfId()))
                .setAdvice(
                        "Start it or repair its network, and restart no other node until it is ready. If it is lost for good,"
                                + " see \"Replace a failed node\" in docs/operations/membership.md.")
                .addCommands(Remedy.nexus("doctor").text())
                .build();
    }

    static Alert brokenLink(BrokenLink link, List<NodeEntry> nodes) {
        String ends = link.describeEnds(nodes);
        return AlertKind.LINK_BROKEN
                .alert(Severity.WARNING, ends, "The link between nodes " + ends + " is broken")
                .setAdvice("Both nodes are running, but " + link.describeFailures(nodes) + ". " + BrokenLink.REMEDY)
                .addCommands(Remedy.nexus("doctor").text())
                .build();
    }

    private static Alert stalledDisk(String node) {
        return AlertKind.DISK_STALLED
                .alert(Severity.CRITICAL, node, "The disk of node " + node + " is stalled")
                .setAdvice("Read the node's kernel log, and restore the disk. The node rejoins by itself, and a restart"
                        + " does not help.")
                .addCommands(Remedy.nexus("doctor").text())
                .build();
    }

    private Alert view(Warning warning, String headlineFormat) {
        String node = name(warning.nodeId());
        return view(warning, node, headlineFormat.replace("%s", node));
    }

    /** Shows a warning as the alert of the kind that has the same name. */
    private static Alert view(Warning warning, String subject, String headline) {
        return AlertKind.valueOf(warning.kind().name())
                .alert(warning.isCritical() ? Severity.CRITICAL : Severity.WARNING, subject, headline)
                .setAdvice(warning.message())
                .addAllCommands(
                        warning.commands().isEmpty()
                                ? List.of(Remedy.nexus("doctor").text())
                                : warning.commands())
                .build();
    }

    String name(String nodeId) {
        return cluster.plan().nodes().stream()
                .filter(node -> node.nodeId().equals(nodeId) && !node.name().isEmpty())
                .map(NodeEntry::name)
                .findFirst()
                .orElse(nodeId);
    }
}
