package io.nexus.cluster.membership.clock;

import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the timestamps of each segment's log, and tells a segment when they differ from the wall time.
 *
 * <p>A timestamp is normally the {@link LeaseClock}. A log's time cannot go back, so a log that is ahead of the lease clock
 * runs on at half speed until the two meet. Its leases still expire and its sessions leave history. For example, a log that
 * is an hour ahead is right after two hours. The other segments do not follow it.
 *
 * <p>An entry whose timestamp steps forward says so itself ({@link ExpiryCommand.SkipTime}). Thread-safe.
 *
 * <p>While the log's time differs from the wall time by more than 5 seconds, history queries warn of wrong times. That period begins when
 * the leader's node started, because its clock may have been wrong ever since. The period of a step begins at the previous entry, which
 * in an idle segment can be up to a minute before the outage.
 */
public final class SegmentClocks implements TimestampSource {
    /** A smaller offset, or a smaller change of one, is not reported. */
    static final long OFFSET_MILLIS_MIN = 5_000;

    /** A smaller offset comes from drift or a paused machine, and casts doubt on one day at most. */
    private static final long DRIFT_MILLIS_MAX = 60_000;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LeaseClock clock;
    private final LongSupplier nanos;
    private final IntToLongFunction loggedMillis;
    private final RowReader rows;
    private final Map<Integer, HalfSpeedClock> ahead = new HashMap<>();
    private final Map<Integer, StepDetector> detectors = new ConcurrentHashMap<>();

    /** Reads a row of this node's replica. */
    @FunctionalInterface
    public interface RowReader {
        byte @Nullable [] get(int segment, byte[] key);
    }

    /**
     * @param nanos {@link System#nanoTime}
     * @param loggedMillis returns the latest timestamp that this node has applied in a segment; must not block
     */
    public SegmentClocks(LeaseClock clock, LongSupplier nanos, IntToLongFunction loggedMillis, RowReader rows) {
        this.clock = clock;
        this.nanos = nanos;
        this.loggedMillis = loggedMillis;
        this.rows = rows;
    }

    @Override
    public OptionalLong millis() {
        return clock.millis();
    }

    @Override
    public synchronized OptionalLong millis(int segment) {
        OptionalLong time = clock.millis();
        long logged = loggedMillis.applyAsLong(segment);
        if (time.isEmpty() || logged <= time.getAsLong()) {
            return time;
        }
        return OptionalLong.of(ahead.computeIfAbsent(segment, unused -> new HalfSpeedClock())
                .advance(logged, time.getAsLong(), nanos.getAsLong()));
    }

    /** Blocks for point reads at a new leader's first entry, and during a step. */
    @Override
    public Optional<Stamp> stamp(int segment, long minMillis) {
        long now;
        OptionalLong time;
        do { // a pause between the two readings would look like a step
            now = nanos.getAsLong();
            time = millis(segment);
        } while (nanos.getAsLong() - now > PAUSE_NANOS);
        if (time.isEmpty()) {
            return Optional.empty();
        }
        StepDetector detector = detectors.computeIfAbsent(segment, unused -> new StepDetector());
        synchronized (detector) {
            long logged = loggedMillis.applyAsLong(segment);
            long stamp = Math.max(time.getAsLong(), Math.max(minMillis, logged));
            if (detector.isForeign(logged)) {
                // A new leader cannot tell how much of the gap since the last entry was real time.
                boolean mayStep = clock.mayBeAheadOf(logged) || knownOffsetMillis(segment) != 0;
                detector.takeOver(mayStep ? logged : Math.max(logged, time.getAsLong()), now);
            }
            OptionalLong from = detector.stepFrom(stamp, logged, now);
            boolean skips = from.isPresent() && isAtLevel(segment, FeatureLevel.LEVEL_4);
            return Optional.of(new Stamp(stamp, skips ? new ExpiryCommand.SkipTime(from.getAsLong()) : null));
        }
    }

    /** Blocks for at most two point reads. */
    @Override
    public Optional<Command> offsetCommand(int segment) {
        OptionalLong before = millis(segment);
        OptionalLong wall = clock.clusterWallMillis();
        if (before.isEmpty() || wall.isEmpty()) {
            return Optional.empty();
        }
        // Two readings enclose the wall time, so that a pause of this thread does not look like an offset.
        long after = millis(segment).orElse(before.getAsLong());
        long known = knownOffsetMillis(segment);
        long measured = Math.max(0, wall.getAsLong() - after) + Math.min(0, wall.getAsLong() - before.getAsLong());
        long offset = Math.abs(measured) > (known == 0 ? OFFSET_MILLIS_MIN : OFFSET_MILLIS_MIN / 2) ? measured : 0;
        boolean isNews = Long.signum(offset) != Long.signum(known)
                || known - offset > OFFSET_MILLIS_MIN
                || (offset > 0 && offset - known > OFFSET_MILLIS_MIN);
        if (!isNews || !isAtLevel(segment, FeatureLevel.LEVEL_3)) {
            return Optional.empty();
        }
        long ageMax = Math.abs(offset) < DRIFT_MILLIS_MAX ? TimeUnit.DAYS.toMillis(1) : Long.MAX_VALUE;
        return Optional.of(new ExpiryCommand.SetClockOffset(offset, Math.min(clock.uptimeMillis(), ageMax)));
    }

    private long knownOffsetMillis(int segment) {
        return ClockRow.decode(rows.get(segment, RowKeys.clock())).offsetMillis();
    }

    /** False also for the meta group and for a segment that has never had a pool. */
    private boolean isAtLevel(int segment, int level) {
        byte[] guard = rows.get(segment, RowKeys.expiryGuard());
        return guard != null && ExpiryGuardRow.decode(guard).limits().featureLevel() >= level;
    }

    /** Returns a message for the operator while a log is ahead of the wall time. */
    public Optional<Warning> warning() {
        long lead = clock.logLeadMillis();
        if (lead <= OFFSET_MILLIS_MIN) {
            return Optional.empty();
        }
        String remedy = lead > ClockRow.PLAUSIBLE_MILLIS_MAX
                ? "restore a new backup into an empty cluster"
                : "wait twice that long";
        return Optional.of(Warning.Kind.LOG_AHEAD
                .of("The log is " + DurationText.describe(lead / 1_000)
                        + " ahead of the wall clock, so leases end late"
                        + " and new history is misdated")
                .withRemedy("If the wall clock is wrong, correct it. If it is right, " + remedy
                        + "; see \"Wrong clocks\" in docs/operations/troubleshooting.md."));
    }

    /** Runs at half the speed of the lease clock, so that one that is slowing down also reaches it. */
    private static final class HalfSpeedClock {
        private long baseMillis;
        private long baseLeaseMillis;
        private long baseNanos;
        private long latestMillis;
        private long latestLeaseMillis;

        long advance(long loggedMillis, long leaseMillis, long nowNanos) {
            // Another clock has stamped the log, or the lease clock has stepped back, which must not stop this one.
            if (loggedMillis > latestMillis || leaseMillis < latestLeaseMillis) {
                baseMillis = Math.max(loggedMillis, latestMillis);
                baseLeaseMillis = leaseMillis;
                baseNanos = nowNanos;
            }
            latestLeaseMillis = leaseMillis;
            long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos);
            // The lease clock may have stepped forward.
            long advanced = Math.max(elapsed / 10, Math.min(elapsed, leaseMillis - baseLeaseMillis));
            latestMillis = Math.max(latestMillis, baseMillis + advanced / 2);
            return latestMillis;
        }
    }
}
