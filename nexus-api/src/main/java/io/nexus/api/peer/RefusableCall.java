package io.nexus.api.peer;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import java.util.Objects;

/** A call that can be closed without the knowledge of its service, which may be sending on another thread. */
public final class RefusableCall<R> extends SimpleForwardingServerCall<Object, R> {
    private Runnable beforeClose = () -> {};
    private boolean closed;
    private volatile boolean refused;

    RefusableCall(ServerCall<Object, R> call) {
        super(call);
    }

    /** Sets an action that runs just before the service or a refusal closes the call. It must not block. */
    public synchronized void beforeClose(Runnable action) {
        beforeClose = action;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!refused) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!refused) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!refused) {
            closed = true;
            beforeClose.run();
            super.close(status, trailers);
        }
    }

    /**
     * Logs the error and closes the call with it. The service then sees a cancellation. Only the first refusal counts.
     */
    public synchronized void refuse(StatusRuntimeException error) {
        if (refused) {
            return;
        }
        RefusedMessageLog.SHARED.record(getMethodDescriptor().getFullMethodName() + " from "
                + getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + ": "
                + error.getStatus().getDescription());
        refused = true;
        if (!closed) {
            beforeClose.run();
            super.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        }
    }

    /** Returns a listener that refuses the call if a {@link Problem} arrives in place of a message. */
    ServerCall.Listener<Object> listen(ServerCall.Listener<Object> service) {
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Object message) {
                if (refused) {
                    return;
                }
                if (message instanceof Problem problem) {
                    refuse(GrpcErrors.of(problem));
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }

            /** The service did not close a refused call itself, so it must see a cancellation to clean up. */
            @Override
            public void onComplete() {
                if (refused) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }
}
