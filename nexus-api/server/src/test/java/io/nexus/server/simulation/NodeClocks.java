package io.nexus.server.simulation;

import io.nexus.cluster.membership.clock.ClockGuard;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.membership.clock.SegmentClocks;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.crdt.Position;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The real lease clock of the cluster, over a wall clock that is equally wrong on all nodes, so that no majority corrects it. */
final class NodeClocks {
    private final Run run;
    private final EventLoop loop;
    private final NodeStore store;
    private final Set<Integer> stampedSinceStart = new HashSet<>();
    private final List<Gap> gapsAtStarts = new ArrayList<>();
    private LeaseClock lease;
    private SegmentClocks segments;
    private long errorMillis;
    private long wrongUntilMillis;

    /** The time between a segment's last entry before a start of all nodes and its first entry afterwards. */
    private record Gap(int segment, long fromMillis, long toMillis) {}

    NodeClocks(Run run, NodeStore store) {
        this.run = run;
        this.loop = run.loop();
        this.store = store;
        restart();
    }

    /** All nodes start, and take their time from the wall clock and the log. */
    void restart() {
        LongSupplier nanos = () -> TimeUnit.MILLISECONDS.toNanos(loop.now());
        ClockGuard.Settings settings = ClockGuard.Settings.DEFAULT;
        lease = new LeaseClock(
                new ClockGuard(() -> Instant.ofEpochMilli(loop.now() + errorMillis), nanos, settings),
                nanos,
                settings.max(),
                () -> IntStream.rangeClosed(1, LocalCluster.SEGMENTS)
                        .mapToLong(this::loggedMillis)
                        .max()
                        .orElseThrow());
        segments = new SegmentClocks(
                lease,
                nanos,
                this::loggedMillis,
                (segment, key) -> store.segment(segment).get(key));
        lease.setPeers(List.of());
        stampedSinceStart.clear();
    }

    private long loggedMillis(int segment) {
        Position position = store.segment(segment).position();
        return position == null ? 0 : position.clockMillis();
    }

    void setError(long millis) {
        run.trace().log(null, () -> "the wall clock of the nodes is off by " + millis / 1_000 + " s");
        errorMillis = millis;
    }

    /** The operator runs {@code nexus clock confirm}. */
    void confirm() {
        run.trace().log(null, () -> "the operator confirms the time");
        lease.confirm(loop.now());
    }

    Instant leaseTime() {
        return Instant.ofEpochMilli(lease.millis().orElseThrow());
    }

    long timestamp(int segment) {
        return segments.millis(segment).orElseThrow();
    }

    TimestampSource.Stamp stamp(int segment) {
        if (stampedSinceStart.add(segment) && loggedMillis(segment) > 0) {
            gapsAtStarts.add(new Gap(segment, loggedMillis(segment), loop.now()));
        }
        return segments.stamp(segment, 0).orElseThrow();
    }

    /** True if no node has measured this time for the segment, so that its history may warn of a wrong clock. */
    boolean isInGapAtStart(int segment, long millis) {
        return gapsAtStarts.stream()
                .anyMatch(gap -> gap.segment == segment && gap.fromMillis <= millis && millis < gap.toMillis);
    }

    /** Runs a round of heartbeats, and returns what the segment's leader then proposes about its clock. */
    Optional<Command> compare(int segment) {
        lease.setPeers(List.of());
        if (errorMillis != 0 || Math.abs(timestamp(segment) - loop.now()) > 1_000) {
            wrongUntilMillis = loop.now();
        }
        return segments.offsetCommand(segment);
    }

    /** Returns when the wall clock or the time of a log was last wrong; 0 if never. */
    long wrongUntilMillis() {
        return wrongUntilMillis;
    }
}
