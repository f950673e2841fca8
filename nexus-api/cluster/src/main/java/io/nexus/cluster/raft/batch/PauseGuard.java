package io.nexus.cluster.raft.batch;

import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the whole process was paused (SIGSTOP, a frozen virtual machine), and refuses writes for a short time
 * afterwards.
 *
 * <p>Requests that reached the socket buffers during the pause are older than they appear. Their clients have timed
 * out, but a deadline counted from the time of reading would still let them take effect, possibly undoing a newer
 * allocation of the same subscriber. A refusal changes nothing, and a client that is still waiting retries.
 *
 * <p>One thread calls {@link #tick} continuously. Any thread may call {@link #refuses}.
 */
public final class PauseGuard {
    private final ConsensusMetrics metrics;
    private final long minPauseNanos;
    private final long refusalPeriodNanos;
    private volatile boolean started;
    private volatile long lastTickNanos;
    private volatile @Nullable Pause lastPause;

    /** The times of the ticks before and after a pause. */
    private record Pause(long beganNanos, long resumedNanos) {}

    /**
     * The thresholds of the guard.
     *
     * @param minPause a longer gap between two ticks counts as a pause; must exceed the scheduling delays of a busy
     *     machine
     * @param refusalPeriod how long to refuse writes after a pause; must be enough to drain the socket buffers
     */
    public record Limits(Duration minPause, Duration refusalPeriod) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(2), Duration.ofSeconds(1));
    }

    public PauseGuard(Limits limits, ConsensusMetrics metrics) {
        this.metrics = metrics;
        this.minPauseNanos = limits.minPause.toNanos();
        this.refusalPeriodNanos = limits.refusalPeriod.toNanos();
    }

    /** Records that the process is running. The first call activates the guard. */
    public void tick(long nowNanos) {
        if (started && nowNanos - lastTickNanos > minPauseNanos) {
            lastPause = new Pause(lastTickNanos, nowNanos);
            metrics.paused();
        }
        lastTickNanos = nowNanos;
        started = true;
    }

    /**
     * Returns whether a request that is read at this time may have been buffered during a pause. The answer stays the same until the
     * next pause, so a request that waits for a read before it writes cannot outlast the refusal.
     */
    public boolean refuses(long readNanos) {
        if (started && readNanos - lastTickNanos > minPauseNanos) {
            return true;
        }
        Pause pause = lastPause; // tick() publishes it before the time of the tick
        return pause != null
                && readNanos - pause.beganNanos > minPauseNanos
                && readNanos - pause.resumedNanos < refusalPeriodNanos;
    }
}
