package io.nexus.api.client.call;

import io.grpc.Status;
import io.nexus.api.client.call.CallSpec.RetryMode;
import io.nexus.api.client.call.Failure.Kind;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.security.HandshakeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call through its attempts until it succeeds, is rejected or reaches its deadline. Attempts run in rounds:
 * each node is tried once, starting with the leader if it is known, and exponential backoff separates the rounds. An
 * OVERLOADED response ends the round at once, because other nodes would forward to the same leader. So does
 * RATE_LIMITED, because the client must slow down instead of moving its load to another node.
 *
 * <p>Once one attempt of a write has an unknown outcome, a later attempt that had no effect does not change that: the
 * call's outcome stays unknown.
 *
 * <p>Thread-safe: events arrive from the application, the network and the timer. The lock is never held while a
 * callback runs.
 *
 * <p>gRPC's own retries cannot replace this class, because they neither choose nodes nor track unknown outcomes.
 */
final class RetryingCall<Q, R> implements Attempt.Listener<Q, R>, Runnable {
    /** Error reasons that concern the whole node, which is then avoided for all calls. */
    private static final Set<String> NODE_WIDE_REASONS = Set.of("OVERLOADED", "NODE_STARTING", "NODE_STOPPING");

    /** Polling interval while host names are being resolved and no node is known. */
    private static final long RESOLVE_POLL_NANOS = 20_000_000;

    /** A shorter attempt would rarely get a response, and would turn NOT_DONE into UNKNOWN. */
    private static final long MIN_ATTEMPT_NANOS = 20_000_000;

    private final Caller caller;
    private final CallSpec<Q, R> spec;
    private final long startNanos;
    private final long deadlineNanos;
    private final CallCallback<R> callback;

    private final Set<NodeLink> tried = new HashSet<>();
    private final List<Attempt<Q, R>> inFlight = new ArrayList<>();
    private int attemptCount;
    private int rounds;
    private long retryAfterNanos;
    private boolean possiblyApplied;
    private boolean finished;
    private @Nullable Attempt<Q, R> hedge;
    private @Nullable Failure lastNodeFailure;

    RetryingCall(Caller caller, CallSpec<Q, R> spec, long deadlineNanos, CallCallback<R> callback) {
        this.caller = caller;
        this.spec = spec;
        CallSpec.PriorAttempt prior = spec.priorAttempt();
        this.startNanos = prior == null ? System.nanoTime() : prior.sentNanos();
        this.deadlineNanos = deadlineNanos;
        this.callback = callback;
        this.possiblyApplied = spec.possiblyApplied();
    }

    /** Starts the call. A prior attempt on a stream counts as the first attempt. */
    void start() {
        CallSpec.PriorAttempt prior = spec.priorAttempt();
        if (prior == null) {
            run();
        } else {
            handleFailure(null, prior.link(), prior.failure());
        }
    }

    /** Sends the next attempt. */
    @Override
    public void run() {
        Attempt<Q, R> attempt;
        long timeoutNanos;
        boolean first;
        synchronized (this) {
            if (finished) {
                return;
            }
            long now = System.nanoTime();
            NodeLink link = selectNode(now);
            if (link == null) {
                caller.schedule(this::retryAfterResolution, RESOLVE_POLL_NANOS);
                return;
            }
            first = attemptCount == 0;
            attempt = newAttempt(link);
            timeoutNanos = attemptTimeoutNanos(now);
        }
        send(attempt, timeoutNanos);
        if (first && spec.retryMode() == RetryMode.READ) {
            scheduleHedge();
        }
    }

    private void send(Attempt<Q, R> attempt, long timeoutNanos) {
        attempt.start(spec.method(), request(), timeoutNanos);
    }

    /**
     * Returns the request to send. Once an earlier attempt may have been applied, the request carries its retry age.
     */
    private synchronized Q request() {
        boolean isRetry = possiblyApplied
                || ((attemptCount > 1 || spec.priorAttempt() != null) && RetryFields.isRetry(spec.request()));
        return isRetry ? RetryFields.withRetryAge(spec.request(), System.nanoTime() - startNanos) : spec.request();
    }

    private synchronized Attempt<Q, R> newAttempt(NodeLink link) {
        tried.add(link);
        Attempt<Q, R> attempt = new Attempt<>(link, this);
        inFlight.add(attempt);
        caller.counters().attempts.increment();
        if (attemptCount++ > 0 || spec.priorAttempt() != null) {
            caller.counters().retries.increment();
        }
        return attempt;
    }

    private @Nullable NodeLink selectNode(long now) {
        Route route = spec.route();
        NodeLink leader = route == null ? null : route.preferredNode();
        boolean direct = leader != null && !tried.contains(leader) && leader.avoidedNanos(now) == 0;
        NodeLink link = direct ? leader : caller.nodes().pick(tried, now);
        if (route != null && link != null && spec.retryMode() != RetryMode.READ) {
            (direct || link == leader ? caller.counters().direct : caller.counters().fallback).increment();
        }
        return link;
    }

    private long attemptTimeoutNanos(long now) {
        long remainingNanos = Math.max(1, deadlineNanos - now);
        return caller.nodes().all().size() == 1
                ? remainingNanos
                : Math.min(remainingNanos, caller.attemptTimeoutNanos());
    }

    private void retryAfterResolution() {
        caller.refreshNodes();
        if (System.nanoTime() - deadlineNanos < 0) {
            run();
        } else {
            String cause = caller.resolver().lastError();
            fail(Failure.local(
                    Status.Code.UNAVAILABLE,
                    "",
                    "Cannot reach a node: "
                            + (cause.isEmpty() ? "The timeout passed before a host name was resolved." : cause)));
        }
    }

    /* --------------- Hedging --------------- */

    private void scheduleHedge() {
        caller.counters().lookups.increment();
        long delayNanos = caller.hedgeDelayNanos();
        if (delayNanos > 0) {
            caller.schedule(this::sendHedge, delayNanos);
        }
    }

    private void sendHedge() {
        Attempt<Q, R> second;
        long timeoutNanos;
        synchronized (this) {
            long now = System.nanoTime();
            NodeLink link = finished || attemptCount != 1 || inFlight.isEmpty()
                    ? null
                    : caller.nodes().pick(tried, now);
            if (link == null || link.avoidedNanos(now) > 0) {
                return;
            }
            second = newAttempt(link);
            hedge = second;
            timeoutNanos = attemptTimeoutNanos(now);
        }
        caller.counters().hedges.increment();
        send(second, timeoutNanos);
    }

    /* --------------- Attempt results --------------- */

    @Override
    public void onResponse(Attempt<Q, R> attempt, R value) {
        if (spec.retryMode() == RetryMode.READ) {
            caller.lookupLatencies().add(attempt.elapsedNanos());
        }
        boolean wonByHedge;
        synchronized (this) {
            inFlight.remove(attempt);
            wonByHedge = attempt == hedge;
        }
        if (finish(Attempt::discard)) {
            if (wonByHedge) {
                caller.counters().hedgesWon.increment();
            }
            callback.onResponse(value, attempt.link);
        }
    }

    @Override
    public void onFailure(Attempt<Q, R> attempt, Failure failure) {
        handleFailure(attempt, attempt.link, failure);
    }

    /**
     * Retries, backs off or fails the call after a failed attempt.
     *
     * @param attempt null for a prior attempt on a stream
     */
    private void handleFailure(@Nullable Attempt<Q, R> attempt, NodeLink link, Failure failure) {
        Failure finalFailure;
        long delayNanos;
        Route route = spec.route();
        if (route != null && failure.isRetryable() && !failure.concernsCredentials()) {
            route.onAttemptFailed();
        }
        synchronized (this) {
            inFlight.remove(attempt);
            tried.add(link);
            if (finished) {
                return;
            }
            if (failure.reportedByNode()
                    || (lastNodeFailure == null && HandshakeException.isCauseOf(failure.cause()))) {
                lastNodeFailure = failure;
            }
            possiblyApplied |= failure.kind() == Kind.UNKNOWN;
            if (!inFlight.isEmpty() && failure.isRetryable()) {
                return; // The other attempt may still succeed.
            }
            delayNanos = nextDelayNanos(link, failure);
            finalFailure = finalFailure(failure, delayNanos);
        }
        if (finalFailure != null) {
            fail(finalFailure);
        } else if (delayNanos == 0) {
            run();
        } else {
            caller.schedule(this, delayNanos);
        }
    }

    /**
     * Returns the delay before the next attempt: 0 within a round, or else the backoff, in which case a new round
     * starts. The caller holds the lock.
     */
    private long nextDelayNanos(NodeLink link, Failure failure) {
        long hint = failure.retryAfter() == null ? 0 : failure.retryAfter().toNanos();
        long now = System.nanoTime();
        if (NODE_WIDE_REASONS.contains(failure.reason())) {
            link.avoid(now, hint);
        }
        retryAfterNanos = retryAfterNanos == 0 ? hint : hint == 0 ? retryAfterNanos : Math.min(retryAfterNanos, hint);
        boolean overloaded =
                failure.reason().equals("OVERLOADED") || failure.reason().equals(Failure.RATE_LIMITED);
        if (!overloaded && caller.nodes().pick(tried, now) != null) {
            return 0;
        }
        rounds++;
        long delayNanos = caller.backoff().delayNanos(rounds, overloaded ? hint : retryAfterNanos);
        tried.clear();
        retryAfterNanos = 0;
        caller.refreshNodes();
        return delayNanos;
    }

    /** Returns the failure that ends the call, or null if the call should be retried. */
    private @Nullable Failure finalFailure(Failure failure, long delayNanos) {
        if (!failure.isRetryable()) {
            return failure;
        }
        boolean timeLeft = System.nanoTime() + delayNanos + MIN_ATTEMPT_NANOS - deadlineNanos < 0;
        boolean allowed = spec.retryMode() != RetryMode.AT_MOST_ONCE || failure.kind() == Kind.NOT_DONE;
        return timeLeft && allowed ? null : reportedFailure(failure);
    }

    /** Chooses the failure to report and its kind. A node's error or a failed handshake is more informative than a local timeout. */
    private Failure reportedFailure(Failure failure) {
        Failure nodeFailure = lastNodeFailure;
        Failure reported = failure.reportedByNode() || nodeFailure == null || failure.kind() != Kind.NOT_DONE
                ? failure
                : nodeFailure;
        if (spec.retryMode() == RetryMode.READ) {
            return reported.withKind(Kind.NOT_DONE, "");
        }
        return possiblyApplied && reported.kind() != Kind.UNKNOWN
                ? reported.withKind(Kind.UNKNOWN, " (An earlier attempt may have been applied.)")
                : reported;
    }

    /* --------------- Completion --------------- */

    /** Fails the call unless it has already finished. */
    void fail(Failure failure) {
        Failure reported;
        synchronized (this) {
            // An attempt that is in flight when the client closes may still be applied.
            possiblyApplied |= !inFlight.isEmpty();
            // A node checks credentials before it looks for a duplicate, so their refusal does not cover earlier
            // attempts.
            boolean mayHideWrite = Failure.isAccessDenied(failure.reason()) && spec.retryMode() != RetryMode.READ;
            reported = failure.kind() == Kind.REJECTED && !(mayHideWrite && possiblyApplied)
                    ? failure
                    : reportedFailure(failure);
        }
        if (finish(Attempt::discard)) {
            callback.onFailure(reported);
        }
    }

    /** Cancels the call without notifying its callback. */
    void cancel() {
        finish(Attempt::cancel);
    }

    /**
     * Marks the call as finished and releases its permit.
     *
     * @param stopAttempt stops each attempt that is still in flight
     * @return false if the call had already finished
     */
    private boolean finish(Consumer<Attempt<Q, R>> stopAttempt) {
        List<Attempt<Q, R>> others;
        synchronized (this) {
            if (finished) {
                return false;
            }
            finished = true;
            others = List.copyOf(inFlight);
            inFlight.clear();
        }
        others.forEach(stopAttempt);
        caller.onFinished(this);
        return true;
    }
}
