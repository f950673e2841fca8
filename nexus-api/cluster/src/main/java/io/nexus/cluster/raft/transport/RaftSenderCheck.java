package io.nexus.cluster.raft.transport;

import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.TlsCaller;
import io.nexus.cluster.raft.workaround.RecipientCheck;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets a Raft message on a TLS connection reach Ratis only if the caller's certificate identifies the member that the
 * message names as its sender. A refusal has the status UNAVAILABLE, because this node may not know a new member yet.
 * Plaintext calls, which the port accepts only during a migration, are left to {@link RaftSourceCheck}.
 */
final class RaftSenderCheck extends ServerTransportFilter implements ServerInterceptor {
    static final String PORT = "raft";
    private static final Attributes.Key<TlsCaller> CALLER = Attributes.Key.create("nexus-tls-caller");

    private final PeerTls tls;

    RaftSenderCheck(PeerTls tls) {
        this.tls = tls;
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
        RefusableCall<Q, A> refusable = new RefusableCall<>(call);
        return new CheckingListener<>(next.startCall(refusable, headers), refusable, caller);
    }

    /**
     * Drops the replies that Ratis sends from other threads after a refusal has closed the call. Ratis has a shaded copy of gRPC,
     * so this class can share no code with its counterpart in {@code io.nexus.cluster.peer.call}.
     */
    private static final class RefusableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean closed;

        RefusableCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    private final class CheckingListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final TlsCaller caller;
        private boolean refused;

        CheckingListener(ServerCall.Listener<Q> next, ServerCall<Q, ?> call, TlsCaller caller) {
            super(next);
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            RaftRpcRequestProto header = RecipientCheck.header(message);
            String refusal = header == null
                    ? "the message names no sender"
                    : caller.refusal(header.getRequestorId().toStringUtf8());
            if (refusal == null) {
                super.onMessage(message);
                return;
            }
            refused = true;
            tls.refusals()
                    .record(PORT, caller.subject(), call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), refusal);
            call.close(Status.UNAVAILABLE.withDescription("The sender is refused: " + refusal), new Metadata());
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onComplete() {
            if (refused) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
