package io.nexus.api.transport.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Gives every call a {@link System#nanoTime} deadline: the client's, capped at the maximum, or else the default. */
public final class DeadlineInterceptor implements ServerInterceptor {
    private static final Context.Key<Long> DEADLINE_NANOS = Context.key("nexus-deadline-nanos");

    private final long defaultNanos;
    private final long maxNanos;
    private final Meters meters;

    public DeadlineInterceptor(Duration defaultTimeout, Duration maxTimeout, Meters meters) {
        this.defaultNanos = defaultTimeout.toNanos();
        this.maxNanos = maxTimeout.toNanos();
        this.meters = meters;
    }

    /** Returns the deadline of the call that the current thread is handling. */
    static long deadlineNanos() {
        Long deadline = DEADLINE_NANOS.get();
        if (deadline == null) {
            throw new IllegalStateException("DeadlineInterceptor is not installed.");
        }
        return deadline;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Deadline clientDeadline = Context.current().getDeadline();
        // Streaming calls such as a watch normally have no deadline, so they are not counted.
        if (clientDeadline == null && call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            meters.counter(MetricNames.DEADLINE_DEFAULTED).inc();
        }
        long remainingNanos = clientDeadline == null
                ? defaultNanos
                : Math.min(maxNanos, clientDeadline.timeRemaining(TimeUnit.NANOSECONDS));
        Context context = Context.current().withValue(DEADLINE_NANOS, System.nanoTime() + remainingNanos);
        return Contexts.interceptCall(context, call, headers, next);
    }
}
