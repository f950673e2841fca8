package io.nexus.api.client.security;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Replaces gRPC's status for a failed handshake with UNAVAILABLE and a {@link HandshakeException}. It leaves a call
 * alone once that has reached a connection, because gRPC uses the same words for a connection that breaks later.
 */
public final class HandshakeErrorInterceptor implements ClientInterceptor {
    private final String node;
    private final boolean tls;
    private final boolean mayHaveCertificate;

    /**
     * Creates the interceptor for one channel.
     *
     * @param node the address to name in messages
     * @param mayHaveCertificate false if the client is known to have no certificate
     */
    public HandshakeErrorInterceptor(String node, boolean tls, boolean mayHaveCertificate) {
        this.node = node;
        this.tls = tls;
        this.mayHaveCertificate = mayHaveCertificate;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ConnectionTracer tracer = new ConnectionTracer();
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withStreamTracerFactory(tracer))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(tracer.connected ? status : explain(status), trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private Status explain(Status status) {
        Status.Code code = status.getCode();
        if (code != Status.Code.UNAVAILABLE && code != Status.Code.INTERNAL && code != Status.Code.UNKNOWN) {
            return status;
        }
        HandshakeDiagnosis diagnosis = new HandshakeDiagnosis(status);
        String message = tls ? diagnosis.forTls(node, mayHaveCertificate) : diagnosis.forPlaintext(node);
        return message == null
                ? status
                : Status.UNAVAILABLE
                        .withDescription(message)
                        .withCause(new HandshakeException(message, status.getCause()));
    }

    private static final class ConnectionTracer extends ClientStreamTracer.Factory {
        volatile boolean connected;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transportAttributes, Metadata sentHeaders) {
                    connected = true;
                }
            };
        }
    }
}
