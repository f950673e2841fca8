package io.nexus.cluster.membership.bootstrap;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the replica assignments of a node that lost its disk to the new node at the same address. Any node can
 * handle the request; the meta group decides it. A new node without a predecessor goes to {@link AutoJoinAdmission}.
 *
 * <p>The old node must be gone: it must not be answering this node's heartbeats, and a Hello to its address must reach
 * the blank requester. The request is idempotent. The command id is derived from the two node ids, and once the
 * topology contains the new node, the reply is simply that topology.
 *
 * <p>Losing the old node's votes and log does not endanger Raft's safety. The new node has a different id and enters
 * each Raft group as an empty replica through a configuration change, which needs a majority without the old node.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class NodeReplacementHandler {
    private static final Logger log = LoggerFactory.getLogger(NodeReplacementHandler.class);
    private static final long SUBMIT_TIMEOUT_SECONDS = 5;

    private final LocalState self;
    private final TopologyTracker topology;
    private final FailureDetector failureDetector;
    private final BootstrapTransport transport;
    private final CommandRouter router;
    private final NamespaceCheck namespaceCheck;
    private final @Nullable AutoJoinAdmission autoJoin;

    /** @param autoJoin null if a new node needs a join token */
    public NodeReplacementHandler(
            LocalState self,
            TopologyTracker topology,
            FailureDetector failureDetector,
            BootstrapTransport transport,
            NamespaceCheck namespaceCheck,
            CommandRouter router,
            @Nullable AutoJoinAdmission autoJoin) {
        this.self = self;
        this.topology = topology;
        this.failureDetector = failureDetector;
        this.transport = transport;
        this.router = router;
        this.namespaceCheck = namespaceCheck;
        this.autoJoin = autoJoin;
    }

    CompletableFuture<ReplaceReply> replace(ReplaceRequest request) {
        NodeEntry node = TopologyMapper.fromWire(request.getNode());
        ClusterPlan plan = topology.current();
        if (plan.nodes().stream().anyMatch(entry -> entry.nodeId().equals(node.nodeId()))) {
            return CompletableFuture.completedFuture(ReplaceReply.newBuilder()
                    .setAccepted(true)
                    .setClusterId(plan.clusterId())
                    .setPlan(TopologyMapper.toWire(plan))
                    .build());
        }
        Optional<String> otherNamespace =
                namespaceCheck.refusal("the blank node at " + node.peerAddr(), request.getNamespace());
        if (otherNamespace.isPresent()) {
            return refused(otherNamespace.get());
        }
        if (request.getSupportedFeatureLevel() < plan.featureLevel()) {
            return refused("this node supports only feature level " + request.getSupportedFeatureLevel()
                    + ", but the cluster is at level " + plan.featureLevel() + ": upgrade the node first");
        }
        Optional<NodeEntry> predecessor = plan.nodes().stream()
                .filter(entry -> entry.peerAddr().equals(node.peerAddr()))
                .findFirst();
        if (predecessor.isEmpty()) {
            AutoJoinAdmission admission = autoJoin;
            if (admission != null) {
                return afterCallingBack(request, node, reply -> admit(admission, node, reply));
            }
            return refused("cluster " + plan.clusterId() + " has no node at " + node.peerAddr()
                    + ": add a new node with a join token and `nexus join`");
        }
        String oldId = predecessor.get().nodeId();
        if (oldId.equals(self.selfId()) || failureDetector.liveness(oldId).state() == State.UP) {
            return refused("node " + oldId + " still answers at " + node.peerAddr());
        }
        return afterCallingBack(request, node, reply -> submitReplacement(oldId, node));
    }

    /** Continues only if a Hello to the requester's address reaches the requester, and it is blank. */
    private CompletableFuture<ReplaceReply> afterCallingBack(
            ReplaceRequest request, NodeEntry node, Function<HelloReply, CompletableFuture<ReplaceReply>> next) {
        HelloRequest hello = HelloRequest.newBuilder()
                .setClusterId(topology.current().clusterId())
                .addAllPeers(request.getPeersList())
                .build();
        return transport
                .hello(node.peerAddr(), hello)
                .thenCompose(reply -> isBlank(reply, node)
                        ? next.apply(reply)
                        : refused("a node other than the requester answers at " + node.peerAddr()))
                .exceptionally(failure -> refusal(RpcFailureText.text(failure)));
    }

    private static boolean isBlank(HelloReply reply, NodeEntry node) {
        return reply.getNode().getNodeId().equals(node.nodeId()) && reply.getBlank();
    }

    private CompletableFuture<ReplaceReply> admit(AutoJoinAdmission admission, NodeEntry node, HelloReply reply) {
        List<String> differences =
                admission.differences(reply, topology.current().ringSegments().size());
        return differences.isEmpty()
                ? admission.admit(node, deadlineNanos()).thenApply(NodeReplacementHandler::toReply)
                : refused("node " + node.name() + " is configured differently: " + String.join("; ", differences));
    }

    private static long deadlineNanos() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(SUBMIT_TIMEOUT_SECONDS);
    }

    private CompletableFuture<ReplaceReply> submitReplacement(String oldId, NodeEntry node) {
        log.atInfo()
                .addKeyValue("lost", oldId)
                .addKeyValue("node", node.nodeId())
                .log("Replacing a node that lost its disk");
        return router.submit(
                        META_SEGMENT,
                        ReplicaAssignments.commandId("replace " + oldId + " by " + node.nodeId()),
                        new Command.ReplaceNode(oldId, node),
                        deadlineNanos())
                .thenApply(NodeReplacementHandler::toReply);
    }

    /**
     * Refuses even on success: the new topology arrives with the meta group's change sets, and the requester retries
     * until this node has it.
     */
    private static ReplaceReply toReply(CommandResult result) {
        return result.outcome() instanceof Outcome.Rejected rejected
                ? refusal(rejected.detail())
                : refusal("the change is recorded, and the new topology is on its way");
    }

    private static CompletableFuture<ReplaceReply> refused(String reason) {
        return CompletableFuture.completedFuture(refusal(reason));
    }

    private static ReplaceReply refusal(String reason) {
        return ReplaceReply.newBuilder().setRefusal(reason).build();
    }
}
