package io.nexus.api.client.call;

import io.grpc.Status;
import io.nexus.api.client.node.NameLookup;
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
    private static final long PAUSE_NANOS_FIRST = 50_000_000;
    private static final long PAUSE_NANOS_MAX = 800_000_000;

    private final NodeSet nodes;
    private final NameLookup names;
    private final CallRules rules;
    private final CallCounters counters = new CallCounters();
    private final Latencies lookupLatencies = new Latencies();
    private final Backoff backoff = new Backoff(
            PAUSE_NANOS_FIRST,
            PAUSE_NANOS_MAX,
            () -> ThreadLocalRandom.current().nextDouble());
    private final AtomicInteger underWay = new AtomicInteger();
    private final Set<Attempts<?, ?>> open = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "nexus-client-timer");
        thread.setDaemon(true);
        return thread;
    });
    private volatile boolean closed;

    public Caller(NodeSet nodes, NameLookup names, CallRules rules) {
        this.nodes = nodes;
        this.names = names;
        this.rules = rules;
    }

    /**
     * Starts a call.
     *
     * @param timeoutNanos the time limit for all attempts and backoff
     * @return an action that cancels the call, after which nothing more is sent and the callback does not run
     */
    public <Q, R> Runnable call(CallSpec<Q, R> spec, long timeoutNanos, CallEnd<R> end) {
        Failure refusal = enter();
        if (refusal != null) {
            end.failed(refusal);
            return () -> {};
        }
        return goOn(spec, timeoutNanos, end);
    }

    /**
     * Like {@link #call}, for a call that already holds a permit from {@link #enter}. The permit is released when the
     * call finishes.
     */
    public <Q, R> Runnable goOn(CallSpec<Q, R> spec, long timeoutNanos, CallEnd<R> end) {
        Attempts<Q, R> attempts = new Attempts<>(this, spec, System.nanoTime() + timeoutNanos, end);
        open.add(attempts);
        if (!closed) {
            attempts.begin();
        }
        if (closed) {
            attempts.end(closedFailure());
        }
        return attempts::giveUp;
    }

    /**
     * Acquires an in-flight permit, which must be returned with {@link #leave}.
     *
     * @return null on success, or the failure if the client is closed or at its limit
     */
    public @Nullable Failure enter() {
        if (closed) {
            return closedFailure();
        }
        if (underWay.incrementAndGet() <= rules.underWayMax()) {
            return null;
        }
        leave();
        counters.refused.increment();
        return Failure.local(
                Status.Code.UNAVAILABLE,
                Failure.CLIENT_BUSY,
                "The client has reached its limit of " + rules.underWayMax()
                        + " calls in flight. The request was not sent.");
    }

    public void leave() {
        underWay.decrementAndGet();
    }

    public CallCounters counters() {
        return counters;
    }

    /** Returns the number of calls in flight. */
    public int underWay() {
        return underWay.get();
    }

    /** Fails all unary calls with CLIENT_CLOSED. Idempotent and non-blocking. */
    @Override
    public void close() {
        closed = true;
        timer.shutdownNow();
        List.copyOf(open).forEach(attempts -> attempts.end(closedFailure()));
    }

    /* --------------- Shared by calls and watches --------------- */

    NodeSet nodes() {
        return nodes;
    }

    NameLookup names() {
        return names;
    }

    Latencies lookupLatencies() {
        return lookupLatencies;
    }

    /** Returns the time limit of one attempt. */
    public long attemptNanos() {
        return rules.attemptTimeout().toNanos();
    }

    Backoff backoff() {
        return backoff;
    }

    /**
     * Resolves host names again and retries failed connections, in the background. Called after every known node has
     * failed.
     */
    public void lookAround() {
        later(
                () -> {
                    names.again();
                    nodes.reconnect(System.nanoTime());
                },
                0);
    }

    /** Returns the jittered backoff after the given number of failed rounds, which is at least 1. */
    public long pauseNanos(int rounds) {
        return backoff.pauseNanos(rounds, 0);
    }

    /** Returns the delay after which a read is hedged, or 0 if it must not be hedged. */
    long hedgeNanos() {
        if (rules.hedgeShare() == 0 || counters.hedges.sum() > rules.hedgeShare() * counters.lookups.sum()) {
            return 0;
        }
        return lookupLatencies.p95Nanos();
    }

    /**
     * Schedules a non-blocking task on the timer. Does nothing once the client is closed, because its calls have then
     * finished.
     */
    public void later(Runnable task, long nanos) {
        try {
            timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    void over(Attempts<?, ?> attempts) {
        open.remove(attempts);
        leave();
    }

    private static Failure closedFailure() {
        return Failure.local(Status.Code.CANCELLED, Failure.CLIENT_CLOSED, "The client is closed.");
    }
}
