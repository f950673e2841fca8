package io.nexus.cluster.peer.call;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call that can be closed without the knowledge of its service, which may be sending on another thread. The methods are
 * synchronized because {@link ServerCall} is not thread-safe.
 */
public class RefusableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Consumer<String> log;
    private Runnable beforeClose = () -> {};
    private boolean closed;
    private volatile boolean refused;

    /** @param log receives the description of the first refusal */
    public RefusableCall(ServerCall<Q, A> call, Consumer<String> log) {
        super(call);
        this.log = log;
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
    public synchronized void sendMessage(A message) {
        if (!refused) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            beforeClose.run();
            super.close(status, trailers);
        }
    }

    /**
     * Logs the error and closes the call with it. The service then sees a cancellation. Only the first refusal counts.
     */
    public synchronized void refuse(StatusRuntimeException error) {
        if (!refused) {
            refused = true;
            log.accept(String.valueOf(error.getStatus().getDescription()));
            close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        }
    }

    /** Refuses the call unless the error is null. Returns false if the call has been refused, now or earlier. */
    protected final boolean passes(@Nullable StatusRuntimeException error) {
        if (error != null) {
            refuse(error);
        }
        return !refused;
    }

    /**
     * Returns a listener that checks each request before the service gets it.
     *
     * @param check returns the error with which to refuse the call, or null
     */
    public ServerCall.Listener<Q> listen(
            ServerCall.Listener<Q> service, Function<Q, @Nullable StatusRuntimeException> check) {
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q request) {
                if (!refused && passes(check.apply(request))) {
                    super.onMessage(request);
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
