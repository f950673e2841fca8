package io.nexus.cli.bench.load;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs a job under a load model until it reaches a limit, and measures the calls. One thread runs an instance, once;
 * calls may complete on any thread.
 */
public final class LoadRun {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The failure reason of calls that were still in flight when the drain time ran out. */
    public static final String NO_ANSWER = "NO_ANSWER";

    private final Job job;
    private final LoadModel loadModel;
    private final RunLimits limits;
    private final Progress progress;
    private final CallRecorder recorder;
    private final CountDownLatch drained = new CountDownLatch(1);
    private final AtomicLong completed = new AtomicLong();
    private long beginNanos;
    private volatile long lastCompletionNanos;
    private volatile boolean finished;

    /** Receives progress about once a second, on the thread that called {@link #run}. */
    @FunctionalInterface
    public interface Progress {
        void onTick(LoadResult.Tick tick, long done, long failed);
    }

    public LoadRun(Job job, LoadModel loadModel, RunLimits limits, Progress progress) {
        this.job = job;
        this.loadModel = loadModel;
        this.limits = limits;
        this.progress = progress;
        this.recorder = new CallRecorder(job.kinds());
    }

    /** Blocks until a limit is reached and the calls in flight have completed or the drain time has run out. */
    public LoadResult run() throws InterruptedException {
        beginNanos = System.nanoTime();
        lastCompletionNanos = beginNanos;
        Driver driver =
                loadModel instanceof LoadModel.Open open ? new OpenLoopDriver(this, open) : new ClosedLoopDriver(this);
        driver.begin();
        reportProgressUntil(beginNanos + limits.time().toNanos());
        driver.stop();
        reportProgressUntil(System.nanoTime() + limits.drain().toNanos());
        finished = true;
        long incomplete = driver.started() - completed.get();
        for (long i = 0; i < incomplete; i++) {
            recorder.failed(0, NO_ANSWER);
        }
        // A server that stops responding must not shorten the run.
        double seconds = Math.max(
                        lastCompletionNanos - beginNanos,
                        incomplete > 0 ? limits.time().toNanos() : 0)
                / 1e9;
        recorder.tick(Math.max(seconds, 1e-3));
        return recorder.result(loadModel, seconds, driver.notStarted());
    }

    private void reportProgressUntil(long untilNanos) throws InterruptedException {
        long next = System.nanoTime() + TICK_NANOS;
        while (true) {
            long now = System.nanoTime();
            long wait = Math.min(untilNanos, next) - now;
            if (drained.await(Math.max(0, wait), TimeUnit.NANOSECONDS) || System.nanoTime() >= untilNanos) {
                return;
            }
            if (System.nanoTime() >= next) {
                LoadResult.Tick tick = recorder.tick((System.nanoTime() - beginNanos) / 1e9);
                progress.onTick(tick, recorder.done(), recorder.failed());
                next += TICK_NANOS;
            }
        }
    }

    /* The remaining members are for the drivers. */

    Job job() {
        return job;
    }

    LoadModel loadModel() {
        return loadModel;
    }

    RunLimits limits() {
        return limits;
    }

    long beginNanos() {
        return beginNanos;
    }

    /** Signals that no call is in flight and none will start. */
    void markDrained() {
        drained.countDown();
    }

    /**
     * Records a completed call.
     *
     * @param failure the failure reason, or null if the call succeeded
     */
    void callCompleted(int kind, long sinceNanos, @org.jspecify.annotations.Nullable String failure) {
        if (finished) {
            return; // The call was already counted as NO_ANSWER.
        }
        long now = System.nanoTime();
        if (failure == null) {
            recorder.done(kind, now - sinceNanos);
        } else {
            recorder.failed(kind, failure);
        }
        lastCompletionNanos = now;
        completed.incrementAndGet();
    }

    /** Decides when calls start. */
    interface Driver {
        void begin();

        /** Stops starting calls. Calls in flight continue. */
        void stop();

        long started();

        long notStarted();
    }
}
