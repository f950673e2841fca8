package io.nexus.api.client.call;

import io.grpc.ClientCall;
import org.jspecify.annotations.Nullable;

/**
 * Lets any thread cancel a gRPC call at any time. gRPC throws if a call is cancelled before it has started, so this
 * class defers an early cancellation until the start.
 */
public final class CallHandle {
    private volatile @Nullable ClientCall<?, ?> call;
    private volatile @Nullable String cancelReason;

    /** Registers the call. Invoke this after the call's {@code start} has returned. */
    public void onStarted(ClientCall<?, ?> started) {
        call = started;
        String reason = cancelReason;
        if (reason != null) {
            started.cancel(reason, null);
        }
    }

    /** Cancels the call now, or as soon as it has started. Idempotent. */
    public void cancel(String reason) {
        cancelReason = reason;
        ClientCall<?, ?> started = call;
        if (started != null) {
            started.cancel(reason, null);
        }
    }
}
