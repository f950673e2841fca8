package io.nexus.cluster.membership.bootstrap;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls to the peer port that do not carry this node's cluster id. The bootstrap calls are exempt, because
 * their callers may not belong to a cluster yet.
 */
final class ClusterIdInterceptor implements ServerInterceptor {
    private static final Set<String> BOOTSTRAP_METHODS = Set.of(
            ClusterPeerServiceGrpc.getHelloMethod().getFullMethodName(),
            ClusterPeerServiceGrpc.getFoundMethod().getFullMethodName(),
            ClusterPeerServiceGrpc.getReplaceMethod().getFullMethodName(),
            ClusterServiceGrpc.getJoinMethod().getFullMethodName());
    static final Status NOT_JOINED = Status.UNAVAILABLE.withDescription("this node has not joined a cluster yet");

    private final NodeIdentity identity;

    ClusterIdInterceptor(NodeIdentity identity) {
        this.identity = identity;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Status refusal = isBootstrapCall(call) ? null : refusal(headers.get(PeerDialer.CLUSTER));
        if (refusal == null) {
            return next.startCall(call, headers);
        }
        call.close(refusal, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    static boolean isBootstrapCall(ServerCall<?, ?> call) {
        return BOOTSTRAP_METHODS.contains(call.getMethodDescriptor().getFullMethodName());
    }

    private @Nullable Status refusal(@Nullable String callerClusterId) {
        ClusterPlan plan = identity.plan();
        if (plan == null) {
            return NOT_JOINED;
        }
        return plan.clusterId().equals(callerClusterId)
                ? null
                : Status.PERMISSION_DENIED.withDescription("this node belongs to cluster " + plan.clusterId());
    }
}
