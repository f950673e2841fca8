package io.nexus.api.cluster.bootstrap;

import io.grpc.Status;
import io.nexus.api.cluster.identity.ImmutableSettings;
import io.nexus.api.cluster.identity.JoinInstruction;
import io.nexus.api.peer.RpcFailureText;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.JoinResponse;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/**
 * Asks a running cluster to admit this blank node, using a join token. {@link BootstrapProtocol} drives the retries.
 * Confined to the disk thread.
 */
final class JoinClient {
    private static final Set<Status.Code> FINAL = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.UNIMPLEMENTED,
            Status.Code.NOT_FOUND);

    private final JoinInstruction order;
    private final int members;
    private final BiFunction<String, JoinRequest, CompletableFuture<JoinResponse>> wire;
    private final Runnable done;
    private List<String> peers = List.of();

    /**
     * @param members the replication factor in this node's configuration
     * @param wire sends a join request to a gRPC address
     * @param done called once this node belongs to the cluster
     */
    JoinClient(
            JoinInstruction order,
            int members,
            BiFunction<String, JoinRequest, CompletableFuture<JoinResponse>> wire,
            Runnable done) {
        this.order = order;
        this.members = members;
        this.wire = wire;
        this.done = done;
    }

    String address() {
        return order.address();
    }

    CompletableFuture<JoinResponse> ask(NodeEntry self, ImmutableSettings settings) {
        return wire.apply(
                order.address(),
                JoinRequest.newBuilder()
                        .setToken(order.token())
                        .setNodeId(self.nodeId())
                        .setName(self.name())
                        .setAddress(self.peerAddr())
                        .setRaftAddr(self.raftAddr())
                        .setGrpcAddr(self.grpcAddr())
                        .setHttpAddr(self.httpAddr())
                        .setSegments(settings.segmentCount())
                        .setHashSeed(settings.hashSeed())
                        .setFormatVersion(settings.formatVersion())
                        .setVirtualNodes(settings.virtualNodes())
                        .setReplication(members)
                        .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                        .build());
    }

    void admitted(JoinResponse response) {
        peers = List.copyOf(response.getPeersList());
    }

    /** Returns the peer addresses from which the topology can be fetched; empty until this node is admitted. */
    List<String> peers() {
        return peers;
    }

    /** Called once this node has stored a topology that contains it. */
    void complete() {
        done.run();
    }

    /** Returns the error text if the failure is permanent; empty if a retry may succeed. */
    static Optional<String> refusal(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return FINAL.contains(Status.fromThrowable(cause).getCode())
                ? Optional.of(RpcFailureText.text(failure))
                : Optional.empty();
    }
}
