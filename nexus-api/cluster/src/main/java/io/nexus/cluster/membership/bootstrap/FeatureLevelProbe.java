package io.nexus.cluster.membership.bootstrap;

import io.grpc.Channel;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks a node which {@link FeatureLevel} it supports. Every call sends a request: a cached answer could come from a
 * process that an operator has since rolled back. Thread-safe, never blocks.
 */
public final class FeatureLevelProbe {
    private static final long TIMEOUT_SECONDS = 2;

    private final NodeIdentity self;
    private final Supplier<Peers> peers;

    public FeatureLevelProbe(NodeIdentity self, Supplier<Peers> peers) {
        this.self = self;
        this.peers = peers;
    }

    /**
     * One node's answer.
     *
     * @param supported the highest level of the node's build
     * @param stored the level in the node's {@code node.json}
     * @param failure why the node did not answer; empty if it did
     */
    public record Report(NodeEntry node, int supported, int stored, String failure) {
        public boolean reachable() {
            return failure.isEmpty();
        }
    }

    /** Never completes exceptionally: the report names the failure. */
    public CompletableFuture<Report> probe(NodeEntry node) {
        if (node.nodeId().equals(self.nodeId())) {
            return CompletableFuture.completedFuture(
                    new Report(node, FeatureLevel.HIGHEST, self.requirePlan().featureLevel(), ""));
        }
        Channel channel = peers.get().live(node.nodeId());
        if (channel == null) {
            return CompletableFuture.completedFuture(unreachable(node, "no longer a member"));
        }
        CompletableFuture<HelloReply> reply = UnaryCall.of(observer -> ClusterPeerServiceGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .hello(HelloRequest.getDefaultInstance(), observer));
        return reply.thenApply(hello -> hello.getNode().getNodeId().equals(node.nodeId())
                        ? new Report(node, hello.getSupportedFeatureLevel(), hello.getFeatureLevel(), "")
                        : unreachable(node, "another node answers at its address"))
                .exceptionally(failure -> unreachable(node, RpcFailureText.text(failure)));
    }

    private static Report unreachable(NodeEntry node, String failure) {
        return new Report(node, FeatureLevel.BASE, FeatureLevel.BASE, failure.isEmpty() ? "no answer" : failure);
    }
}
