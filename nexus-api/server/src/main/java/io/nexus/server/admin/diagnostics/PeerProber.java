package io.nexus.server.admin.diagnostics;

import io.grpc.Status;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.PortProbe.Port;
import io.nexus.api.v1.PortProbe.Result;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.peer.PeerChannel;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.NodeInfo;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Calls the peer and Raft ports of the other nodes. It dials only addresses from this node's topology or configuration.
 * Each probe opens a new connection, because an established one outlives a new firewall rule. Thread-safe, never blocks.
 *
 * <p>Both ports receive a Hello. The Raft port must respond with UNIMPLEMENTED, which shows that TCP, TLS and HTTP/2 work
 * without sending anything to a Raft group.
 */
public final class PeerProber {
    private static final long TIMEOUT_SECONDS = 3;

    private final String selfId;
    private final PeerAddresses configured;
    private final Supplier<Members> members;
    private final PeerDialer dialer;

    public PeerProber(String selfId, PeerAddresses configured, Supplier<Members> members, PeerDialer dialer) {
        this.selfId = selfId;
        this.configured = configured;
        this.members = members;
        this.dialer = dialer;
    }

    /** Never fails: each probe names its own failure. */
    CompletableFuture<List<PortProbe>> probe() {
        Members current = members.get();
        List<CompletableFuture<PortProbe>> probes = new ArrayList<>();
        if (current.plan() == null) {
            configured.others().forEach(address -> probes.add(probe(Port.PEER, address, "")));
        }
        for (NodeEntry node : current.listed()) {
            if (!node.nodeId().equals(selfId)
                    && current.changes().membershipState(node.nodeId()) != MembershipState.REMOVED) {
                probes.add(probe(Port.PEER, node.peerAddr(), node.nodeId()));
                probes.add(probe(Port.RAFT, node.raftAddr(), node.nodeId()));
            }
        }
        return CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> probes.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the peer addresses among these probes that this node's {@code cluster.peers} lacks. */
    List<String> unlisted(List<PortProbe> probes) {
        return probes.stream()
                .filter(probe -> probe.getPort() == Port.PEER)
                .map(PortProbe::getAddress)
                .filter(address -> !configured.all().contains(address))
                .toList();
    }

    private CompletableFuture<PortProbe> probe(Port port, String address, String nodeId) {
        PortProbe.Builder probe =
                PortProbe.newBuilder().setPort(port).setAddress(address).setNodeId(nodeId);
        PeerChannel channel;
        try {
            channel = nodeId.isEmpty() ? dialer.dial(address) : dialer.dialMember(nodeId, address);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(ProbeFailures.describe(probe, e));
        }
        HelloRequest request = HelloRequest.getDefaultInstance();
        CompletableFuture<HelloReply> hello = UnaryCall.of(observer -> ClusterPeerServiceGrpc.newStub(channel.channel())
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .hello(request, observer));
        return hello.handle((reply, failure) -> {
            channel.close();
            return failure == null ? responded(probe, reply.getNode()) : failed(probe, failure);
        });
    }

    private static PortProbe responded(PortProbe.Builder probe, NodeInfo node) {
        if (probe.getPort() == Port.RAFT) {
            probe.setResult(Result.WRONG_SERVICE).setDetail("the peer port of " + node.getName() + " responds");
        } else if (probe.getNodeId().isEmpty() || probe.getNodeId().equals(node.getNodeId())) {
            probe.setResult(Result.OK).setNodeId(node.getNodeId()).setGrpcAddr(node.getGrpcAddr());
        } else {
            probe.setResult(Result.WRONG_SERVICE)
                    .setDetail("a node named " + node.getName() + " responds with another node id");
        }
        return probe.build();
    }

    private static PortProbe failed(PortProbe.Builder probe, Throwable failure) {
        return probe.getPort() == Port.RAFT && Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                ? probe.setResult(Result.OK).build()
                : ProbeFailures.describe(probe, failure);
    }
}
