package io.nexus.server.transport.grpc;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.access.AuditDetails;
import io.nexus.server.access.AuditEvent;
import io.nexus.server.access.ClientRequest;
import io.nexus.server.access.CredentialHeader;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link AccessControl} to every gRPC call. A refused call never reaches its service. A server stream ends at
 * its next message after its credential has expired or was revoked.
 */
public final class AccessInterceptor implements ServerInterceptor {
    private static final Context.Key<AdmittedCall> CALL = Context.key("nexus-admission");

    private static final List<Metadata.Key<String>> HEADER_KEYS = Stream.of(CredentialHeader.values())
            .map(header -> Metadata.Key.of(header.headerName(), Metadata.ASCII_STRING_MARSHALLER))
            .toList();

    private static final List<Metadata.Key<String>> FORWARDING_KEYS = ClientRequest.FORWARDING_HEADERS.stream()
            .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
            .toList();

    private final AccessControl access;
    private final ToLongFunction<MethodDescriptor<?, ?>> deadlines;

    /** One context value holds both, because gRPC attaches and detaches each further context at every event of a call. */
    private record AdmittedCall(Admission admission, long deadlineNanos) {}

    /** Creates an interceptor for services that never ask for a {@link #context()}, such as health and reflection. */
    AccessInterceptor(AccessControl access) {
        this.access = access;
        this.deadlines = method -> System.nanoTime();
    }

    public AccessInterceptor(AccessControl access, CallDeadlines deadlines) {
        this.access = access;
        this.deadlines = deadlines::deadlineNanos;
    }

    private static AdmittedCall currentCall() {
        return Objects.requireNonNull(CALL.get(), "AccessInterceptor is not installed.");
    }

    /** Returns the admission of the call that the current thread is handling. */
    static Admission admission() {
        return currentCall().admission();
    }

    /** Returns the scope of the call that the current thread is handling. */
    static Scope scope() {
        return admission().scope();
    }

    /** Like {@link #context()}, with a deadline other than the call's. */
    public static CallContext context(long deadlineNanos) {
        return admission().context(deadlineNanos);
    }

    /** Creates the context of the call that the current thread is handling. */
    public static CallContext context() {
        AdmittedCall call = currentCall();
        return call.admission().context(call.deadlineNanos());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        Admission admission = access.admit(method.getFullMethodName(), new GrpcRequest(call, headers));
        Problem refusal = admission.refusal();
        if (refusal != null) {
            admission.finish(refusal.reason().name(), Map::of);
            close(call, refusal);
            return new ServerCall.Listener<>() {};
        }
        Context context = Context.current().withValue(CALL, new AdmittedCall(admission, deadlines.applyAsLong(method)));
        if (!admission.mayBeAudited()
                && !admission.needsAdmin()
                && method.getType() != MethodDescriptor.MethodType.SERVER_STREAMING) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        ObservedCall<Q, R> observed = new ObservedCall<>(call, admission);
        return observed.observe(Contexts.interceptCall(context, observed, headers, next));
    }

    private static void close(ServerCall<?, ?> call, Problem problem) {
        StatusRuntimeException error = GrpcErrors.of(problem);
        call.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
    }

    /** Reports a call's request and result to the audit log, and ends a server stream whose credential has lapsed. */
    private static final class ObservedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Admission admission;
        private final AtomicBoolean finished = new AtomicBoolean();
        private volatile @Nullable Message request;
        private volatile boolean lapsed;

        ObservedCall(ServerCall<Q, R> call, Admission admission) {
            super(call);
            this.admission = admission;
        }

        ServerCall.Listener<Q> observe(ServerCall.Listener<Q> listener) {
            return new SimpleForwardingServerCallListener<>(listener) {
                @Override
                public void onMessage(Q message) {
                    if (request == null && message instanceof Message first) {
                        request = first;
                    }
                    super.onMessage(message);
                }

                /** This starts a call with one request, which the client may have held back since its admission. */
                @Override
                public void onHalfClose() {
                    if (!getMethodDescriptor().getType().clientSendsOneMessage() || !closeIfLapsed()) {
                        super.onHalfClose();
                    }
                }

                @Override
                public void onCancel() {
                    finish(Status.Code.CANCELLED.name());
                    super.onCancel();
                }

                /** The service did not close a lapsed call itself, so it must see a cancellation to clean up. */
                @Override
                public void onComplete() {
                    finish(Reason.OUTCOME_UNKNOWN.name()); // If the service threw, gRPC has closed the call itself.
                    if (lapsed) {
                        super.onCancel();
                    } else {
                        super.onComplete();
                    }
                }
            };
        }

        @Override
        public void sendMessage(R message) {
            if (lapsed) {
                return;
            }
            if (getMethodDescriptor().getType() != MethodDescriptor.MethodType.SERVER_STREAMING || !closeIfLapsed()) {
                super.sendMessage(message);
            }
        }

        private boolean closeIfLapsed() {
            Problem lapse = admission.recheck();
            if (lapse != null) {
                lapsed = true;
                finish(lapse.reason().name());
                AccessInterceptor.close(delegate(), lapse);
            }
            return lapse != null;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!lapsed) {
                finish(
                        status.isOk()
                                ? AuditEvent.OK
                                : Objects.requireNonNullElse(
                                        GrpcErrors.reason(status, trailers),
                                        status.getCode().name()));
                super.close(status, trailers);
            }
        }

        private void finish(String result) {
            if (finished.compareAndSet(false, true)) {
                Message message = request;
                admission.finish(
                        result,
                        () -> message == null
                                ? Map.of()
                                : new AuditDetails().add(message).toMap());
            }
        }
    }

    private record GrpcRequest(ServerCall<?, ?> call, Metadata headers) implements ClientRequest {
        @Override
        public @Nullable String header(CredentialHeader header) {
            return headers.get(HEADER_KEYS.get(header.ordinal()));
        }

        @Override
        public X509Certificate @Nullable [] certificates() {
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            if (session == null) {
                return null;
            }
            try {
                Certificate[] chain = session.getPeerCertificates();
                return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
            } catch (SSLPeerUnverifiedException e) {
                return null;
            }
        }

        @Override
        public InetAddress source() {
            return ((InetSocketAddress)
                            Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
                    .getAddress();
        }

        @Override
        public @Nullable String authority() {
            return call.getAuthority();
        }

        @Override
        public boolean isForwarded() {
            for (Metadata.Key<String> key : FORWARDING_KEYS) { // every call asks, so a stream would cost too much
                if (headers.containsKey(key)) {
                    return true;
                }
            }
            return false;
        }
    }
}
