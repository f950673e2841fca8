package io.nexus.server.transport.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Gives every call a {@link System#nanoTime} deadline: the client's, capped at the maximum, or else the default. */
public final class CallDeadlines {
    private final long defaultNanos;
    private final long maxNanos;
    private final Meters meters;

    public CallDeadlines(Duration defaultTimeout, Duration maxTimeout, Meters meters) {
        this.defaultNanos = defaultTimeout.toNanos();
        this.maxNanos = maxTimeout.toNanos();
        this.meters = meters;
    }

    /** Returns the deadline of the call that the current thread is starting. */
    long deadlineNanos(MethodDescriptor<?, ?> method) {
        Deadline clientDeadline = Context.current().getDeadline();
        // Streaming calls such as a watch normally have no deadline, so they are not counted.
        if (clientDeadline == null && method.getType().serverSendsOneMessage()) {
            meters.counter(MetricNames.DEADLINE_DEFAULTED).inc();
        }
        long remainingNanos = clientDeadline == null
                ? defaultNanos
                : Math.min(maxNanos, clientDeadline.timeRemaining(TimeUnit.NANOSECONDS));
        return System.nanoTime() + remainingNanos;
    }
}
