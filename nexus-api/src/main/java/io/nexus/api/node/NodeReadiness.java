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
 * Ready means: in a cluster, no group of this node stopped, not stopping, every stream was level with its owner once since
 * the start, and so were the records with another node's. That once is remembered: a node that is cut off later stays
 * ready to answer lookups. Lone segments do not count: their one node may be away for long, and nobody else waits for it.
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

    /** @param records false while the others' may not have arrived */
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
            return waiting.isEmpty() ? List.of("this node is starting its groups") : waiting;
        }
        List<String> reasons = new ArrayList<>(membership.get());
        List<Integer> missing = notLevelYet();
        if (!missing.isEmpty()) {
            reasons.add("segments " + missing + " were not level with their owner yet (0 is the meta group)");
        }
        if (!records.getAsBoolean()) {
            reasons.add("records (subscribers, sessions, devices) of other nodes have not arrived yet");
        }
        for (int segment = 0; segment < cluster.plan().groupCount(); segment++) {
            if (groups.group(segment).condition() == RaftGroupView.Condition.STOPPED) {
                reasons.add("segment " + segment + " stopped on this node; its log says why");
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
