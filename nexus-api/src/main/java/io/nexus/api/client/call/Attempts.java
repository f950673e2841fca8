package io.nexus.api.client.call;

import io.grpc.Status;
import io.nexus.api.client.call.CallSpec.Repeat;
import io.nexus.api.client.call.Failure.Kind;
import io.nexus.api.client.node.NodeLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call through its attempts until it succeeds, is rejected or reaches its deadline. Attempts run in rounds:
 * each node is tried once, starting with the leader if it is known, and exponential backoff separates the rounds. An
 * OVERLOADED response ends the round at once, because other nodes would forward to the same leader.
 *
 * <p>Once one attempt of a write has an unknown outcome, a later attempt that had no effect does not change that: the
 * call's outcome stays unknown.
 *
 * <p>Thread-safe: events arrive from the application, the network and the timer. The lock is never held while a
 * callback runs.
 */
final class Attempts<Q, R> implements Attempt.End<Q, R>, Runnable {
    /** Error reasons that concern the whole node, which is then avoided for all calls. */
    private static final Set<String> LEFT_ALONE = Set.of("OVERLOADED", "NODE_STARTING", "NODE_STOPPING");

    /** Polling interval while host names are being resolved and no node is known. */
    private static final long NAMES_NANOS = 20_000_000;

    /** A shorter attempt would rarely get a response, and would turn NOT_DONE into UNKNOWN. */
    private static final long ATTEMPT_NANOS_MIN = 20_000_000;

    private final Caller caller;
    private final CallSpec<Q, R> spec;
    private final long startNanos;
    private final long deadlineNanos;
    private final CallEnd<R> onEnd;

    private final Set<NodeLink> tried = new HashSet<>();
    private final List<Attempt<Q, R>> running = new ArrayList<>();
    private int sent;
    private int rounds;
    private long hintNanos;
    private boolean perhapsDone;
    private boolean over;
    private @Nullable Attempt<Q, R> hedge;
    private @Nullable Failure wordOfANode;

    Attempts(Caller caller, CallSpec<Q, R> spec, long deadlineNanos, CallEnd<R> onEnd) {
        this.caller = caller;
        this.spec = spec;
        CallSpec.Earlier earlier = spec.earlier();
        this.startNanos = earlier == null ? System.nanoTime() : earlier.sentNanos();
        this.deadlineNanos = deadlineNanos;
        this.onEnd = onEnd;
        this.perhapsDone = spec.perhapsDone();
    }

    /** Starts the call. A prior attempt on a stream counts as the first attempt. */
    void begin() {
        CallSpec.Earlier earlier = spec.earlier();
        if (earlier == null) {
            run();
        } else {
            handleFailure(null, earlier.link(), earlier.failure());
        }
    }

    /** Sends the next attempt. */
    @Override
    public void run() {
        Attempt<Q, R> attempt;
        long nanos;
        boolean first;
        synchronized (this) {
            if (over) {
                return;
            }
            long now = System.nanoTime();
            NodeLink link = next(now);
            if (link == null) {
                caller.later(this::waitForNames, NAMES_NANOS);
                return;
            }
            first = sent == 0;
            attempt = newAttempt(link);
            nanos = attemptNanos(now);
        }
        start(attempt, nanos);
        if (first && spec.repeat() == Repeat.READ) {
            scheduleHedge();
        }
    }

    private void start(Attempt<Q, R> attempt, long nanos) {
        attempt.start(spec.method(), request(), nanos);
    }

    /** States the age of the first attempt once that may have been applied. */
    private synchronized Q request() {
        boolean isRetry = perhapsDone || (sent > 1 && RetryFields.isRetry(spec.request()));
        return isRetry ? RetryFields.aged(spec.request(), System.nanoTime() - startNanos) : spec.request();
    }

    private synchronized Attempt<Q, R> newAttempt(NodeLink link) {
        tried.add(link);
        Attempt<Q, R> attempt = new Attempt<>(link, this);
        running.add(attempt);
        caller.counters().attempts.increment();
        if (sent++ > 0) {
            caller.counters().retries.increment();
        }
        return attempt;
    }

    private @Nullable NodeLink next(long now) {
        Route route = spec.route();
        NodeLink owner = route == null ? null : route.first();
        boolean direct = owner != null && !tried.contains(owner) && owner.avoidedNanos(now) == 0;
        NodeLink link = direct ? owner : caller.nodes().pick(tried, now);
        if (route != null && link != null && spec.repeat() != Repeat.READ) {
            (direct || link == owner ? caller.counters().direct : caller.counters().fallback).increment();
        }
        return link;
    }

    private long attemptNanos(long now) {
        long left = Math.max(1, deadlineNanos - now);
        return caller.nodes().all().size() == 1 ? left : Math.min(left, caller.attemptNanos());
    }

    private void waitForNames() {
        caller.lookAround();
        if (System.nanoTime() - deadlineNanos < 0) {
            run();
        } else {
            end(Failure.local(
                    Status.Code.UNAVAILABLE,
                    "",
                    "Cannot reach a node: " + caller.names().problem()));
        }
    }

    /* --------------- Hedging --------------- */

    private void scheduleHedge() {
        caller.counters().lookups.increment();
        long nanos = caller.hedgeNanos();
        if (nanos > 0) {
            caller.later(this::hedge, nanos);
        }
    }

    private void hedge() {
        Attempt<Q, R> second;
        long nanos;
        synchronized (this) {
            long now = System.nanoTime();
            NodeLink link = over || sent != 1 || running.isEmpty()
                    ? null
                    : caller.nodes().pick(tried, now);
            if (link == null || link.avoidedNanos(now) > 0) {
                return;
            }
            second = newAttempt(link);
            hedge = second;
            nanos = attemptNanos(now);
        }
        caller.counters().hedges.increment();
        start(second, nanos);
    }

    /* --------------- Attempt results --------------- */

    @Override
    public void answered(Attempt<Q, R> attempt, R value) {
        if (spec.repeat() == Repeat.READ) {
            caller.lookupLatencies().add(attempt.tookNanos());
        }
        boolean wonByHedge;
        synchronized (this) {
            running.remove(attempt);
            wonByHedge = attempt == hedge;
        }
        if (finish(Attempt::drop)) {
            if (wonByHedge) {
                caller.counters().hedgesWon.increment();
            }
            onEnd.answered(value, attempt.link);
        }
    }

    @Override
    public void failed(Attempt<Q, R> attempt, Failure failure) {
        handleFailure(attempt, attempt.link, failure);
    }

    /**
     * Retries, backs off or fails the call after a failed attempt.
     *
     * @param attempt null for a prior attempt on a stream
     */
    private void handleFailure(@Nullable Attempt<Q, R> attempt, NodeLink link, Failure failure) {
        Failure verdict;
        long pause;
        Route route = spec.route();
        if (route != null && failure.isWorthRepeating()) {
            route.doubtful();
        }
        synchronized (this) {
            running.remove(attempt);
            tried.add(link);
            if (over) {
                return;
            }
            wordOfANode = failure.byNode() ? failure : wordOfANode;
            perhapsDone |= failure.kind() == Kind.UNKNOWN;
            if (!running.isEmpty() && failure.isWorthRepeating()) {
                return; // The other attempt may still succeed.
            }
            pause = pauseNanos(link, failure);
            verdict = verdict(failure, pause);
        }
        if (verdict != null) {
            end(verdict);
        } else if (pause == 0) {
            run();
        } else {
            caller.later(this, pause);
        }
    }

    /**
     * Returns the delay before the next attempt: 0 within a round, or else the backoff, in which case a new round
     * starts. The caller holds the lock.
     */
    private long pauseNanos(NodeLink link, Failure failure) {
        long hint = failure.retryAfter() == null ? 0 : failure.retryAfter().toNanos();
        long now = System.nanoTime();
        if (LEFT_ALONE.contains(failure.reason())) {
            link.avoid(now, hint);
        }
        hintNanos = hintNanos == 0 ? hint : hint == 0 ? hintNanos : Math.min(hintNanos, hint);
        boolean overloaded = failure.reason().equals("OVERLOADED");
        if (!overloaded && caller.nodes().pick(tried, now) != null) {
            return 0;
        }
        rounds++;
        long pause = caller.backoff().pauseNanos(rounds, overloaded ? hint : hintNanos);
        tried.clear();
        hintNanos = 0;
        caller.lookAround();
        return pause;
    }

    /** Returns the failure that ends the call, or null if the call should be retried. */
    private @Nullable Failure verdict(Failure failure, long pause) {
        if (!failure.isWorthRepeating()) {
            return failure;
        }
        boolean timeLeft = System.nanoTime() + pause + ATTEMPT_NANOS_MIN - deadlineNanos < 0;
        boolean allowed = spec.repeat() != Repeat.IF_NOT_DONE || failure.kind() == Kind.NOT_DONE;
        return timeLeft && allowed ? null : summary(failure);
    }

    /** Chooses the failure to report and its kind. A node's error is more informative than a local timeout. */
    private Failure summary(Failure failure) {
        Failure word = wordOfANode;
        Failure told = failure.byNode() || word == null || failure.kind() != Kind.NOT_DONE ? failure : word;
        if (spec.repeat() == Repeat.READ) {
            return told.as(Kind.NOT_DONE, "");
        }
        return perhapsDone && told.kind() != Kind.UNKNOWN
                ? told.as(Kind.UNKNOWN, " (An earlier attempt may have been applied.)")
                : told;
    }

    /* --------------- Completion --------------- */

    /** Fails the call unless it has already finished. */
    void end(Failure failure) {
        Failure summary;
        synchronized (this) {
            // An attempt that is in flight when the client closes may still be applied.
            perhapsDone |= !running.isEmpty();
            summary = failure.kind() == Kind.REJECTED ? failure : summary(failure);
        }
        if (finish(Attempt::drop)) {
            onEnd.failed(summary);
        }
    }

    /** Cancels the call without notifying its callback. */
    void giveUp() {
        finish(Attempt::giveUp);
    }

    /**
     * Marks the call as finished and releases its permit.
     *
     * @param leave stops each attempt that is still in flight
     * @return false if the call had already finished
     */
    private boolean finish(Consumer<Attempt<Q, R>> leave) {
        List<Attempt<Q, R>> others;
        synchronized (this) {
            if (over) {
                return false;
            }
            over = true;
            others = List.copyOf(running);
            running.clear();
        }
        others.forEach(leave);
        caller.over(this);
        return true;
    }
}
