package io.nexus.api.raft.batch;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when the segments that this node leads may propose their next batches. The goal is fewer and fuller log
 * entries when CPU is scarce: an entry costs the replicas as much CPU time as twenty commands, and more if it is the
 * only one to pass through a dozen idle threads.
 *
 * <p><b>Rounds.</b> The batches of all waiting segments are proposed together, as one round. The next round starts when
 * all of them have completed. Under CPU pressure a round admits only a few segments, the longest waiting first. With
 * the same callers, a batch that waits for the other segments is twice as large as one that runs beside them.
 *
 * <p><b>Lingering.</b> BNGs and forwarding nodes send their next commands right after a response. A round that started
 * immediately would miss these commands and split the callers into ever smaller batches. The scheduler therefore
 * lingers until as many commands are queued as were waiting or completed in the last round, or until a timeout. The
 * timeout is proportional to the average round time and to the CPU pressure, so a node with spare CPU does not linger.
 * A single caller, or the first one after an idle period, is not delayed either. If no segment is waiting,
 * {@link AdaptiveLingerPolicy} decides whether to linger; otherwise {@link #mayWait} does.
 *
 * <p><b>Slow rounds.</b> If a batch takes much longer than usual, for example because its Raft group has no quorum, the
 * next round starts without it.
 *
 * <p>Thread-safe. The scheduler never holds its lock while it wakes a segment.
 */
final class BatchScheduler {
    /** The linger timeout at full CPU pressure, as a multiple of the average round time. */
    private static final double PATIENCE = 2.5;
    /** A round is slow once it has taken this many times the average round time, and at least the minimum below. */
    private static final int SLOW = 4;

    private static final long SLOW_MIN_NANOS = 50_000_000;
    /** The scheduler stops lingering once a segment has waited for this many times the maximum linger time. */
    private static final int TURN = 8;
    /** The number of commands that lingering must be expected to collect to justify delaying a waiting segment. */
    private static final int MORE = 4;
    /** The CPU pressure above which a round admits only a limited number of segments. */
    private static final double SHORT = 0.5;
    /** Each round contributes one part in this many to the moving average of the round time. */
    private static final int SMOOTHING_DIVISOR = 8;

    private final Later later;
    private final LongSupplier clock;
    private final long gatherMaxNanos;
    private final DoubleSupplier shortage;
    private final int turnsMax;
    /** The number of queued commands that have a caller, over all segments of this node. */
    private final AtomicInteger queued = new AtomicInteger();
    /** The number of commands with a caller that have arrived since the start. */
    private final AtomicLong came = new AtomicLong();
    /** The number of queued commands that ends the current linger period; 0 while the scheduler is not lingering. */
    private volatile int expected;

    /** The wake callbacks of the segments that wait for a round, with the start of each wait, oldest first. */
    private final Map<Runnable, Long> waiting = new LinkedHashMap<>();

    private final Set<Runnable> admitted = new HashSet<>();
    private long wave = 1;
    private int underWay;
    private int answered;
    private boolean anyAnswered;
    /** The number of queued commands when the round's first response arrived. */
    private int others;

    private long leftNanos;
    private long usualNanos;
    private final AdaptiveLingerPolicy comebacks = new AdaptiveLingerPolicy();
    /** The arrival count at the start of the current round or linger period. */
    private long cameBefore;

    private long waitingSince;

    /** Runs a task once after a delay, or immediately if the node is shutting down. Never blocks. */
    @FunctionalInterface
    interface Later {
        void run(Runnable task, long afterNanos);
    }

    /**
     * Creates a scheduler.
     *
     * @param clock returns nanoseconds, like {@link System#nanoTime}
     * @param gatherMax the upper bound of the linger timeout
     * @param shortage returns the CPU pressure, from 0 to 1; at 0 the scheduler never lingers
     * @param turnsMax the number of segments that a round admits under CPU pressure
     */
    BatchScheduler(Later later, LongSupplier clock, Duration gatherMax, DoubleSupplier shortage, int turnsMax) {
        this.later = later;
        this.clock = clock;
        this.shortage = shortage;
        this.turnsMax = turnsMax;
        this.gatherMaxNanos = gatherMax.toNanos();
    }

    /** Records that a command was queued, and starts the next round if that completes the linger period. */
    void arrived() {
        came.incrementAndGet();
        if (queued.incrementAndGet() < expected || expected == 0) {
            return;
        }
        List<Runnable> leaving;
        synchronized (this) {
            leaving = expected == 0 ? List.of() : next(clock.getAsLong());
        }
        leaving.forEach(Runnable::run);
    }

    /** Returns the number of commands with a caller that have arrived since the start. */
    long came() {
        return came.get();
    }

    /** Records that a command left its queue. */
    void taken() {
        queued.decrementAndGet();
    }

    /**
     * Asks whether a segment may propose a batch now.
     *
     * @param wake identifies the segment; if the segment must wait, it is called when the segment is admitted
     * @return the number of the round, which the caller must pass to {@link #answered}; 0 if the segment must wait
     */
    synchronized long admits(Runnable wake) {
        if (admitted.remove(wake)) {
            return wave;
        }
        waiting.putIfAbsent(wake, clock.getAsLong());
        if (expected > 0 || underWay > 0) {
            return 0;
        }
        next(clock.getAsLong());
        admitted.remove(wake);
        return wave;
    }

    /** Gives up the segment's place in the current round, if it has one, because it has nothing to propose. */
    void forgo(Runnable wake) {
        long left;
        synchronized (this) {
            left = admitted.remove(wake) ? wave : 0;
        }
        answered(left, 0);
    }

    /**
     * Records that a batch is no longer in flight. Must be called before the callers receive their responses.
     *
     * @param commands the number of applied commands in the batch that have a caller
     */
    void answered(long ofWave, int commands) {
        List<Runnable> leaving = List.of();
        long gatherNanos = 0;
        synchronized (this) {
            if (ofWave != wave) {
                return; // the round was abandoned as slow
            }
            long now = clock.getAsLong();
            if (answered == 0) {
                others = queued.get(); // a later count would include callers that have already returned
            }
            if (!anyAnswered) {
                anyAnswered = true;
                comebacks.meanwhile(came.get() - cameBefore, now - leftNanos);
            }
            answered += commands;
            underWay--;
            if (underWay > 0) {
                return;
            }
            if (answered > 0) {
                usualNanos = usualNanos == 0 ? now - leftNanos : averageWith(now - leftNanos);
                gatherNanos = Math.min((long) (usualNanos * PATIENCE * shortage.getAsDouble()), gatherMaxNanos);
            }
            boolean comeBack = gatherNanos > 0 && comebacks.areWorthWaiting();
            if (gatherNanos > 0 && (waiting.isEmpty() ? comeBack : mayWait(now, gatherNanos))) {
                expected = answered + others;
                cameBefore = came.get();
                waitingSince = now;
            } else {
                gatherNanos = 0;
                leaving = next(now);
            }
        }
        leaving.forEach(Runnable::run);
        if (gatherNanos > 0) {
            later.run(() -> gathered(ofWave), gatherNanos);
        }
    }

    /** Ends the linger period that followed the given round, unless it has already ended. */
    private void gathered(long ofWave) {
        List<Runnable> leaving;
        synchronized (this) {
            leaving = expected > 0 && ofWave == wave ? next(clock.getAsLong()) : List.of();
        }
        leaving.forEach(Runnable::run);
    }

    /** Starts the next round if the current one is slow. Called periodically. */
    void look(long nowNanos) {
        List<Runnable> leaving;
        synchronized (this) {
            boolean isSlow = nowNanos - leftNanos > Math.max(SLOW * usualNanos, SLOW_MIN_NANOS);
            if (underWay == 0 || !isSlow) {
                return;
            }
            usualNanos = averageWith(nowNanos - leftNanos);
            leaving = next(nowNanos, waiting.size()); // admit all segments: they have waited long enough
        }
        leaving.forEach(Runnable::run);
    }

    /**
     * Returns whether to linger although segments are waiting. That pays only if enough commands are likely to arrive
     * and share an entry, and no segment has waited for long.
     */
    private boolean mayWait(long nowNanos, long gatherNanos) {
        long likely = (came.get() - cameBefore) * gatherNanos / Math.max(1, nowNanos - leftNanos);
        return likely >= MORE && nowNanos - waiting.values().iterator().next() < TURN * gatherMaxNanos;
    }

    /**
     * Starts the next round and returns the wake callbacks of the admitted segments. The caller must hold the lock, and
     * must run the callbacks after releasing it.
     */
    private List<Runnable> next(long nowNanos) {
        return next(nowNanos, shortage.getAsDouble() > SHORT ? turnsMax : waiting.size());
    }

    private List<Runnable> next(long nowNanos, int most) {
        if (expected > 0) {
            comebacks.after(came.get() - cameBefore, nowNanos - waitingSince);
        }
        cameBefore = came.get();
        List<Runnable> leaving = waiting.keySet().stream().limit(most).toList();
        leaving.forEach(waiting::remove);
        admitted.clear();
        admitted.addAll(leaving);
        underWay = leaving.size();
        wave++;
        leftNanos = nowNanos;
        expected = 0;
        answered = 0;
        anyAnswered = false;
        others = 0;
        return leaving;
    }

    private long averageWith(long roundNanos) {
        return (usualNanos * (SMOOTHING_DIVISOR - 1) + roundNanos) / SMOOTHING_DIVISOR;
    }
}
