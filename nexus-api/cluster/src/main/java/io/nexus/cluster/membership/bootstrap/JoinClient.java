package io.nexus.cluster.membership.bootstrap;

import io.grpc.Metadata;
import io.grpc.Status;
import io.nexus.api.client.security.HandshakeDiagnosis;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.JoinResponse;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.tls.TlsFailures;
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
    private static final Set<Status.Code> PERMANENT_FAILURES = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.UNIMPLEMENTED,
            Status.Code.NOT_FOUND);

    private final JoinInstruction instruction;
    private final int replicationFactor;
    private final BiFunction<String, JoinRequest, CompletableFuture<JoinResponse>> transport;
    private final Runnable onJoined;
    private final boolean hasCertificate;
    private List<String> peers = List.of();

    /**
     * @param replicationFactor the replication factor in this node's configuration; 0 for the cluster's default
     * @param transport sends a join request to a gRPC address
     * @param onJoined called once this node belongs to the cluster
     */
    JoinClient(
            JoinInstruction instruction,
            int replicationFactor,
            BiFunction<String, JoinRequest, CompletableFuture<JoinResponse>> transport,
            Runnable onJoined,
            boolean hasCertificate) {
        this.hasCertificate = hasCertificate;
        this.instruction = instruction;
        this.replicationFactor = replicationFactor;
        this.transport = transport;
        this.onJoined = onJoined;
    }

    String address() {
        return instruction.address();
    }

    CompletableFuture<JoinResponse> requestAdmission(NodeEntry self, ImmutableSettings settings) {
        return transport.apply(
                instruction.address(),
                JoinRequest.newBuilder()
                        .setToken(instruction.token())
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
                        .setReplication(replicationFactor)
                        .setDefaultReplication(replicationFactor == 0)
                        .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                        .build());
    }

    void onAdmitted(JoinResponse response) {
        peers = List.copyOf(response.getPeersList());
    }

    /** Returns the peer addresses from which the topology can be fetched; empty until this node is admitted. */
    List<String> peers() {
        return peers;
    }

    /** Called once this node has stored a topology that contains it. */
    void complete() {
        onJoined.run();
    }

    /** Returns the error text if the failure is permanent; empty if a retry may succeed. May block briefly. */
    Optional<String> permanentFailure(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Optional<String> rejectedHandshake = TlsFailures.describe(cause);
        if (rejectedHandshake.isPresent()) {
            return Optional.of(rejectedHandshake.get() + ". See \"Join with TLS\" in docs/operations/membership.md");
        }
        if (new HandshakeDiagnosis(Status.fromThrowable(cause)).isHttpResponse()) {
            return Optional.of(address() + " is an HTTP port. Join with the node's gRPC address");
        }
        if (!hasCertificate && wasClosedWithoutReply(cause) && TlsProbe.speaksTls(address())) {
            return Optional.of("the node at " + address()
                    + " requires TLS, and this node has no certificate. Create its" + " files with `nexus init`");
        }
        return PERMANENT_FAILURES.contains(Status.fromThrowable(cause).getCode())
                ? Optional.of(withTokenAdvice(RpcFailureText.text(failure)))
                : Optional.empty();
    }

    /** The cluster's advice is a stored rejection text, which cannot change. It omits that this node keeps the refused token. */
    private static String withTokenAdvice(String refusal) {
        return refusal.replace(
                "Create a new one.",
                "Run `nexus join` again with a valid token, because this node keeps the refused one until then."
                        + " `nexus token create` prints a new token.");
    }

    /** A member that asks for a retry sends its reason as UNAVAILABLE, which otherwise means that it is not reachable. */
    static String describe(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String reason = status.getDescription();
        return status.getCode() == Status.Code.UNAVAILABLE && reason != null && !wasClosedWithoutReply(failure)
                ? reason
                : RpcFailureText.text(failure);
    }

    private static boolean wasClosedWithoutReply(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        Metadata trailers = Status.trailersFromThrowable(failure);
        return status.getCode() == Status.Code.UNAVAILABLE
                && (trailers == null || trailers.keys().isEmpty());
    }
}
