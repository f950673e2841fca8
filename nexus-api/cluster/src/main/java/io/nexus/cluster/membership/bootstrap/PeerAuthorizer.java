package io.nexus.cluster.membership.bootstrap;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.tls.GuardedCall;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.TlsCaller;
import io.nexus.cluster.peer.v1.AnnounceRequest;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.peer.v1.OwnerGoneRequest;
import io.nexus.cluster.peer.v1.OwnerLookupsRequest;
import io.nexus.cluster.peer.v1.TailRequest;
import io.nexus.cluster.tls.GrpcTls;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Binds the TLS calls on the peer port to the caller's certificate: it must identify the member whose id the call
 * claims. {@link BootstrapCallPolicy} has the rules for callers that are not members yet. Plaintext calls, which the
 * port accepts only during a migration, are left to {@link PlaintextCallerCheck}.
 */
public final class PeerAuthorizer extends ServerTransportFilter implements ServerInterceptor {
    public static final String PORT = "peer";
    private static final Attributes.Key<TlsCaller> CALLER = Attributes.Key.create("nexus-tls-caller");
    private static final int NODE_ID_LENGTH_MAX = 64;

    private final PeerTls tls;
    private final NodeIdentity identity;
    private final BootstrapConfig config;

    PeerAuthorizer(PeerTls tls, NodeIdentity identity, BootstrapConfig config) {
        this.tls = tls;
        this.identity = identity;
        this.config = config;
    }

    /** Adds TLS and this check to the server. Call it last, so that the check precedes all other interceptors. */
    void install(NettyServerBuilder builder) {
        GrpcTls.apply(
                builder,
                List.of(PeerTls.PROTOCOL),
                tls.certificates().peerKeyManager(),
                tls.certificates().peerTrustManager(),
                ClientAuth.REQUIRE,
                tls.acceptsPlaintext(),
                tls.refusals().handshakeFailures(PORT));
        builder.addTransportFilter(this).intercept(this);
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null
                ? attributes
                : attributes.toBuilder()
                        .set(CALLER, new TlsCaller(tls, session))
                        .build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        TlsCaller caller = call.getAttributes().get(CALLER);
        if (caller == null) {
            return next.startCall(call, headers);
        }
        String header = Objects.requireNonNullElse(headers.get(PeerDialer.NODE), "");
        String nodeId = header.substring(0, Math.min(header.length(), NODE_ID_LENGTH_MAX));
        GuardedCall.Guard guard;
        if (ClusterIdInterceptor.isBootstrapCall(call)) {
            guard = new BootstrapGuard(caller, nodeId);
        } else if (identity.plan() == null) {
            call.close(ClusterIdInterceptor.NOT_JOINED, new Metadata());
            return new ServerCall.Listener<>() {};
        } else {
            guard = new MemberGuard(caller, nodeId, headers.get(PeerDialer.CLUSTER));
        }
        return new GuardedCall<>(call, guard, tls.refusals(), PORT, caller.subject()).start(headers, next);
    }

    private final class BootstrapGuard implements GuardedCall.Guard {
        private final TlsCaller caller;
        private final String nodeId;

        BootstrapGuard(TlsCaller caller, String nodeId) {
            this.caller = caller;
            this.nodeId = nodeId;
        }

        @Override
        public @Nullable String checkCaller() {
            return caller.trustProblem();
        }

        @Override
        public @Nullable String checkRequest(Object request) {
            BootstrapCallPolicy policy = new BootstrapCallPolicy(
                    identity.nodeId(),
                    identity.stage().isCommitted(),
                    tls.members(),
                    config.peers(),
                    config.autoJoin());
            return policy.refusal(Objects.requireNonNull(caller.certificate()), nodeId, request);
        }
    }

    private final class MemberGuard implements GuardedCall.Guard {
        private final TlsCaller caller;
        private final String nodeId;
        private final @Nullable String clusterId;

        MemberGuard(TlsCaller caller, String nodeId, @Nullable String clusterId) {
            this.caller = caller;
            this.nodeId = nodeId;
            this.clusterId = clusterId;
        }

        /** A former member learns from the topology version in the refusal that it is no longer one. */
        @Override
        public @Nullable String checkCaller() {
            String refusal = caller.refusal(nodeId);
            if (refusal == null || caller.trustProblem() != null) {
                return refusal;
            }
            ClusterPlan plan = tls.members().plan();
            return plan != null && plan.clusterId().equals(clusterId) && !plan.names(nodeId)
                    ? HeartbeatResponder.notAMember(nodeId, plan)
                    : refusal;
        }

        /** Checks the requests in which the named sender decides anything. */
        @Override
        public @Nullable String checkRequest(Object request) {
            if (request instanceof TailRequest tail) {
                return checkSender(tail.getFrom());
            }
            if (request instanceof HeartbeatRequest heartbeat) {
                return checkSender(heartbeat.getFrom());
            }
            if (request instanceof OwnerGoneRequest notice) {
                return checkSender(notice.getFrom());
            }
            if (request instanceof OwnerLookupsRequest reads && reads.hasSenderTerms()) {
                return checkSender(reads.getSenderTerms().getFrom());
            }
            if (request instanceof AnnounceRequest announcement) {
                NodeCertificate certificate = Objects.requireNonNull(caller.certificate());
                String refusal = checkSender(announcement.getNode().getNodeId());
                return refusal == null
                        ? certificate.servingProblem(TopologyMapper.fromWire(announcement.getNode()))
                        : refusal;
            }
            return null;
        }

        private @Nullable String checkSender(String sender) {
            return sender.equals(nodeId) ? null : BootstrapCallPolicy.OTHER_SENDER;
        }
    }
}
