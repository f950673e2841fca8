package io.nexus.cluster.membership.clock;

import io.nexus.cluster.common.Warning;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the cluster's wall time, so that one node's wrong wall clock cannot affect leases. Every heartbeat reply
 * carries the peer's wall clock, and this class extrapolates each reading with the local monotonic clock. A step of the
 * local wall clock is therefore detected at the next timestamp, without waiting for a heartbeat.
 *
 * <p>The local wall clock is used while it is within the measurement error of the median of all clocks. Otherwise the median is
 * used. Beyond {@code max}, status and metrics report the correction.
 * The node keeps its leaderships: transferring them would rely on
 * the peers' clocks just the same, and a wrong clock impairs nothing else.
 *
 * <p>With an even number of clocks, the lower median is used. Two nodes cannot tell which of them is wrong, and the
 * earlier clock never ends a lease too soon. This class cannot detect a majority of clocks with the same error.
 * {@link LeaseClock}, which only slews towards this time, keeps their steps out of the log.
 *
 * <p>After startup, no time is available until the clocks of a majority of the nodes are known, or until
 * {@value #STARTUP_GRACE_SECONDS} seconds after the first heartbeat. Without that limit, a node that wins an election
 * but gets no heartbeat replies would block its segments forever.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ClockGuard {
    private static final Logger log = LoggerFactory.getLogger(ClockGuard.class);
    private static final long STARTUP_GRACE_SECONDS = 3;
    /**
     * A slower reply gives an imprecise reading, because the peer read its clock at an unknown point of the round trip.
     * Such a reading is used only if there is no earlier one from that peer.
     */
    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final InstantSource wall;
    private final LongSupplier nanos;
    private final Settings settings;
    private final Map<String, Reading> readings = new ConcurrentHashMap<>();
    private final AtomicReference<State> loggedState = new AtomicReference<>(State.AGREES);
    private volatile int peerCount;
    /** The time of the first round of heartbeats; null before it. */
    private volatile @Nullable Long firstHeartbeatNanos;

    /**
     * Limits on the offset between the local clock and the median.
     *
     * @param warn a larger offset produces a status warning
     * @param max with a larger offset the local clock counts as wrong; at least {@code warn}
     */
    public record Settings(Duration warn, Duration max) {
        public static final Settings DEFAULT = new Settings(Duration.ofMillis(500), Duration.ofSeconds(2));
    }

    private enum State {
        AGREES,
        OFF,
        CORRECTED
    }

    /** A peer's wall clock at one instant of the local monotonic clock. */
    private record Reading(long wallMillis, long atNanos) {
        long at(long nowNanos) {
            return wallMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - atNanos);
        }
    }

    /** @param nanos {@link System#nanoTime} */
    public ClockGuard(InstantSource wall, LongSupplier nanos, Settings settings) {
        this.wall = wall;
        this.nanos = nanos;
        this.settings = settings;
    }

    /** Returns the uncorrected local wall clock, which peers compare with theirs. */
    long wallMillis() {
        return wall.millis();
    }

    /** Sets the peers before a round of heartbeats, and discards the readings of all other nodes. */
    void setPeers(Collection<String> nodeIds) {
        readings.keySet().retainAll(nodeIds);
        peerCount = nodeIds.size();
        if (firstHeartbeatNanos == null) {
            firstHeartbeatNanos = nanos.getAsLong();
        }
    }

    /**
     * Records the wall clock in a heartbeat reply.
     *
     * @param wallMillis the peer's wall clock, read between sending and receiving; 0 if not reported
     */
    void record(String nodeId, long wallMillis, long sentNanos, long receivedNanos) {
        long roundTrip = receivedNanos - sentNanos;
        if (wallMillis > 0 && (roundTrip <= MAX_ROUND_TRIP_NANOS || !readings.containsKey(nodeId))) {
            readings.put(nodeId, estimate(wallMillis, sentNanos, receivedNanos));
            logStateChange();
        }
    }

    /**
     * Dates a reading at the middle of its round trip. A slow reply instead agrees with the local clock if that clock showed
     * the same time during the round trip. A pause of 12 s would otherwise look like an offset of 6 s.
     */
    private Reading estimate(long wallMillis, long sentNanos, long receivedNanos) {
        long roundTrip = receivedNanos - sentNanos;
        if (roundTrip > MAX_ROUND_TRIP_NANOS) {
            Reading local = new Reading(wall.millis(), nanos.getAsLong());
            long slack = settings.warn.toMillis();
            if (local.at(sentNanos) - slack <= wallMillis && wallMillis <= local.at(receivedNanos) + slack) {
                return local;
            }
        }
        return new Reading(wallMillis, sentNanos + roundTrip / 2);
    }

    /** The cluster's wall time in milliseconds since the epoch; empty until the clocks have been compared. */
    public OptionalLong millis() {
        long now = nanos.getAsLong();
        if (!hasEnoughReadings(now)) {
            return OptionalLong.empty();
        }
        long local = wall.millis();
        long median = median(local, now);
        long error = Math.min(settings.max.toMillis(), TimeUnit.NANOSECONDS.toMillis(MAX_ROUND_TRIP_NANOS) / 2);
        return OptionalLong.of(Math.abs(local - median) <= error ? local : median);
    }

    /** Returns the median of the wall clocks, which is the same on all nodes that hear each other. */
    long medianMillis() {
        return median(wall.millis(), nanos.getAsLong());
    }

    /** Returns the local clock minus the median, in milliseconds; 0 while no other clock is known. */
    public long offsetMillis() {
        long local = wall.millis();
        return local - median(local, nanos.getAsLong());
    }

    /** Returns whether the local clock is more than {@code max} from the median. */
    public boolean corrected() {
        return state(offsetMillis()) == State.CORRECTED;
    }

    /** Returns a warning for the operator if the local clock is too far from the median. */
    public Optional<Warning> warning() {
        long offset = offsetMillis();
        State state = state(offset);
        if (state == State.AGREES) {
            return Optional.empty();
        }
        return Optional.of(Warning.Kind.CLOCK_OFFSET
                .of("this node's clock is " + Math.abs(offset) + " ms " + (offset > 0 ? "ahead of" : "behind")
                        + " the median of the cluster's clocks (other clocks known: " + readings.size() + ")")
                .withRemedy("Synchronize it. Until then, leases use the median instead."));
    }

    private boolean hasEnoughReadings(long now) {
        Long firstHeartbeat = firstHeartbeatNanos;
        return firstHeartbeat != null
                && (knowsMajority() || now - firstHeartbeat > TimeUnit.SECONDS.toNanos(STARTUP_GRACE_SECONDS));
    }

    /** Whether the wall clocks of a majority of the nodes are known, this node's included. */
    boolean knowsMajority() {
        return readings.size() + 1 >= majority();
    }

    /** The smallest number of nodes that is a majority. */
    int majority() {
        return (peerCount + 1) / 2 + 1;
    }

    /** Whether the wall clocks of all nodes are known. */
    boolean knowsAll() {
        return readings.size() >= peerCount;
    }

    private long median(long local, long now) {
        List<Long> clocks = new ArrayList<>();
        clocks.add(local);
        readings.values().forEach(other -> clocks.add(other.at(now)));
        clocks.sort(null);
        return clocks.get((clocks.size() - 1) / 2);
    }

    private State state(long offsetMillis) {
        long distance = Math.abs(offsetMillis);
        if (distance > settings.max.toMillis()) {
            return State.CORRECTED;
        }
        return distance > settings.warn.toMillis() ? State.OFF : State.AGREES;
    }

    private void logStateChange() {
        long offset = offsetMillis();
        State current = state(offset);
        if (loggedState.getAndSet(current) != current) {
            log.atWarn()
                    .addKeyValue("offsetMillis", offset)
                    .addKeyValue("state", current)
                    .log("The local clock's offset from the cluster median crossed a limit");
        }
    }
}
