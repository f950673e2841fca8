package io.nexus.cluster.membership.clock;

import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Nodes with real {@link LeaseClock}s and simulated time. They exchange heartbeats, and a leader stamps one shared log. */
final class LeaseClockSimulation {
    static final long HEARTBEAT_MILLIS = 500;
    static final int SEGMENTS = 2;
    private static final byte[] GUARD =
            new ExpiryGuardRow(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_4, false)).encode();

    private final List<Node> nodes = new ArrayList<>();
    private long realMillis = 1_800_000_000_000L;
    private long logMillis;
    private final long[] segmentMillis = new long[SEGMENTS];
    private final long[] knownOffsetMillis = new long[SEGMENTS];
    private final long[] skippedMillis = new long[SEGMENTS];
    private int leader;

    /** Receives the entries of all segments. */
    Consumer<Batch> entries = batch -> {};

    /** One host. The fields without an accessor are the faults that a test injects. */
    final class Node {
        long wallOffsetMillis;
        long monotonicOffsetMillis;
        long requestMillis;
        boolean reachable = true;
        boolean hasLog = true;
        /** Stamps by the wall time and publishes no lease clock. */
        boolean oldVersion;

        private final String id;
        private ClockGuard guard;
        private LeaseClock clock;
        private SegmentClocks segments;

        private Node(String id) {
            this.id = id;
            restart();
        }

        LeaseClock clock() {
            return clock;
        }

        void restart() {
            guard = newGuard();
            clock = newClock(guard);
            segments = new SegmentClocks(
                    clock, this::nanos, segment -> segmentMillis[segment], LeaseClockSimulation.this::row);
        }

        private ClockGuard newGuard() {
            return new ClockGuard(
                    () -> Instant.ofEpochMilli(realMillis + wallOffsetMillis),
                    this::nanos,
                    ClockGuard.Settings.DEFAULT);
        }

        private LeaseClock newClock(ClockGuard wall) {
            return new LeaseClock(wall, this::nanos, ClockGuard.Settings.DEFAULT.max(), () -> hasLog ? logMillis : 0);
        }

        private long nanos() {
            return TimeUnit.MILLISECONDS.toNanos(realMillis + monotonicOffsetMillis);
        }

        /** Appends an entry to a segment's log, as its leader does, and returns the log's time. */
        long stamp(int segment) {
            return stampRequest(
                    segment, segments.offsetCommand(segment).stream().toArray(Command[]::new));
        }

        /** Appends an entry with these commands alone. */
        long stampRequest(int segment, Command... commands) {
            List<Envelope> envelopes = Stream.of(commands)
                    .map(command -> new Envelope(realMillis, command))
                    .toList();
            segments.stamp(segment, 0).ifPresent(stamp -> append(segment, stamp.batch(envelopes)));
            return segmentMillis[segment];
        }

        /** Proposes an entry that is never committed. */
        void loseEntry(int segment) {
            var unusedReport = segments.offsetCommand(segment);
            var unused = segments.stamp(segment, 0);
        }

        void sendHeartbeats() {
            List<Node> others =
                    nodes.stream().filter(node -> !node.id.equals(id)).toList();
            clock.setPeers(others.stream().map(node -> node.id).toList());
            for (Node other : others) {
                if (reachable && other.reachable) {
                    long lease = other.oldVersion ? 0 : other.clock.publishedMillis();
                    clock.recordPeerStep(other.oldVersion ? 0 : other.clock.steppedToMillis());
                    clock.record(
                            other.id,
                            other.clock.wallMillis(),
                            lease,
                            nanos() - TimeUnit.MILLISECONDS.toNanos(requestMillis),
                            nanos());
                }
            }
        }
    }

    LeaseClockSimulation(int size) {
        for (int i = 0; i < size; i++) {
            nodes.add(new Node("n" + i));
        }
    }

    private void append(int segment, Batch batch) {
        long previous = segmentMillis[segment];
        segmentMillis[segment] = Math.max(previous, batch.stampMillis());
        logMillis = Math.max(logMillis, segmentMillis[segment]);
        for (Envelope envelope : batch.commands()) {
            if (envelope.command() instanceof ExpiryCommand.SetClockOffset set) {
                knownOffsetMillis[segment] = set.offsetMillis();
            } else if (envelope.command() instanceof ExpiryCommand.SkipTime skip
                    && previous > 0
                    && previous < batch.stampMillis()) {
                skippedMillis[segment] += segmentMillis[segment] - Math.max(previous - 1_000, skip.fromMillis());
            }
        }
        entries.accept(batch);
    }

    /** The total length of the steps that the segment's entries have stated. */
    long skippedMillis(int segment) {
        return skippedMillis[segment];
    }

    private byte[] row(int segment, byte[] key) {
        return RowKeys.kind(key) == RowKeys.CLOCK
                ? new ClockRow(knownOffsetMillis[segment], List.of()).encode()
                : GUARD;
    }

    /** The offset from the wall time that the segment's leader has last reported. */
    long knownOffsetMillis(int segment) {
        return knownOffsetMillis[segment];
    }

    Node node(int number) {
        return nodes.get(number);
    }

    void lead(int number) {
        leader = number;
    }

    void setAllWallOffsets(Duration offset) {
        nodes.forEach(node -> node.wallOffsetMillis = offset.toMillis());
    }

    /** The state machine's clock minus real time. A lease ends early by as much as this grows during its life. */
    long logOffsetMillis() {
        return logMillis - realMillis;
    }

    /** Lets time pass in which no node runs. */
    void skip(Duration time) {
        realMillis += time.toMillis();
    }

    void run(Duration time) {
        for (long passed = 0; passed < time.toMillis(); passed += HEARTBEAT_MILLIS) {
            realMillis += HEARTBEAT_MILLIS;
            nodes.forEach(Node::sendHeartbeats);
            Node stamping = nodes.get(leader);
            (stamping.oldVersion ? stamping.guard.millis() : stamping.clock.millis())
                    .ifPresent(stamp -> logMillis = Math.max(logMillis, stamp));
        }
    }
}
