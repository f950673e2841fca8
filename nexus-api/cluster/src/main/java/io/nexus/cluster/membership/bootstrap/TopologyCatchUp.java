package io.nexus.cluster.membership.bootstrap;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Fetches the topology for a node that uses TLS and has missed membership changes. Such a node refuses the members that
 * it does not know, so a new leader cannot bring it up to date.
 *
 * <p>While its replica of the meta group is stale, the node asks every member that it knows. If it has not caught up
 * since its start, all of them may have left, so it also asks the nodes in {@code cluster.peers}. That list can still
 * name a former member, so a majority of it must return the same topology.
 *
 * <p>Runs on the disk thread and never blocks.
 */
public final class TopologyCatchUp {
    public static final long INTERVAL_MILLIS = 3_000;

    private final TopologyTracker topology;
    private final Peers peers;
    private final PeerDialer dialer;
    private final PeerAddresses configuredPeers;
    private final LongSupplier metaStalenessMillis;

    /** @param metaStalenessMillis returns -1 if the replica has not caught up since this node started */
    TopologyCatchUp(
            TopologyTracker topology,
            Peers peers,
            PeerDialer dialer,
            PeerAddresses configuredPeers,
            LongSupplier metaStalenessMillis) {
        this.topology = topology;
        this.peers = peers;
        this.dialer = dialer;
        this.configuredPeers = configuredPeers;
        this.metaStalenessMillis = metaStalenessMillis;
    }

    /** Call it every {@link #INTERVAL_MILLIS}, which is also the timeout of its calls. */
    public void poll() {
        long staleness = metaStalenessMillis.getAsLong();
        NodeEntry self = topology.current().node(peers.selfId()).orElse(null);
        if (self == null || (staleness >= 0 && staleness < INTERVAL_MILLIS)) {
            return;
        }
        for (NodeEntry member : peers.others()) {
            Channel channel = peers.live(member.nodeId());
            if (channel != null) {
                var unused = fetch(channel, self).thenAccept(plan -> plan.ifPresent(topology::adoptFromPeer));
            }
        }
        if (staleness < 0) {
            askConfiguredPeers(self);
        }
    }

    private void askConfiguredPeers(NodeEntry self) {
        List<CompletableFuture<Optional<ClusterPlan>>> replies = configuredPeers.others().stream()
                .map(address -> {
                    ManagedChannel channel = dialer.dialAnyNode(address).channel();
                    return fetch(channel, self).whenComplete((plan, failure) -> channel.shutdownNow());
                })
                .toList();
        var unused = CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> replies.stream()
                        .flatMap(reply -> reply.join().stream())
                        .collect(groupingBy(plan -> plan, counting()))
                        .forEach((plan, count) -> {
                            if (2 * count > replies.size()) {
                                topology.adoptFromPeer(plan);
                            }
                        }));
    }

    /** Completes with empty on any failure. */
    private CompletableFuture<Optional<ClusterPlan>> fetch(Channel channel, NodeEntry self) {
        ReplaceRequest request =
                ReplaceRequest.newBuilder().setNode(TopologyMapper.toWire(self)).build();
        String clusterId = topology.current().clusterId();
        return UnaryCall.<ReplaceReply>of(observer -> ClusterPeerServiceGrpc.newStub(channel)
                        .withDeadlineAfter(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
                        .replace(request, observer))
                .thenApply(reply -> Optional.of(reply)
                        .filter(ReplaceReply::getAccepted)
                        .map(accepted -> TopologyMapper.fromWire(accepted.getPlan()))
                        .filter(plan -> plan.clusterId().equals(clusterId)))
                .exceptionally(failure -> Optional.empty());
    }
}
