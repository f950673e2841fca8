package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreateJoinTokenResponse;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.JoinResponse;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.api.v1.RemoveNodeRequest;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.server.mapping.ClusterMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.server.service.cluster.MembershipService.StateChange;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves {@code nexus.v1.ClusterService}. */
public final class ClusterEndpoint extends ClusterServiceGrpc.ClusterServiceImplBase {
    private final ClusterService cluster;
    private final MembershipService membership;

    public ClusterEndpoint(ClusterService cluster, MembershipService membership) {
        this.cluster = cluster;
        this.membership = membership;
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> membership.join(
                        entry(request),
                        request.getToken(),
                        settings(request),
                        request.getDefaultReplication() ? 0 : request.getReplication(),
                        request.getSupportedFeatureLevel(),
                        context),
                joined -> JoinResponse.newBuilder()
                        .setClusterId(joined.clusterId())
                        .addAllPeers(joined.peers())
                        .build());
    }

    private static NodeEntry entry(JoinRequest request) {
        NodeEntry entry = new NodeEntry(
                request.getNodeId(),
                request.getName(),
                request.getAddress(),
                request.getRaftAddr(),
                request.getGrpcAddr(),
                request.getHttpAddr());
        List<String> all = List.of(
                entry.nodeId(), entry.name(), entry.peerAddr(), entry.raftAddr(), entry.grpcAddr(), entry.httpAddr());
        if (all.stream().anyMatch(String::isBlank)) {
            throw Problem.field("address", "A joining node must send its id, its name and all its addresses.")
                    .exception();
        }
        return entry;
    }

    private static ImmutableSettings settings(JoinRequest request) {
        try {
            return new ImmutableSettings(
                    null,
                    request.getSegments(),
                    request.getHashSeed(),
                    request.getFormatVersion(),
                    request.getVirtualNodes());
        } catch (IllegalArgumentException e) {
            throw Problem.field("settings", "%s", String.valueOf(e.getMessage()))
                    .exception();
        }
    }

    @Override
    public void createJoinToken(CreateJoinTokenRequest request, StreamObserver<CreateJoinTokenResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> membership.createToken(
                        request.getTtlSeconds(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                issued -> CreateJoinTokenResponse.newBuilder()
                        .setToken(issued.token())
                        .setExpiresAtMs(issued.expiresMillis())
                        .build());
    }

    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<NodeChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> membership.drain(
                        request.getNode(),
                        request.getUndo(),
                        request.getForce(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                ClusterEndpoint::change);
    }

    @Override
    public void leaveNode(LeaveNodeRequest request, StreamObserver<NodeChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> membership.leave(
                        request.getNode(),
                        request.getUndo(),
                        request.getForce(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                ClusterEndpoint::change);
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<NodeChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> membership.remove(
                        request.getNode(), Idempotency.of(request.getRequestId(), request.getRetryAgeMs()), context),
                ClusterEndpoint::change);
    }

    private static NodeChange change(StateChange stateChange) {
        return NodeChange.newBuilder()
                .setNodeId(stateChange.node().nodeId())
                .setName(stateChange.node().name())
                .setStanding(stateChange.state().name())
                .build();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> CompletableFuture.completedFuture(cluster.status(AccessInterceptor.scope())),
                ClusterMapper::response);
    }

    @Override
    public void getHashring(HashringRequest request, StreamObserver<HashringResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> CompletableFuture.completedFuture(cluster.hashring(AccessInterceptor.scope())),
                ClusterMapper::response);
    }
}
