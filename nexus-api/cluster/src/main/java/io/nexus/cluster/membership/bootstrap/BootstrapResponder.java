package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the bootstrap calls of peers: Hello, which asks for this node's identity and state, and Found, which proposes
 * an initial topology. Thread-safe; a proposal is decided on the disk thread.
 */
public final class BootstrapResponder {
    private static final Logger log = LoggerFactory.getLogger(BootstrapResponder.class);
    private static final long PROBLEM_TTL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_PROBLEMS = 64;

    private final NodeIdentity identity;
    private final BootstrapConfig config;
    private final BootstrapPolicy policy;
    private final EventThread thread;
    private final Map<String, RequestProblem> problems = new ConcurrentHashMap<>();

    BootstrapResponder(NodeIdentity identity, BootstrapConfig config, BootstrapPolicy policy, EventThread thread) {
        this.identity = identity;
        this.config = config;
        this.policy = policy;
        this.thread = thread;
    }

    public HelloReply hello(HelloRequest request) {
        StoredIdentity stored = identity.stored();
        // A probe names no sender, and does not take part in the bootstrap.
        if (!stored.stage().isCommitted() && request.hasFrom()) {
            checkPeerList(request);
        }
        ClusterPlan plan = stored.plan();
        return HelloReply.newBuilder()
                .setNode(TopologyMapper.toWire(config.self().entry(stored.nodeId())))
                .setClusterId(plan == null ? "" : plan.clusterId())
                .addAllPeers(config.peers().all())
                .setBlank(stored.stage() == BootstrapStage.BLANK)
                .setInForce(stored.stage().isCommitted())
                .setSettings(config.toMessage())
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setFeatureLevel(plan == null ? FeatureLevel.BASE : plan.featureLevel())
                .build();
    }

    /** Handles a proposed topology. If this node accepts it, the future completes after the topology is on disk. */
    public CompletableFuture<FoundReply> handleProposal(FoundRequest request) {
        CompletableFuture<FoundReply> reply = new CompletableFuture<>();
        boolean running = thread.run(() -> {
            try {
                reply.complete(accept(request));
            } catch (RuntimeException e) {
                reply.completeExceptionally(e);
            }
        });
        if (!running) {
            reply.complete(refused("this node is stopping"));
        }
        return reply;
    }

    private FoundReply accept(FoundRequest request) {
        ClusterPlan proposed;
        try {
            proposed = TopologyMapper.fromWire(request.getPlan());
        } catch (IllegalArgumentException e) {
            return refused("the topology is malformed: " + e.getMessage());
        }
        if (proposed.nodes().isEmpty()) {
            return refused("the topology has no nodes");
        }
        String refusal =
                policy.reasonToRefuse(identity.stored(), proposed, request.getPeersList(), request.getNamespace());
        if (refusal != null) {
            recordProblem(
                    InitialTopology.proposer(proposed).peerAddr(),
                    "this node refuses the initial topology of cluster " + proposed.clusterId() + ": " + refusal);
            return refused(refusal);
        }
        if (identity.stage() == BootstrapStage.BLANK) {
            identity.accept(proposed);
            log.atInfo().addKeyValue("cluster", proposed.clusterId()).log("Accepted the initial topology");
        }
        return FoundReply.newBuilder().setAccepted(true).build();
    }

    private static FoundReply refused(String refusal) {
        return FoundReply.newBuilder().setRefusal(refusal).build();
    }

    /**
     * Records a mismatch of peer lists. The sender may be missing from this node's list, so its Hello may be the only
     * sign of it.
     */
    private void checkPeerList(HelloRequest request) {
        String address = request.getFrom().getPeerAddr();
        boolean joinsLater = config.autoJoin() && !config.peers().all().contains(address);
        if (!joinsLater && !config.peers().all().equals(request.getPeersList())) {
            recordProblem(
                    address,
                    "peer " + address + " was started with another peer list, "
                            + config.peers().difference(request.getPeersList()) + ": give all nodes the same list");
        }
    }

    private void recordProblem(String address, String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.put(address, new RequestProblem(text, System.nanoTime()));
        }
    }

    /** Returns the problems found in peers' requests during the last ten seconds. */
    List<String> recentProblems() {
        long now = System.nanoTime();
        return problems.values().stream()
                .filter(problem -> now - problem.atNanos() < PROBLEM_TTL_NANOS)
                .map(RequestProblem::text)
                .sorted()
                .toList();
    }

    private record RequestProblem(String text, long atNanos) {}
}
