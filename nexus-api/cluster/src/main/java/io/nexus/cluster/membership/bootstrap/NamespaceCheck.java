package io.nexus.cluster.membership.bootstrap;

import com.google.common.base.Ascii;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nexus.api.v1.ClusterServiceGrpc;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a blank node out of this node's cluster if their {@code clset.namespace} differs. As an interceptor it checks
 * Join calls, before they spend their token. Thread-safe.
 *
 * <p>The namespace is not stored, and members never compare it with each other: the first release ignored the key, so
 * the members of an existing cluster may disagree.
 */
public final class NamespaceCheck implements ServerInterceptor {
    /** Carries the namespace of the node that calls Join. */
    static final Metadata.Key<String> HEADER = Metadata.Key.of("nexus-namespace", Metadata.ASCII_STRING_MARSHALLER);

    private static final Logger log = LoggerFactory.getLogger(NamespaceCheck.class);
    private static final int MAX_NAMESPACE_LENGTH = 128;

    private final String namespace;
    private final AtomicReference<String> lastLogged = new AtomicReference<>("");

    public NamespaceCheck(String namespace) {
        this.namespace = namespace;
    }

    /** Returns the reason to refuse a new node, and logs it unless it repeats the previous refusal. */
    Optional<String> refusal(String newNode, String theirs) {
        if (namespace.equals(theirs)) {
            return Optional.empty();
        }
        String reason = "clset.namespace is " + namespace + " in this cluster but "
                + Ascii.truncate(theirs, MAX_NAMESPACE_LENGTH, "...")
                + " on the new node. Configure the same value on the new node, or point it to its own cluster";
        String logged = newNode + ": " + reason;
        if (!logged.equals(lastLogged.getAndSet(logged))) {
            log.atWarn().log("Refused {}", logged);
        }
        return Optional.of(reason);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        String theirs = headers.get(HEADER); // Join is a public call, whose message has no namespace
        Optional<String> refusal = theirs != null
                        && method.equals(ClusterServiceGrpc.getJoinMethod().getFullMethodName())
                ? refusal("a join from " + call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), theirs)
                : Optional.empty();
        if (refusal.isEmpty()) {
            return next.startCall(call, headers);
        }
        call.close(Status.FAILED_PRECONDITION.withDescription(refusal.get()), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
