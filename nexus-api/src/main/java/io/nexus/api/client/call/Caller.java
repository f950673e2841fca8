package io.nexus.api.client.call;

import io.grpc.Status;
import io.nexus.api.client.node.HostResolver;
import io.nexus.api.client.node.NodeSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Starts a client's unary calls and owns what they share: the in-flight limit, the timer, backoff and counters.
 *
 * <p>Thread-safe and non-blocking. A call's callback runs once: on a network thread, on the timer, or on the calling
 * thread if the call is refused immediately.
 */
public final class Caller implements AutoCloseable {
    private static final long INITIAL_BACKOFF_NANOS = 50_000_000;
    private static final long MAX_BACKOFF_NANOS = 800_000_000;

    private final NodeSet nodes;
    private final HostResolver resolver;
    private final CallLimits limits;
    private final CallCounters counters = new CallCounters();
    private final LatencyWindow lookupLatencies = new LatencyWindow();
    private final Backoff backoff = new Backoff(
            INITIAL_BACKOFF_NANOS,
            MAX_BACKOFF_NANOS,
            () -> ThreadLocalRandom.current().nextDouble());
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Set<RetryingCall<?, ?>> activeCalls = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "nexus-client-timer");
        thread.setDaemon(true);
        return thread;
    });
    private volatile boolean closed;

    public Caller(NodeSet nodes, HostResolver resolver, CallLimits limits) {
        this.nodes = nodes;
        this.resolver = resolver;
        this.limits = limits;
    }

    /**
     * Starts a call.
     *
     * @param timeoutNanos the time limit for all attempts and backoff
     * @return an action that cancels the call, after which nothing more is sent and the callback does not run
     */
    public <Q, R> Runnable call(CallSpec<Q, R> spec, long timeoutNanos, CallCallback<R> callback) {
        Failure refusal = acquirePermit();
        if (refusal != null) {
            callback.onFailure(refusal);
            return () -> {};
        }
        return callWithPermit(spec, timeoutNanos, callback);
    }

    /**
     * Like {@link #call}, for a call that already holds a permit from {@link #acquirePermit}. The permit is released
     * when the call finishes.
     */
    public <Q, R> Runnable callWithPermit(CallSpec<Q, R> spec, long timeoutNanos, CallCallback<R> callback) {
        RetryingCall<Q, R> call = new RetryingCall<>(this, spec, System.nanoTime() + timeoutNanos, callback);
        activeCalls.add(call);
        if (!closed) {
            call.start();
        }
        if (closed) {
            call.fail(closedFailure());
        }
        return call::cancel;
    }

    /**
     * Acquires an in-flight permit, which must be returned with {@link #releasePermit}.
     *
     * @return null on success, or the failure if the client is closed or at its limit
     */
    public @Nullable Failure acquirePermit() {
        if (closed) {
            return closedFailure();
        }
        if (inFlight.incrementAndGet() <= limits.maxInFlight()) {
            return null;
        }
        releasePermit();
        counters.refused.increment();
        return Failure.local(
                Status.Code.UNAVAILABLE,
                Failure.CLIENT_BUSY,
                "The client has reached its limit of " + limits.maxInFlight()
                        + " calls in flight. The request was not sent.");
    }

    public void releasePermit() {
        inFlight.decrementAndGet();
    }

    public CallCounters counters() {
        return counters;
    }

    /** Returns the number of calls in flight. */
    public int inFlight() {
        return inFlight.get();
    }

    /** Fails all unary calls with CLIENT_CLOSED. Idempotent and non-blocking. */
    @Override
    public void close() {
        closed = true;
        timer.shutdownNow();
        List.copyOf(activeCalls).forEach(call -> call.fail(closedFailure()));
    }

    /* --------------- Shared by calls and watches --------------- */

    NodeSet nodes() {
        return nodes;
    }

    HostResolver resolver() {
        return resolver;
    }

    LatencyWindow lookupLatencies() {
        return lookupLatencies;
    }

    /** Returns the time limit of one attempt. */
    public long attemptTimeoutNanos() {
        return limits.attemptTimeout().toNanos();
    }

    Backoff backoff() {
        return backoff;
    }

    /**
     * Resolves host names again and retries failed connections, in the background. Called after every known node has
     * failed.
     */
    public void refreshNodes() {
        schedule(
                () -> {
                    resolver.scheduleResolution();
                    nodes.reconnect(System.nanoTime());
                },
                0);
    }

    /** Returns the jittered backoff after the given number of failed rounds, which is at least 1. */
    public long backoffNanos(int rounds) {
        return backoff.delayNanos(rounds, 0);
    }

    /** Returns the delay after which a read is hedged, or 0 if it must not be hedged. */
    long hedgeDelayNanos() {
        if (limits.hedgeShare() == 0 || counters.hedges.sum() > limits.hedgeShare() * counters.lookups.sum()) {
            return 0;
        }
        return lookupLatencies.p95Nanos();
    }

    /**
     * Schedules a non-blocking task on the timer. Does nothing once the client is closed, because its calls have then
     * finished.
     */
    public void schedule(Runnable task, long delayNanos) {
        try {
            var unused = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    void onFinished(RetryingCall<?, ?> call) {
        activeCalls.remove(call);
        releasePermit();
    }

    private static Failure closedFailure() {
        return Failure.local(Status.Code.CANCELLED, Failure.CLIENT_CLOSED, "The client is closed.");
    }
}
