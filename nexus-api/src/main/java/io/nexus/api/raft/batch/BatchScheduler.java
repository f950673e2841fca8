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
 * Lets the batches of a node's segments leave together, the next ones when all of them have been answered. An entry of a
 * log costs the members as much processor time as twenty commands, more when it is alone on its way through a dozen cold
 * threads; so fewer and fuller entries serve more callers, and serve them sooner, when the cores are full. Then segments
 * take turns, too, who waited longest first: of the same callers twice as many are in a batch that leaves when all others
 * have left as in one that leaves with them.
 *
 * <p>Who was just answered asks again within moments: gateways and forwarding nodes keep calls under way. A wave that
 * followed at once would miss them and split the callers into ever smaller groups. So it waits until as many commands are
 * there as were waiting or answered, but no longer than some waves take. A node that was quiet for that long lets a command
 * go at once, and so it does with a single caller. The freer the cores are, the shorter it waits: where they have time, more
 * entries cost nothing, and waiting would. Nor does it wait for callers who do not come back ({@link AdaptiveLingerPolicy}), unless other segments
 * wait as well, and not for long yet, and many call: whoever comes meanwhile shares an entry.
 *
 * <p>A batch that takes much longer than others, because its group has no majority for instance, is left behind. Thread-safe;
 * wakes without its lock held.
 */
final class BatchScheduler {
    /** How many times as long as a wave takes the next one may wait for callers. */
    private static final double PATIENCE = 2.5;
    /** How many times as long as others a wave may take until the next one leaves without waiting for its rest. */
    private static final int SLOW = 4;

    private static final long SLOW_MIN_NANOS = 50_000_000;
    /** So many times as long as a batch may wait for callers a segment may wait for its turn, until nobody is waited for. */
    private static final int TURN = 8;
    /** So many must be likely to come while another segment waits for its turn: less is not worth its time. */
    private static final int MORE = 4;
    /** Of processor time, from which on segments take turns. */
    private static final double SHORT = 0.5;
    /** Each round contributes one part in this many to the moving average of the round time. */
    private static final int SMOOTHING_DIVISOR = 8;

    private final Later later;
    private final LongSupplier clock;
    private final long gatherMaxNanos;
    private final DoubleSupplier shortage;
    private final int turnsMax;
    /** Commands that wait on this node. */
    private final AtomicInteger queued = new AtomicInteger();
    /** Commands that ever came. */
    private final AtomicLong came = new AtomicLong();
    /** So many commands are waited for; 0 while a wave is under way, and when there is nobody to wait for. */
    private volatile int expected;

    /** Since when, the longest first. */
    private final Map<Runnable, Long> waiting = new LinkedHashMap<>();

    private final Set<Runnable> admitted = new HashSet<>();
    private long wave = 1;
    private int underWay;
    private int answered;
    private boolean anyAnswered;
    private int others;
    private long leftNanos;
    private long usualNanos;
    private final AdaptiveLingerPolicy comebacks = new AdaptiveLingerPolicy();
    /** When the wave left, or else when waiting began: how many had come. */
    private long cameBefore;

    private long waitingSince;

    /** Runs a task once after a time, or earlier when the node is closing. Never blocks. */
    @FunctionalInterface
    interface Later {
        void run(Runnable task, long afterNanos);
    }

    /**
     * @param clock nanoseconds, as {@link System#nanoTime}
     * @param gatherMax the longest wait for callers who were just answered
     * @param shortage of processor time, 0 to 1: without it nobody is waited for
     * @param turnsMax segments whose batches may be under way together while it is short
     */
    BatchScheduler(Later later, LongSupplier clock, Duration gatherMax, DoubleSupplier shortage, int turnsMax) {
        this.later = later;
        this.clock = clock;
        this.shortage = shortage;
        this.turnsMax = turnsMax;
        this.gatherMaxNanos = gatherMax.toNanos();
    }

    /** One more command waits. */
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

    /** How many commands with a caller ever came. */
    long came() {
        return came.get();
    }

    /** One of them waits no longer. */
    void taken() {
        queued.decrementAndGet();
    }

    /**
     * May a batch leave now?
     *
     * @param wake called when it may, if not; stands for the segment
     * @return the wave that it belongs to, which must be told when it is answered; 0: not yet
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

    /** The segment has nothing to send after all. */
    void forgo(Runnable wake) {
        long left;
        synchronized (this) {
            left = admitted.remove(wake) ? wave : 0;
        }
        answered(left, 0);
    }

    /** A batch of that wave, with so many commands, is not under way any more. Before its callers hear of it. */
    void answered(long ofWave, int commands) {
        List<Runnable> leaving = List.of();
        long gatherNanos = 0;
        synchronized (this) {
            if (ofWave != wave) {
                return; // left behind
            }
            long now = clock.getAsLong();
            if (answered == 0) {
                others = queued.get(); // later some of them are back already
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

    /** Whoever has not come back by now is not waited for. */
    private void gathered(long ofWave) {
        List<Runnable> leaving;
        synchronized (this) {
            leaving = expected > 0 && ofWave == wave ? next(clock.getAsLong()) : List.of();
        }
        leaving.forEach(Runnable::run);
    }

    /** Called now and then: the others do not wait for what takes too long. */
    void look(long nowNanos) {
        List<Runnable> leaving;
        synchronized (this) {
            boolean isSlow = nowNanos - leftNanos > Math.max(SLOW * usualNanos, SLOW_MIN_NANOS);
            if (underWay == 0 || !isSlow) {
                return;
            }
            usualNanos = averageWith(nowNanos - leftNanos);
            leaving = next(nowNanos, waiting.size()); // turns would take too long
        }
        leaving.forEach(Runnable::run);
    }

    /** Other segments wait already, but none for long, and many call. */
    private boolean mayWait(long nowNanos, long gatherNanos) {
        long likely = (came.get() - cameBefore) * gatherNanos / Math.max(1, nowNanos - leftNanos);
        return likely >= MORE && nowNanos - waiting.values().iterator().next() < TURN * gatherMaxNanos;
    }

    /** The next wave: all that wait, or whose turn it is. With the lock held; they must be woken after it. */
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
