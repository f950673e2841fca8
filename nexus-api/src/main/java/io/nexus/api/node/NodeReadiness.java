package io.nexus.api.node;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.Readiness;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides whether the node is ready. A ready node has joined a cluster, is not shutting down, and has no stopped Raft
 * group. Each segment must have caught up with its leader once since the start, and the records with another node.
 *
 * <p>Catching up once is enough, so a node that is partitioned later stays ready and keeps serving lookups.
 * Single-replica segments are ignored, because their node may be down for a long time and other nodes must not wait for
 * it.
 */
final class NodeReadiness implements Readiness {
    private final StartupGate ports;
    private final ClusterView cluster;
    private final RaftGroupView groups;
    private final BooleanSupplier records;
    private final Supplier<List<String>> entrance;
    private final Supplier<List<String>> membership;
    private final Supplier<List<String>> warnings;
    private final BitSet levelOnce = new BitSet();
    private volatile boolean stopping;

    /**
     * Creates the check.
     *
     * @param records returns false until the records of the other nodes have arrived
     * @param entrance supplies the reasons why the node has not joined a cluster yet
     * @param membership supplies the problems of a node that has joined
     */
    NodeReadiness(
            StartupGate ports,
            BooleanSupplier records,
            Supplier<List<String>> entrance,
            Supplier<List<String>> membership,
            Supplier<List<String>> warnings) {
        this.ports = ports;
        this.cluster = ports.cluster();
        this.groups = ports.groups();
        this.records = records;
        this.entrance = entrance;
        this.membership = membership;
        this.warnings = warnings;
    }

    void stopping() {
        stopping = true;
    }

    @Override
    public boolean serves() {
        return ports.isOpen();
    }

    @Override
    public boolean ready() {
        return reasons().isEmpty();
    }

    @Override
    public List<String> warnings() {
        return warnings.get();
    }

    @Override
    public List<String> reasons() {
        if (stopping) {
            return List.of("this node is stopping");
        }
        if (!ports.isOpen()) {
            List<String> waiting = entrance.get();
            return waiting.isEmpty() ? List.of("this node is starting its Raft groups") : waiting;
        }
        List<String> reasons = new ArrayList<>(membership.get());
        List<Integer> missing = notLevelYet();
        if (!missing.isEmpty()) {
            reasons.add("segments " + missing + " have not caught up with their leaders yet (0 is the meta group)");
        }
        if (!records.getAsBoolean()) {
            reasons.add("records (subscribers, sessions, devices) of other nodes have not arrived yet");
        }
        for (int segment = 0; segment < cluster.plan().groupCount(); segment++) {
            if (groups.group(segment).condition() == RaftGroupView.Condition.STOPPED) {
                reasons.add("segment " + segment + " has stopped on this node; see the node's log for the cause");
            }
        }
        return reasons;
    }

    private synchronized List<Integer> notLevelYet() {
        ClusterPlan plan = cluster.plan();
        plan.groups()
                .filter(segment -> !levelOnce.get(segment) && cluster.stalenessMillis(segment) >= 0)
                .forEach(levelOnce::set);
        return plan.groups()
                .filter(segment -> !levelOnce.get(segment) && !plan.isLone(segment))
                .boxed()
                .toList();
    }
}
