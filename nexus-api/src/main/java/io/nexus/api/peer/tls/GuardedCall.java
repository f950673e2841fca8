package io.nexus.api.peer.tls;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call from another node that is authorized again for every message in either direction, so that an open stream ends
 * when its caller loses the right to it. The service sees a refusal as a cancellation.
 */
public final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    /** Starts the description of every refusal, so that the caller can tell it from an outage. */
    public static final String REFUSED = "it refuses this node: ";

    private final Guard guard;
    private final RefusalLog refusals;
    private final String port;
    private final String subject;
    private volatile boolean refused;
    private boolean closed;

    /** Each method returns the reason to refuse the call, or null. */
    public interface Guard {
        /** Runs at the start of the call and before each message. */
        @Nullable
        String checkCaller();

        @Nullable
        String checkRequest(Object request);
    }

    public GuardedCall(ServerCall<Q, A> call, Guard guard, RefusalLog refusals, String port, String subject) {
        super(call);
        this.guard = guard;
        this.refusals = refusals;
        this.port = port;
        this.subject = subject;
    }

    /** Starts the call, unless the guard refuses the caller. */
    public ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
        return permits(guard.checkCaller())
                ? new GuardedListener(next.startCall(this, headers))
                : new ServerCall.Listener<>() {};
    }

    private boolean permits(@Nullable String refusal) {
        if (refusal != null && !refused) {
            refused = true;
            refusals.record(port, subject, getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), refusal);
            close(Status.PERMISSION_DENIED.withDescription(REFUSED + refusal), new Metadata());
        }
        return !refused;
    }

    // A refusal can close the call while a thread of the service writes to it, and ServerCall is not thread-safe.

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!refused) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (permits(guard.checkCaller())) {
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

    private final class GuardedListener extends SimpleForwardingServerCallListener<Q> {
        GuardedListener(ServerCall.Listener<Q> next) {
            super(next);
        }

        @Override
        public void onMessage(Q request) {
            if (permits(guard.checkCaller()) && permits(guard.checkRequest(request))) {
                super.onMessage(request);
            }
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
