package io.nexus.cluster.raft.batch;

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
 * <p><b>Lingering.</b> A round that started immediately would split the callers into ever smaller batches, whose cost
 * delays them more than waiting does. That holds for clients that wait for a response and for independent subscribers
 * alike. The scheduler therefore lingers until as many commands are queued as were waiting or completed in the last
 * round, or until a timeout. The timeout is proportional to the average round time and to the CPU pressure, so a node
 * with spare CPU does not linger. A single caller, or the first one after an idle period, is not delayed either. If
 * segments are waiting, {@link #shouldLingerDespiteWaiters} decides whether to linger.
 *
 * <p><b>Light load.</b> The CPU pressure includes the JIT compiler and other processes. With few concurrent callers, the
 * scheduler ignores it. If that costs too much CPU time, the callers accumulate, and the pressure counts again.
 *
 * <p><b>Slow rounds.</b> If a batch takes much longer than usual, for example because its Raft group has no quorum, the
 * next round starts without it. If all rounds are slow, as on a slow disk, taking turns would multiply the delay by the
 * number of segments. A segment that has waited for long therefore joins the next round even under CPU pressure.
 *
 * <p>Thread-safe. The scheduler never holds its lock while it wakes a segment.
 */
final class BatchScheduler {
    /** The linger timeout at full CPU pressure, as a multiple of the average round time. */
    private static final double LINGER_ROUND_TIME_FACTOR = 2.5;
    /** A round is slow once it has taken this many times the average round time, and at least the minimum below. */
    private static final int SLOW_ROUND_FACTOR = 4;

    private static final long MIN_SLOW_ROUND_NANOS = 50_000_000;
    /** The scheduler stops lingering once a segment has waited for this many times the maximum linger time. */
    private static final int MAX_WAIT_LINGER_FACTOR = 8;

    /** Every round admits the segments that have waited for this many times the maximum linger time. */
    private static final int OVERDUE_LINGER_FACTOR = 16;
    /** The number of commands that lingering must be expected to collect to justify delaying a waiting segment. */
    private static final int MIN_EXPECTED_ARRIVALS = 4;
    /** The CPU pressure above which a round admits only a limited number of segments. */
    private static final double CPU_PRESSURE_THRESHOLD = 0.5;
    /** With fewer concurrent callers, waiting would save hardly any log entries. */
    private static final double LIGHT_LOAD_CALLERS = 4;

    /** Each round contributes one part in this many to the moving average of the round time. */
    private static final int SMOOTHING_DIVISOR = 8;

    private final Timer timer;
    private final LongSupplier clock;
    private final long maxLingerNanos;
    private final DoubleSupplier cpuPressure;
    private final int maxSegmentsUnderPressure;
    /** The number of queued commands that have a caller, over all segments of this node. */
    private final AtomicInteger queued = new AtomicInteger();
    /** The number of commands with a caller that have arrived since the start. */
    private final AtomicLong arrivals = new AtomicLong();
    /** The number of queued commands that ends the current linger period; 0 while the scheduler is not lingering. */
    private volatile int lingerTarget;

    /** The wake callbacks of the segments that wait for a round, with the start of each wait, oldest first. */
    private final Map<Runnable, Long> waitingSegments = new LinkedHashMap<>();

    private final Set<Runnable> admitted = new HashSet<>();
    private long round = 1;
    private int batchesInFlight;
    private int completedCommands;
    /** The number of queued commands when the round's first response arrived. */
    private int queuedAtFirstResponse;

    private long roundStartNanos;
    private long averageRoundNanos;

    /** The moving average of the commands that a round completes or leaves waiting. A new node expects a storm. */
    private double averageCallers = 2 * LIGHT_LOAD_CALLERS;
    /** The arrival count at the start of the current round. */
    private long arrivalsAtRoundStart;

    /** Runs a task once after a delay, or immediately if the node is shutting down. Never blocks. */
    @FunctionalInterface
    interface Timer {
        void run(Runnable task, long delayNanos);
    }

    /**
     * @param clock returns nanoseconds, like {@link System#nanoTime}
     * @param maxLinger the upper bound of the linger timeout
     * @param cpuPressure returns {@link CpuPressureMonitor#saturation}, from 0 to 1; at 0 the scheduler never lingers
     * @param maxSegmentsUnderPressure the number of segments that a round admits under CPU pressure
     */
    BatchScheduler(
            Timer timer,
            LongSupplier clock,
            Duration maxLinger,
            DoubleSupplier cpuPressure,
            int maxSegmentsUnderPressure) {
        this.timer = timer;
        this.clock = clock;
        this.cpuPressure = cpuPressure;
        this.maxSegmentsUnderPressure = maxSegmentsUnderPressure;
        this.maxLingerNanos = maxLinger.toNanos();
    }

    /** Records that a command was queued, and starts the next round if that completes the linger period. */
    void commandQueued() {
        arrivals.incrementAndGet();
        if (queued.incrementAndGet() < lingerTarget || lingerTarget == 0) {
            return;
        }
        List<Runnable> toWake;
        synchronized (this) {
            toWake = lingerTarget == 0 ? List.of() : startRound(clock.getAsLong());
        }
        toWake.forEach(Runnable::run);
    }

    /** Returns the number of commands with a caller that have arrived since the start. */
    long arrivals() {
        return arrivals.get();
    }

    /** Records that a command left its queue. */
    void commandDequeued() {
        queued.decrementAndGet();
    }

    /**
     * Asks whether a segment may propose a batch now.
     *
     * @param wake identifies the segment; if the segment must wait, it is called when the segment is admitted
     * @return the number of the round, which the caller must pass to {@link #batchCompleted}; 0 if the segment must
     *     wait
     */
    synchronized long tryAdmit(Runnable wake) {
        if (admitted.remove(wake)) {
            return round;
        }
        waitingSegments.putIfAbsent(wake, clock.getAsLong());
        if (lingerTarget > 0 || batchesInFlight > 0) {
            return 0;
        }
        startRound(clock.getAsLong());
        admitted.remove(wake);
        return round;
    }

    /** Gives up the segment's place in the current round, if it has one, because it has nothing to propose. */
    void releaseAdmission(Runnable wake) {
        long admittedRound;
        synchronized (this) {
            admittedRound = admitted.remove(wake) ? round : 0;
        }
        batchCompleted(admittedRound, 0);
    }

    /**
     * Records that a batch is no longer in flight. Must be called before the callers receive their responses.
     *
     * @param commands the number of applied commands in the batch that have a caller
     */
    void batchCompleted(long batchRound, int commands) {
        List<Runnable> toWake = List.of();
        long lingerNanos = 0;
        synchronized (this) {
            if (batchRound != round) {
                return; // the round was abandoned as slow
            }
            long now = clock.getAsLong();
            if (completedCommands == 0) {
                queuedAtFirstResponse = queued.get(); // a later count would include callers that have already returned
            }
            completedCommands += commands;
            batchesInFlight--;
            if (batchesInFlight > 0) {
                return;
            }
            if (completedCommands > 0) {
                averageRoundNanos = averageRoundNanos == 0 ? now - roundStartNanos : averageWith(now - roundStartNanos);
                averageCallers += (completedCommands + queuedAtFirstResponse - averageCallers) / SMOOTHING_DIVISOR;
                lingerNanos =
                        Math.min((long) (averageRoundNanos * LINGER_ROUND_TIME_FACTOR * pressure()), maxLingerNanos);
            }
            // The next command would end the lingering for a single caller anyway, so it needs no timer.
            if (lingerNanos > 0
                    && completedCommands + queuedAtFirstResponse > 1
                    && (waitingSegments.isEmpty() || shouldLingerDespiteWaiters(now, lingerNanos))) {
                lingerTarget = completedCommands + queuedAtFirstResponse;
            } else {
                lingerNanos = 0;
                toWake = startRound(now);
            }
        }
        toWake.forEach(Runnable::run);
        if (lingerNanos > 0) {
            timer.run(() -> lingerTimedOut(batchRound), lingerNanos);
        }
    }

    /** Ends the linger period that followed the given round, unless it has already ended. */
    private void lingerTimedOut(long batchRound) {
        List<Runnable> toWake;
        synchronized (this) {
            toWake = lingerTarget > 0 && batchRound == round ? startRound(clock.getAsLong()) : List.of();
        }
        toWake.forEach(Runnable::run);
    }

    /** Starts the next round if the current one is slow. Called periodically. */
    void abandonSlowRound(long nowNanos) {
        List<Runnable> toWake;
        synchronized (this) {
            boolean isSlow =
                    nowNanos - roundStartNanos > Math.max(SLOW_ROUND_FACTOR * averageRoundNanos, MIN_SLOW_ROUND_NANOS);
            if (batchesInFlight == 0 || !isSlow) {
                return;
            }
            averageRoundNanos = averageWith(nowNanos - roundStartNanos);
            toWake = startRound(nowNanos, waitingSegments.size()); // admit all segments: they have waited long enough
        }
        toWake.forEach(Runnable::run);
    }

    /**
     * Returns whether to linger although segments are waiting. That pays only if enough commands are likely to arrive
     * and share an entry, and no segment has waited for long.
     */
    private boolean shouldLingerDespiteWaiters(long nowNanos, long lingerNanos) {
        long expectedArrivals =
                (arrivals.get() - arrivalsAtRoundStart) * lingerNanos / Math.max(1, nowNanos - roundStartNanos);
        return expectedArrivals >= MIN_EXPECTED_ARRIVALS
                && nowNanos - waitingSegments.values().iterator().next() < MAX_WAIT_LINGER_FACTOR * maxLingerNanos;
    }

    /**
     * Starts the next round and returns the wake callbacks of the admitted segments. The caller must hold the lock, and
     * must run the callbacks after releasing it.
     */
    private List<Runnable> startRound(long nowNanos) {
        if (pressure() <= CPU_PRESSURE_THRESHOLD) {
            return startRound(nowNanos, waitingSegments.size());
        }
        long overdue = waitingSegments.values().stream()
                .filter(since -> nowNanos - since > OVERDUE_LINGER_FACTOR * maxLingerNanos)
                .count();
        return startRound(nowNanos, Math.max(maxSegmentsUnderPressure, (int) overdue));
    }

    private List<Runnable> startRound(long nowNanos, int maxSegments) {
        arrivalsAtRoundStart = arrivals.get();
        List<Runnable> toWake =
                waitingSegments.keySet().stream().limit(maxSegments).toList();
        toWake.forEach(waitingSegments::remove);
        admitted.clear();
        admitted.addAll(toWake);
        batchesInFlight = toWake.size();
        round++;
        roundStartNanos = nowNanos;
        lingerTarget = 0;
        completedCommands = 0;
        queuedAtFirstResponse = 0;
        return toWake;
    }

    private long averageWith(long roundNanos) {
        return (averageRoundNanos * (SMOOTHING_DIVISOR - 1) + roundNanos) / SMOOTHING_DIVISOR;
    }

    private double pressure() {
        return averageCallers < LIGHT_LOAD_CALLERS ? 0 : cpuPressure.getAsDouble();
    }
}
