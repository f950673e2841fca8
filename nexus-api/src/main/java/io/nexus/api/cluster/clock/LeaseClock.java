package io.nexus.api.cluster.clock;

import io.nexus.api.raft.TimestampSource;
import io.nexus.statemachine.rows.ClockRow;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock that timestamps log entries, and so starts and ends leases. It runs on the monotonic clock and only slews
 * towards the cluster's wall time ({@link ClockGuard}), so a step of any number of wall clocks does not reach the log.
 *
 * <p>Nodes exchange their lease clocks in heartbeats, so that the next leader continues where the last one stopped. A
 * node that starts adopts the lease clock of a running peer. It starts from the wall time only if none of its peers
 * has a lease clock. Until one of the two happens, its clock is provisional and is not sent to peers.
 *
 * <p>A wall time more than seven days after the last log entry is <em>implausible</em>. The clock then starts from that
 * entry instead, so the node serves, and the missing time ends no lease and deletes no history.
 *
 * <p>Afterwards the clock steps only to a time that two sources support ({@link #reconcile}), or that the operator
 * confirms.
 *
 * <p>Thread-safe.
 */
public final class LeaseClock implements TimestampSource {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseClock.class);

    /** An older reading is ignored, because the peer's clock may have slewed since. */
    private static final long READING_TTL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a starting node waits for the rest once a majority responded: one of them may have a lease clock. */
    private static final long STRAGGLER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClockGuard wall;
    private final LongSupplier nanos;
    private final Duration tolerance;
    private final LongSupplier loggedMillis;
    private final BooleanSupplier checksStart;
    private final long startedNanos;
    private final Map<String, Reading> peers = new HashMap<>();
    private @Nullable SlewingClock clock;
    private @Nullable Long majoritySinceNanos;
    private boolean established;
    private boolean warned;
    private boolean hasSeenLog;

    /** The wall time was implausible at the start, and this clock has not reached it since. */
    private boolean startedFromLog;

    /** A peer's lease clock. The peer read it before {@code receivedNanos}, so the reading errs on the early side. */
    private record Reading(long millis, long receivedNanos) {
        long at(long nowNanos) {
            return millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
        }
    }

    /**
     * @param nanos {@link System#nanoTime}
     * @param tolerance clocks that differ by no more than this agree
     * @param loggedMillis the latest timestamp that this node has applied in any segment; must not block
     * @param checksStart false below feature level 3, where a starting node trusts any wall time
     */
    public LeaseClock(
            ClockGuard wall,
            LongSupplier nanos,
            Duration tolerance,
            LongSupplier loggedMillis,
            BooleanSupplier checksStart) {
        this.wall = wall;
        this.nanos = nanos;
        this.tolerance = tolerance;
        this.loggedMillis = loggedMillis;
        this.checksStart = checksStart;
        this.startedNanos = nanos.getAsLong();
    }

    @Override
    public synchronized OptionalLong millis() {
        OptionalLong target = wall.millis();
        return target.isEmpty() ? target : OptionalLong.of(advance(target.getAsLong(), nanos.getAsLong()));
    }

    /** The cluster's wall time minus the lease clock, in milliseconds; 0 while either is unknown. */
    public synchronized long lagMillis() {
        OptionalLong target = wall.millis();
        return target.isEmpty() ? 0 : target.getAsLong() - advance(target.getAsLong(), nanos.getAsLong());
    }

    /** An implausible wall time may be right, and starting from the log must then revive no expired credential. */
    @Override
    public synchronized OptionalLong credentialMillis() {
        OptionalLong time = millis();
        return startedFromLog && time.isPresent() ? OptionalLong.of(time.getAsLong() + Math.max(0, lagMillis())) : time;
    }

    /** The cluster's wall time; empty until the clocks have been compared. */
    public OptionalLong clusterWallMillis() {
        return wall.millis();
    }

    /** How far the latest log entry of any segment is ahead of the cluster's wall time; 0 if it is not. */
    public long logLeadMillis() {
        long logged = loggedMillis.getAsLong();
        return Math.max(0, logged - wall.millis().orElse(logged));
    }

    long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startedNanos);
    }

    /** True while the wall time is so far ahead that this clock does not approach it. */
    public boolean needsConfirmation() {
        return lagMillis() > ClockRow.PLAUSIBLE_MILLIS_MAX;
    }

    /**
     * Steps forward to a wall time that the operator has confirmed. The peers follow at their next heartbeat.
     *
     * @return the length of the step; 0 if this clock is near enough to slew, or ahead
     */
    public synchronized long confirm(long wallMillis) {
        long now = nanos.getAsLong();
        long lag = wallMillis - advance(wallMillis, now);
        if (lag <= SegmentClocks.OFFSET_MILLIS_MIN) {
            return 0;
        }
        getOrStartClock(wallMillis, now).stepTo(wallMillis);
        LOG.atWarn().addKeyValue("stepMillis", lag).log("The operator confirmed the wall time");
        return lag;
    }

    /** A message for the operator while the lease clock and the wall time disagree. */
    public Optional<String> warning() {
        long lag = lagMillis();
        if (Math.abs(lag) <= tolerance.toMillis()) {
            return Optional.empty();
        }
        if (lag > ClockRow.PLAUSIBLE_MILLIS_MAX) {
            return Optional.of("The wall clock is " + TimeUnit.MILLISECONDS.toDays(lag)
                    + " days ahead of the log, so the cluster keeps the log's time"
                    + " and misdates new history. If the wall clock is wrong, correct it. If it is right, run"
                    + " `nexus clock confirm` with today's date.");
        }
        String effect = lag > 0
                ? "Expiry times read that much too early. `nexus clock confirm` adopts the wall time at once."
                : "Expiry times read that much too late.";
        return Optional.of("The lease clock is " + Math.abs(lag) + " ms " + (lag > 0 ? "behind" : "ahead of")
                + " the wall clock, because a clock was stepped or the machine was suspended. If the wall clock is wrong,"
                + " correct it; otherwise the lease clock converges gradually. " + effect);
    }

    /** This node's uncorrected wall clock, for a heartbeat reply. */
    public long wallMillis() {
        return wall.wallMillis();
    }

    /** The lease clock for a heartbeat reply; 0 while it is provisional. */
    public synchronized long publishedMillis() {
        return established ? millis().orElse(0) : 0;
    }

    /** Called before each round of heartbeats, with the other nodes of the cluster. */
    public void setPeers(Collection<String> nodeIds) {
        synchronized (this) {
            wall.setPeers(nodeIds);
            peers.keySet().retainAll(nodeIds);
            reconcile();
        }
        logChange();
    }

    /**
     * Records the clocks in a heartbeat reply.
     *
     * @param leaseMillis the peer's {@link #publishedMillis}; 0 also from a version that has no lease clock
     */
    public synchronized void record(
            String nodeId, long wallMillis, long leaseMillis, long sentNanos, long receivedNanos) {
        wall.record(nodeId, wallMillis, sentNanos, receivedNanos);
        if (leaseMillis <= 0) {
            peers.remove(nodeId);
        } else if (!established || receivedNanos - sentNanos <= tolerance.toNanos()) {
            peers.put(nodeId, new Reading(leaseMillis, receivedNanos));
        }
        reconcile();
    }

    private long advance(long target, long now) {
        return getOrStartClock(target, now).advance(target, now);
    }

    private SlewingClock getOrStartClock(long target, long now) {
        if (clock == null) {
            clock = new SlewingClock(target, now, tolerance);
        }
        // After a crash, the store may be empty until Raft has replayed the log.
        if (!hasSeenLog && loggedMillis.getAsLong() > 0) {
            hasSeenLog = true;
            startedFromLog = isImplausible(target);
            if (!established && isImplausible(clock.advance(target, now))) {
                clock.stepTo(loggedMillis.getAsLong());
            }
        }
        return clock;
    }

    private boolean isImplausible(long millis) {
        return checksStart.getAsBoolean() && millis - loggedMillis.getAsLong() > ClockRow.PLAUSIBLE_MILLIS_MAX;
    }

    /**
     * Steps the clock where slewing would be wrong.
     *
     * <ul>
     *   <li>Forward, to a time that the wall time has reached and a peer or the log has reached too. A clock that
     *       stayed behind the log would slow expiry, because the state machine's clock never goes back. This covers a
     *       node that was suspended, a node that started with a slow wall clock, and a leader that has no lease clock.
     *   <li>To the median of the lease clocks, if this one is beyond the tolerance: the monotonic clock of this node is
     *       wrong. A step back stops at the wall time, in case the median is a node that was suspended.
     * </ul>
     */
    private void reconcile() {
        OptionalLong wallTime = wall.millis();
        if (wallTime.isEmpty()) {
            return;
        }
        long target = wallTime.getAsLong();
        long now = nanos.getAsLong();
        SlewingClock running = getOrStartClock(target, now);
        long before = running.advance(target, now);
        long[] others = peers.values().stream()
                .filter(reading -> !established || now - reading.receivedNanos <= READING_TTL_NANOS)
                .mapToLong(reading -> reading.at(now))
                .toArray();

        long time = before;
        if (!established && others.length > 0) {
            established = true;
            time = lowerMedian(LongStream.of(others));
        } else if (!established && enoughPeersReplied(now) && (hasSeenLog || !checksStart.getAsBoolean())) {
            established = true;
            startedFromLog = isImplausible(target);
            time = startedFromLog ? before : target;
        }
        long reached = LongStream.of(others).reduce(loggedMillis.getAsLong(), Math::max);
        time = Math.max(time, Math.min(target, reached));

        long median = lowerMedian(LongStream.concat(LongStream.of(time), LongStream.of(others)));
        long ceiling = Math.max(target, median);
        if (median - time > tolerance.toMillis()) {
            time = median;
        } else if (time - ceiling > tolerance.toMillis()) {
            time = ceiling;
        }
        startedFromLog &= target - time > tolerance.toMillis();
        if (time != before) {
            running.stepTo(time);
        }
    }

    private boolean enoughPeersReplied(long now) {
        if (majoritySinceNanos == null && wall.knowsMajority()) {
            majoritySinceNanos = now;
        }
        return wall.knowsAll() || (majoritySinceNanos != null && now - majoritySinceNanos >= STRAGGLER_NANOS);
    }

    private static long lowerMedian(LongStream clocks) {
        long[] sorted = clocks.sorted().toArray();
        return sorted[(sorted.length - 1) / 2];
    }

    private void logChange() {
        Optional<String> warning = warning();
        synchronized (this) {
            if (warned == warning.isPresent()) {
                return;
            }
            warned = warning.isPresent();
        }
        warning.ifPresentOrElse(LOG::warn, () -> LOG.info("The lease clock agrees with the wall clock again"));
    }
}
