package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.TopologyMapper;
import io.nexus.api.cluster.identity.BootstrapStage;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.identity.StoredIdentity;
import io.nexus.api.common.concurrent.EventThread;
import io.nexus.api.peer.v1.FoundReply;
import io.nexus.api.peer.v1.FoundRequest;
import io.nexus.api.peer.v1.HelloReply;
import io.nexus.api.peer.v1.HelloRequest;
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
    private static final long COMPLAINT_LIFE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int COMPLAINTS_MAX = 64;

    private final NodeIdentity identity;
    private final BootstrapConfig terms;
    private final BootstrapPolicy rules;
    private final EventThread thread;
    private final Map<String, Complaint> complaints = new ConcurrentHashMap<>();

    BootstrapResponder(NodeIdentity identity, BootstrapConfig terms, BootstrapPolicy rules, EventThread thread) {
        this.identity = identity;
        this.terms = terms;
        this.rules = rules;
        this.thread = thread;
    }

    public HelloReply hello(HelloRequest request) {
        StoredIdentity me = identity.stored();
        if (!me.stage().inForce()) {
            noteList(request);
        }
        ClusterPlan plan = me.plan();
        return HelloReply.newBuilder()
                .setNode(TopologyMapper.toWire(terms.self().entry(me.nodeId())))
                .setClusterId(plan == null ? "" : plan.clusterId())
                .addAllPeers(terms.peers().all())
                .setBlank(me.stage() == BootstrapStage.BLANK)
                .setInForce(me.stage().inForce())
                .setSettings(terms.wire())
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setFeatureLevel(plan == null ? FeatureLevel.BASE : plan.featureLevel())
                .build();
    }

    /** Handles a proposed topology. If this node accepts it, the future completes after the topology is on disk. */
    public CompletableFuture<FoundReply> found(FoundRequest request) {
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
        ClusterPlan offered;
        try {
            offered = TopologyMapper.fromWire(request.getPlan());
        } catch (IllegalArgumentException e) {
            return refused("the topology is malformed: " + e.getMessage());
        }
        if (offered.nodes().isEmpty()) {
            return refused("the topology has no nodes");
        }
        String refusal = rules.refusal(identity.stored(), offered, request.getPeersList());
        if (refusal != null) {
            complain(
                    InitialTopology.founder(offered).peerAddr(),
                    "this node refuses the initial topology of cluster " + offered.clusterId() + ": " + refusal);
            return refused(refusal);
        }
        if (identity.stage() == BootstrapStage.BLANK) {
            identity.accept(offered);
            log.atInfo().addKeyValue("cluster", offered.clusterId()).log("Accepted the initial topology");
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
    private void noteList(HelloRequest request) {
        String address = request.getFrom().getPeerAddr();
        if (!terms.peers().all().equals(request.getPeersList())) {
            complain(
                    address,
                    "peer " + address + " was started with another peer list, "
                            + terms.peers().difference(request.getPeersList()) + ": give all nodes the same list");
        }
    }

    private void complain(String address, String text) {
        if (complaints.size() < COMPLAINTS_MAX) {
            complaints.put(address, new Complaint(text, System.nanoTime()));
        }
    }

    /** Returns the problems found in peers' requests during the last ten seconds. */
    List<String> complaints() {
        long now = System.nanoTime();
        return complaints.values().stream()
                .filter(complaint -> now - complaint.atNanos() < COMPLAINT_LIFE_NANOS)
                .map(Complaint::text)
                .sorted()
                .toList();
    }

    private record Complaint(String text, long atNanos) {}
}
