package io.nexus.cluster.membership.address;

import io.grpc.stub.StreamObserver;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.AddressServiceGrpc;
import io.nexus.cluster.peer.v1.AnnounceReply;
import io.nexus.cluster.peer.v1.AnnounceRequest;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.statemachine.model.AddressChangeValidator;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the new addresses of another node. It serves before this node has started its Raft groups, so that nodes
 * which move at the same time can accept each other.
 *
 * <p>The sender must be reachable at the new address, and its disk must contain the last {@link DiskMarks mark} that
 * this node has from its node id. Accepting stores the sender's newest mark. Each process draws its own marks, so of
 * two processes that run on copies of one data directory, this node accepts only one.
 *
 * <p>Thread-safe, never blocks.
 */
public final class AddressEndpoint extends AddressServiceGrpc.AddressServiceImplBase {
    private static final Logger log = LoggerFactory.getLogger(AddressEndpoint.class);

    private final NodeIdentity identity;
    private final DiskMarks marks;
    private final AnnouncedAddresses announced;
    private final AddressClient client;

    public AddressEndpoint(NodeIdentity identity, DiskMarks marks, AnnouncedAddresses announced, AddressClient client) {
        this.identity = identity;
        this.marks = marks;
        this.announced = announced;
        this.client = client;
    }

    @Override
    public void announce(AnnounceRequest request, StreamObserver<AnnounceReply> observer) {
        CompletableFuture<Void> unused = decide(TopologyMapper.fromWire(request.getNode()), request.getRunsList())
                .thenAccept(reply -> {
                    observer.onNext(reply);
                    observer.onCompleted();
                });
    }

    private CompletableFuture<AnnounceReply> decide(NodeEntry node, List<DiskMark> runs) {
        ClusterPlan plan =
                identity.requirePlan(); // ClusterIdInterceptor admits no call before this node has a topology
        NodeEntry recorded = plan.node(node.nodeId()).orElse(null);
        if (recorded == null || node.nodeId().equals(identity.nodeId())) {
            return CompletableFuture.completedFuture(
                    refusal("node " + node.nodeId() + " is not one of its peers; was the node removed or replaced?"));
        }
        Optional<AnnounceReply> outdated = refuseOutdated(node, runs);
        if (outdated.isPresent()) {
            return CompletableFuture.completedFuture(outdated.get());
        }
        Optional<String> conflict = malformed(node, runs).or(() -> AddressChangeValidator.conflict(plan, node));
        if (conflict.isPresent()) {
            return CompletableFuture.completedFuture(
                    refusal(conflict.get()).toBuilder().setConflict(true).build());
        }
        return client.hello(node.peerAddr()).handle((reply, failure) -> {
            if (failure != null) {
                return refusal("it cannot reach " + node.peerAddr() + " (" + RpcFailureText.text(failure)
                        + "); check cluster.advertise_host and the firewall");
            }
            return TopologyMapper.fromWire(reply.getNode()).equals(node)
                    ? acceptIfNewest(recorded, node, runs)
                    : refusal("it reaches another process at " + node.peerAddr());
        });
    }

    private static Optional<String> malformed(NodeEntry node, List<DiskMark> runs) {
        if (runs.size() > DiskMarks.MAX_RUNS
                || !runs.stream().allMatch(run -> run.getNodeId().equals(node.nodeId()))) {
            return Optional.of("the announcement has invalid disk marks");
        }
        try {
            return PeerAddresses.normal(node.peerAddr()).equals(node.peerAddr())
                    ? Optional.empty()
                    : Optional.of("the peer address " + node.peerAddr() + " is not in normal form");
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<AnnounceReply> refuseOutdated(NodeEntry node, List<DiskMark> runs) {
        DiskMark knownMark = marks.peerMark(node.nodeId());
        return DiskMarks.lacks(node.nodeId(), runs, knownMark)
                ? Optional.of(refusal("it knows a newer data directory of this node").toBuilder()
                        .setTold(knownMark)
                        .build())
                : Optional.empty();
    }

    /** Checks the marks again: another copy may have been accepted during the Hello. */
    private synchronized AnnounceReply acceptIfNewest(NodeEntry recorded, NodeEntry node, List<DiskMark> runs) {
        Optional<AnnounceReply> outdated = refuseOutdated(node, runs);
        if (outdated.isPresent()) {
            return outdated.get();
        }
        if (!runs.isEmpty()) {
            marks.recordPeerMark(runs.get(runs.size() - 1));
        }
        announced.accept(recorded, node);
        log.atInfo()
                .addKeyValue("name", node.name())
                .addKeyValue("peer", node.peerAddr())
                .addKeyValue("raft", node.raftAddr())
                .log("Accepted the new addresses of a node");
        return AnnounceReply.getDefaultInstance();
    }

    private static AnnounceReply refusal(String reason) {
        return AnnounceReply.newBuilder().setRefusal(reason).build();
    }
}
