package io.nexus.cluster.membership.clock;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.statemachine.rows.ClockRow;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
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
 * <p>After a start from the wall time, no node has measured the time since the last log entry, so a fast wall
 * clock cannot be told from an outage. Such a start therefore counts as a forward step, whose length leases get back
 * ({@link SegmentClocks}).
 *
 * <p>A wall time more than seven days after the last log entry is <em>implausible</em>. The clock then starts from that
 * entry instead, so the node serves, and the missing time ends no lease and deletes no history.
 *
 * <p>Afterwards the clock follows the median of the lease clocks. It steps further forward only to a time that two sources
 * support ({@link #reconcile}), or that the operator confirms.
 *
 * <p>Thread-safe.
 */
public final class LeaseClock implements TimestampSource {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseClock.class);

    /** A reading lasts until the next heartbeat is overdue, because the peer's clock may be slewing. */
    private static final long READING_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /** A peer that returns after so long a silence may change the wall time. The leaders report the new offset within this time. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long a starting node waits for the rest once a majority responded: one of them may have a lease clock. */
    private static final long STRAGGLER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How far this clock may be ahead of the median of the lease clocks. A change of leader shifts leases by such differences. */
    private static final long DEVIATION_MILLIS_MAX = 100;

    /** The peers that hear this node follow its step well within this time. */
    private static final long FOLLOW_MILLIS = 10_000;

    private final ClockGuard wall;
    private final LongSupplier nanos;
    private final Duration tolerance;
    private final LongSupplier loggedMillis;
    private final long startedNanos;
    private final Map<String, Reading> peers = new HashMap<>();
    private @Nullable SlewingClock clock;
    private @Nullable Long majoritySinceNanos;
    private boolean established;
    private boolean warned;
    private boolean hasSeenLog;
    private long steppedToMillis;

    /** A log with a later time has gone on since this clock was last compared with those of a majority. */
    private long comparedUntilMillis = Long.MAX_VALUE;

    /** The wall time was implausible at the start, and this clock has not reached it since. */
    private boolean startedFromLog;

    /**
     * A peer's lease clock, which the peer read at an unknown point of the round trip.
     *
     * @param returnedNanos when the peer's latest silence ended
     */
    private record Reading(long millis, long sentNanos, long receivedNanos, long returnedNanos) {
        /** The earliest time that the peer can have now, unless its clock is slowing down. */
        long earliest(long nowNanos) {
            return millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
        }

        long latest(long nowNanos) {
            return millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - sentNanos);
        }
    }

    /**
     * @param nanos {@link System#nanoTime}
     * @param tolerance clocks that differ by no more than this agree
     * @param loggedMillis the latest timestamp that this node has applied in any segment; must not block
     */
    public LeaseClock(ClockGuard wall, LongSupplier nanos, Duration tolerance, LongSupplier loggedMillis) {
        this.wall = wall;
        this.nanos = nanos;
        this.tolerance = tolerance;
        this.loggedMillis = loggedMillis;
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
        long time = advance(wallMillis, now);
        long lag = wallMillis - time;
        if (Math.min(lag, wall.medianMillis() - time) <= SegmentClocks.OFFSET_MILLIS_MIN) {
            return 0;
        }
        getOrStartClock(wallMillis, now).stepTo(wallMillis);
        recordStep(time, wallMillis);
        LOG.atWarn().addKeyValue("stepMillis", lag).log("The operator confirmed the wall time");
        return lag;
    }

    /** A message for the operator while the lease clock and the wall time disagree. */
    public Optional<Warning> warning() {
        long lag = lagMillis();
        if (Math.abs(lag) <= tolerance.toMillis()) {
            return Optional.empty();
        }
        if (lag > ClockRow.PLAUSIBLE_MILLIS_MAX) {
            return Optional.of(Warning.Kind.CLOCK_UNCONFIRMED
                    .of("The wall clock is " + TimeUnit.MILLISECONDS.toDays(lag)
                            + " days ahead of the log, so the cluster keeps the log's time"
                            + " and misdates new history")
                    .withRemedy("If the wall clock is wrong, correct it. If it is right, run"
                            + " `nexus clock confirm DATE` with today's date."));
        }
        String remedy = lag > SegmentClocks.OFFSET_MILLIS_MIN
                ? " `nexus clock confirm DATE`, with today's date, adopts the wall time at once."
                : "";
        return Optional.of(Warning.Kind.LEASE_CLOCK_LAG
                .of("The lease clock is " + Math.abs(lag) + " ms " + (lag > 0 ? "behind" : "ahead of")
                        + " the wall clock, because a clock was stepped or the machine was suspended. Expiry times read that much too "
                        + (lag > 0 ? "early" : "late"))
                .withRemedy("If the wall clock is wrong, correct it; otherwise the lease clock converges gradually."
                        + remedy));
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
     * @param leaseMillis the peer's {@link #publishedMillis}
     */
    public synchronized void record(
            String nodeId, long wallMillis, long leaseMillis, long sentNanos, long receivedNanos) {
        wall.record(nodeId, wallMillis, sentNanos, receivedNanos);
        if (leaseMillis <= 0) {
            peers.remove(nodeId);
        } else if (!established || receivedNanos - sentNanos <= tolerance.toNanos()) {
            Reading last = peers.get(nodeId);
            long returned = last == null || receivedNanos - last.receivedNanos > RETURN_NANOS
                    ? receivedNanos
                    : last.returnedNanos;
            peers.put(nodeId, new Reading(leaseMillis, sentNanos, receivedNanos, returned));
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
        return millis - loggedMillis.getAsLong() > ClockRow.PLAUSIBLE_MILLIS_MAX;
    }

    /**
     * Establishes the clock, or keeps it with those of the peers. It also steps forward to a time that both the wall time and the
     * log have reached, as after a start with a slow wall clock. A clock that stayed behind the log would slow expiry.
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
        List<Reading> others = peers.values().stream()
                .filter(reading -> !established || now - reading.receivedNanos <= READING_TTL_NANOS)
                .toList();

        boolean wasEstablished = established;
        long time = before;
        if (established) {
            time = followPeers(before, others, now);
        } else if (!others.isEmpty()) {
            established = true;
            long earliest = lowerMedian(others.stream().mapToLong(peer -> peer.earliest(now)));
            long latest = lowerMedian(others.stream().mapToLong(peer -> peer.latest(now)));
            time = earliest <= target && target <= latest + DEVIATION_MILLIS_MAX ? target : earliest;
        } else if (enoughPeersReplied(now) && hasSeenLog) {
            established = true;
            startedFromLog = isImplausible(target);
            time = startedFromLog ? before : target;
            // mayBeAheadOf adds the time that peers need to follow a step. No peer lags behind a start, so that time
            // is subtracted here. Otherwise a failover soon after the start would state a needless step.
            steppedToMillis = time - FOLLOW_MILLIS;
        }
        long reached = Math.min(target, loggedMillis.getAsLong());
        // A smaller lead may come from this node's own entries, which must not keep it from following its peers.
        if (reached - time > SegmentClocks.OFFSET_MILLIS_MIN) {
            time = reached;
        }
        startedFromLog &= target - time > tolerance.toMillis();
        if (time != before) {
            running.stepTo(time);
        }
        if (wasEstablished) {
            // A peer that stays behind may lead a log, for which this clock's lead is a step.
            recordStep(others.stream().mapToLong(peer -> peer.latest(now)).reduce(before, Math::min), time);
        }
        if (!wasEstablished || others.size() + 1 >= wall.majority()) {
            comparedUntilMillis = time + FOLLOW_MILLIS;
        }
    }

    private void recordStep(long fromMillis, long toMillis) {
        boolean isForward = toMillis - fromMillis > StepDetector.STEP_MILLIS_MAX;
        steppedToMillis = isForward ? toMillis : Math.min(steppedToMillis, toMillis);
    }

    /** The time of this clock's latest forward step, for a heartbeat reply. A start from the wall time is one. */
    public synchronized long steppedToMillis() {
        return steppedToMillis;
    }

    /** Called before {@link #record}. A starting node adopts a peer's lease clock, and so inherits its latest step. */
    public synchronized void recordPeerStep(long toMillis) {
        if (!established) {
            steppedToMillis = Math.max(steppedToMillis, toMillis);
        }
    }

    /**
     * True if less real time may have passed since a log entry with this timestamp than this clock shows. That is
     * so while the clock is provisional, if it has stepped or started since the entry, or if the log went on while this
     * node was cut off.
     */
    synchronized boolean mayBeAheadOf(long logMillis) {
        return !established || logMillis < steppedToMillis + FOLLOW_MILLIS || logMillis > comparedUntilMillis;
    }

    /**
     * Returns the time nearest to {@code own} that agrees with the median of the lease clocks. The nodes slew at different times
     * and rates, so each heartbeat corrects them before their difference can shorten a lease.
     *
     * <p>One clock outvotes a median that is far behind the wall time, if that clock has the wall time. The other nodes were
     * suspended then, or the operator has confirmed the time. {@link SegmentClocks} keeps that step from
     * shortening leases.
     */
    private long followPeers(long own, List<Reading> others, long now) {
        // A peer that is slowing down has hardly advanced since its reading.
        long low = reachedByMajority(own, others.stream().mapToLong(Reading::millis));
        long high = reachedByMajority(own, others.stream().mapToLong(peer -> peer.latest(now)));
        long agreed = Math.max(low, Math.min(own, high + DEVIATION_MILLIS_MAX));
        long wallTime = wall.medianMillis();
        if (wallTime - high <= SegmentClocks.OFFSET_MILLIS_MIN) {
            return agreed;
        }
        LongStream settled = others.stream()
                .filter(peer -> now - peer.returnedNanos > RETURN_NANOS)
                .mapToLong(Reading::millis);
        return LongStream.concat(LongStream.of(own), settled)
                .filter(time -> Math.abs(time - wallTime) <= tolerance.toMillis())
                .reduce(agreed, Math::max);
    }

    /** Returns the lower median of all nodes' clocks, where an unknown clock counts as the earliest known one. */
    private long reachedByMajority(long own, LongStream others) {
        long[] sorted = LongStream.concat(LongStream.of(own), others).sorted().toArray();
        return sorted[Math.max(0, sorted.length - wall.majority())];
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
        Optional<String> warning = warning().map(Warning::message);
        synchronized (this) {
            if (warned == warning.isPresent()) {
                return;
            }
            warned = warning.isPresent();
        }
        warning.ifPresentOrElse(LOG::warn, () -> LOG.info("The lease clock agrees with the wall clock again"));
    }
}
