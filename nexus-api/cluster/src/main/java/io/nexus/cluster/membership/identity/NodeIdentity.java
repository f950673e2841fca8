package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Invariant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's id, bootstrap stage and topology, backed by {@code node.json}. A node id belongs to one cluster for life.
 * A node that lost its disk gets a new id, because it has lost its Raft votes and log.
 *
 * <p>Any thread may read; writes are serialized and return once they are durable. A write that throws
 * {@link java.io.UncheckedIOException} leaves the identity unchanged. Closing unlocks the data directory.
 */
public final class NodeIdentity implements AutoCloseable {
    private final Consumer<StoredIdentity> writer;
    private final Runnable unlock;
    private volatile StoredIdentity current;

    public NodeIdentity(StoredIdentity current, Consumer<StoredIdentity> writer, Runnable unlock) {
        this.current = current;
        this.writer = writer;
        this.unlock = unlock;
    }

    public String nodeId() {
        return current.nodeId();
    }

    public BootstrapStage stage() {
        return current.stage();
    }

    /** Returns the stored topology; null while the node is blank. */
    public @Nullable ClusterPlan plan() {
        return current.plan();
    }

    /** Returns a consistent snapshot of all fields. */
    public StoredIdentity stored() {
        return current;
    }

    /** Returns the stored topology. The node must not be blank. */
    public ClusterPlan requirePlan() {
        ClusterPlan plan = current.plan();
        if (plan == null) {
            throw new IllegalStateException("node " + nodeId() + " belongs to no cluster");
        }
        return plan;
    }

    /** Returns the segments whose Raft group was created on this node and has not been removed. */
    public Set<Integer> groups() {
        return Set.copyOf(current.groups());
    }

    /**
     * Accepts an initial topology, which binds this node to its cluster for life. The topology is not committed yet.
     */
    public synchronized void accept(ClusterPlan plan) {
        Invariant.check(current.stage() == BootstrapStage.BLANK, "node %s cannot accept a second topology", nodeId());
        write(current.with(BootstrapStage.ACCEPTED, plan));
    }

    /** Records that every node of the initial topology has accepted it. */
    public synchronized void markCommitted() {
        Invariant.check(
                current.stage() == BootstrapStage.ACCEPTED, "cannot commit the topology in stage %s", current.stage());
        write(current.with(BootstrapStage.FORMING, requirePlan()));
    }

    /** Returns whether this node is bootstrapping its cluster and has not finished creating its Raft groups. */
    public synchronized boolean isForming() {
        return current.stage() == BootstrapStage.FORMING;
    }

    /** Records that this node has entered a running cluster, as a new node or as a replacement. */
    public synchronized void joinRunningCluster(ClusterPlan plan) {
        Invariant.check(current.stage() == BootstrapStage.BLANK, "node %s cannot join a second cluster", nodeId());
        write(current.with(BootstrapStage.REPLACING, plan));
    }

    /** Records that this node has created its Raft groups. */
    public synchronized void markGroupsCreated() {
        Invariant.check(current.stage().isCommitted(), "cannot complete bootstrap in stage %s", current.stage());
        if (current.stage() != BootstrapStage.FOUNDED) {
            write(current.with(BootstrapStage.FOUNDED, requirePlan()));
        }
    }

    /**
     * Stores a newer topology of the same cluster for the next start, and ignores an older one. Does nothing until the
     * Raft groups exist, because they must be created from the topology with which the node entered the cluster.
     */
    public synchronized void storeTopology(ClusterPlan plan) {
        ClusterPlan known = requirePlan();
        Invariant.check(
                known.clusterId().equals(plan.clusterId()),
                "the topology belongs to another cluster, %s",
                plan.clusterId());
        if (plan.version() > known.version() && current.stage() == BootstrapStage.FOUNDED) {
            write(current.with(current.stage(), plan));
        }
    }

    /** Stores the segments whose Raft groups exist on this node. */
    public synchronized void storeGroups(Collection<Integer> segments) {
        List<Integer> sorted = List.copyOf(new TreeSet<>(segments));
        if (!sorted.equals(current.groups())) {
            write(current.withGroups(sorted));
        }
    }

    @Override
    public void close() {
        unlock.run();
    }

    private void write(StoredIdentity next) {
        writer.accept(next);
        current = next;
    }

    /** Returns the canonical form of a UUID, or throws {@link IllegalArgumentException} if the text is not one. */
    public static String uuidText(String label, String text) {
        String canonical = text.trim().toLowerCase(Locale.ROOT);
        if (canonical.length() != 36 || !UUID.fromString(canonical).toString().equals(canonical)) {
            throw new IllegalArgumentException(label + " \"" + text + "\" is not a UUID");
        }
        return canonical;
    }
}
