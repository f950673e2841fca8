package io.nexus.cluster.membership.link;

import io.grpc.Channel;
import io.grpc.Status;
import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.address.PeerChannels;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.statemachine.model.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether this node can call the Raft port of each peer. Raft's own traffic cannot tell, because two followers exchange
 * none. The probe calls a method that the Raft port does not have: the status UNIMPLEMENTED shows that TCP, TLS and HTTP/2 work,
 * and no Raft group sees the call.
 *
 * <p>Confined to the cluster thread.
 */
public final class RaftPortProber {
    private static final long INTERVAL_MILLIS = 1_000;

    /** Probes overlap, so that the late answers of a busy node still count. */
    private static final long TIMEOUT_MILLIS = 5_000;

    private static final int UNANSWERED_MAX = 3;

    /** A peer gets this many more probes for its first answer, because the first connection is slow while both JVMs are starting. */
    private static final int FIRST_ANSWER_ALLOWANCE = 10;

    private final PeerChannels channels;
    private final EventThread thread;

    /** By node id, the number of probes sent since the last answer. */
    private final Map<String, Integer> unanswered = new HashMap<>();

    public RaftPortProber(PeerChannels channels, EventThread thread) {
        this.channels = channels;
        this.thread = thread;
    }

    public void start() {
        thread.every(INTERVAL_MILLIS, this::probeAll);
    }

    /** Returns whether the node has answered no probe for two to three seconds. */
    boolean isUnreachable(String nodeId) {
        return unanswered.getOrDefault(nodeId, 0) >= UNANSWERED_MAX;
    }

    private void probeAll() {
        List<String> peers = channels.others().stream().map(NodeEntry::nodeId).toList();
        unanswered.keySet().retainAll(peers);
        peers.forEach(this::probe);
    }

    private void probe(String nodeId) {
        Channel channel = channels.raftProbe(nodeId);
        if (channel == null) {
            return;
        }
        unanswered.put(nodeId, Math.min(unanswered.getOrDefault(nodeId, -FIRST_ANSWER_ALLOWANCE) + 1, UNANSWERED_MAX));
        CompletableFuture<HelloReply> call = UnaryCall.of(observer -> ClusterPeerServiceGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .hello(HelloRequest.getDefaultInstance(), observer));
        thread.when(call, (reply, failure) -> {
            if (failure != null && Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
                unanswered.put(nodeId, 0);
            } else {
                channels.resetBackoff(nodeId);
            }
        });
    }
}
