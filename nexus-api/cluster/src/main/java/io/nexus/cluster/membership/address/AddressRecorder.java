package io.nexus.cluster.membership.address;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command.ChangeNodeAddresses;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressChangeValidator;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Asks the meta group to record this node's configured name and addresses whenever the topology lists different ones.
 *
 * <p>{@link #poll} runs on the disk thread and never blocks; the other methods may be called from any thread.
 */
public final class AddressRecorder {
    private static final long SUBMIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeEntry self;
    private final TopologyTracker topology;
    private final CommandRouter router;
    private final BooleanSupplier acceptedByPeers;
    private final LongSupplier nanos;
    /** A node that started at level 0 is serving already, and stays ready when the level is raised. */
    private final boolean delaysReadiness;

    private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
    private long notBeforeNanos;
    private volatile String lastFailure = "";

    /**
     * @param self this node with its configured addresses
     * @param acceptedByPeers false while the peers dial another address, where a copy of this node may run
     */
    public AddressRecorder(
            NodeEntry self,
            TopologyTracker topology,
            CommandRouter router,
            BooleanSupplier acceptedByPeers,
            LongSupplier nanos) {
        this.self = self;
        this.topology = topology;
        this.router = router;
        this.acceptedByPeers = acceptedByPeers;
        this.nanos = nanos;
        this.delaysReadiness = canRecord(topology.current());
        this.notBeforeNanos = nanos.getAsLong();
    }

    public void poll() {
        ClusterPlan plan = topology.current();
        long now = nanos.getAsLong();
        if (outdatedEntry(plan).isEmpty()
                || !canRecord(plan)
                || !inFlight.isDone()
                || now - notBeforeNanos < 0
                || !acceptedByPeers.getAsBoolean()) {
            return;
        }
        notBeforeNanos = now + RETRY_NANOS;
        Optional<String> conflict = AddressChangeValidator.conflict(plan, self);
        if (conflict.isPresent()) {
            lastFailure = conflict.get(); // proposing would add a rejected entry to the log every second
            return;
        }
        ChangeNodeAddresses command = new ChangeNodeAddresses(plan.version(), self);
        inFlight = router.submit(
                        META_SEGMENT,
                        ReplicaAssignments.commandId(command.toString()),
                        command,
                        System.nanoTime() + SUBMIT_TIMEOUT_NANOS)
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        lastFailure = RpcFailureText.text(failure);
                    } else {
                        lastFailure = result.outcome() instanceof Outcome.Rejected rejected ? rejected.detail() : "";
                    }
                });
    }

    /** The reason why this node is not ready, if there is one. */
    public Optional<String> problem() {
        return delaysReadiness ? describe() : Optional.empty();
    }

    public Optional<String> warning() {
        return delaysReadiness ? Optional.empty() : describe();
    }

    private Optional<String> describe() {
        ClusterPlan plan = topology.current();
        String failure = lastFailure;
        String next = canRecord(plan)
                ? "The meta group has not recorded the change yet" + (failure.isEmpty() ? "" : ": " + failure)
                : "Recording the change needs feature level 1: upgrade every node, then run `nexus upgrade finalize`";
        return outdatedEntry(plan)
                .map(recorded -> "the cluster lists this node with " + differences(recorded) + ". " + next);
    }

    private String differences(NodeEntry recorded) {
        List<String> differences = new ArrayList<>();
        addDifference(differences, "name", recorded.name(), self.name());
        addDifference(differences, "peer address", recorded.peerAddr(), self.peerAddr());
        addDifference(differences, "Raft address", recorded.raftAddr(), self.raftAddr());
        addDifference(differences, "gRPC address", recorded.grpcAddr(), self.grpcAddr());
        addDifference(differences, "HTTP address", recorded.httpAddr(), self.httpAddr());
        return String.join(", ", differences);
    }

    private static void addDifference(List<String> differences, String label, String recorded, String configured) {
        if (!recorded.equals(configured)) {
            differences.add(label + " " + recorded + " instead of " + configured);
        }
    }

    private Optional<NodeEntry> outdatedEntry(ClusterPlan plan) {
        return plan.node(self.nodeId()).filter(recorded -> !recorded.equals(self));
    }

    private static boolean canRecord(ClusterPlan plan) {
        return plan.featureLevel() >= FeatureLevel.LEVEL_1;
    }
}
