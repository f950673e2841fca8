package io.nexus.cluster.membership.bootstrap;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.JoinRequest;
import io.nexus.cluster.peer.tls.GuardedCall;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.TlsCaller;
import io.nexus.statemachine.model.NodeEntry;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets a Join call pass only if the caller's node certificate identifies the entry that it registers. The meta group
 * then checks the token. While the nodes still dial plaintext, a node without a certificate may join too.
 *
 * @param port the name of the port in logs and metrics
 */
public record JoinAuthorizer(PeerTls tls, String port) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!method.equals(ClusterServiceGrpc.getJoinMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        TlsCaller caller = session == null ? null : new TlsCaller(tls, session);
        NodeCertificate certificate = caller == null ? null : caller.certificate();
        GuardedCall.Guard guard = new GuardedCall.Guard() {
            @Override
            public @Nullable String checkCaller() {
                if (caller != null && certificate != null) {
                    return caller.trustProblem();
                }
                return tls.dialsTls()
                        ? "the cluster uses TLS between nodes, and the new node has no certificate; create its files"
                                + " with `nexus init`"
                        : null;
            }

            @Override
            public @Nullable String checkRequest(Object request) {
                return certificate == null ? null : certificate.servingProblem(entry((JoinRequest) request));
            }
        };
        return new GuardedCall<>(call, guard, tls.refusals(), port, caller == null ? "" : caller.subject())
                .start(headers, next);
    }

    private static NodeEntry entry(JoinRequest request) {
        return new NodeEntry(
                request.getNodeId(),
                request.getName(),
                request.getAddress(),
                request.getRaftAddr(),
                request.getGrpcAddr(),
                request.getHttpAddr());
    }
}
