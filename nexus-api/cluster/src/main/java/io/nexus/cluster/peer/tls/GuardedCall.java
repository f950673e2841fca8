package io.nexus.cluster.peer.tls;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.cluster.peer.call.RefusableCall;
import org.jspecify.annotations.Nullable;

/**
 * A call from another node that is authorized again for every message in either direction, so that an open stream ends
 * when its caller loses the right to it. The service sees a refusal as a cancellation.
 */
public final class GuardedCall<Q, A> extends RefusableCall<Q, A> {
    /** Starts the description of every refusal, so that the caller can tell it from an outage. */
    public static final String REFUSED = "it refuses this node: ";

    private final Guard guard;

    /** Each method returns the reason to refuse the call, or null. */
    public interface Guard {
        /** Runs at the start of the call and before each message. */
        @Nullable
        String checkCaller();

        @Nullable
        String checkRequest(Object request);
    }

    public GuardedCall(ServerCall<Q, A> call, Guard guard, RefusalLog refusals, String port, String subject) {
        super(
                call,
                description -> refusals.record(
                        port,
                        subject,
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        description.replace(REFUSED, "")));
        this.guard = guard;
    }

    /** Starts the call, unless the guard refuses the caller. */
    public ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
        return passes(denial(guard.checkCaller()))
                ? listen(next.startCall(this, headers), this::check)
                : new ServerCall.Listener<>() {};
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (passes(denial(guard.checkCaller()))) {
            super.sendMessage(message);
        }
    }

    private @Nullable StatusRuntimeException check(Q request) {
        String ofCaller = guard.checkCaller();
        return denial(ofCaller != null ? ofCaller : guard.checkRequest(request));
    }

    private static @Nullable StatusRuntimeException denial(@Nullable String reason) {
        return reason == null
                ? null
                : Status.PERMISSION_DENIED.withDescription(REFUSED + reason).asRuntimeException();
    }
}
