package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers of two kinds at batchers whose every batch takes ten milliseconds, in simulated time, with all cores busy. */
class WavesProperties {
    private static final long MILLI = 1_000_000;
    private static final long FLIGHT = 10 * MILLI;
    private static final long SECOND = 1_000 * MILLI;

    private final long seed = Long.getLong("seed", BaseSeed.get());
    private double cpuPressure = 1;

    /** One wait for the batch that is under way, half as long as it takes, and the own one. Needs spare CPU. */
    @ParameterizedTest
    @ValueSource(ints = {50, 200, 500, 2_000})
    void subscribersWhoCallWheneverTheyLike_areNotWaitedFor(int perSecond) {
        cpuPressure = 0;
        Simulation simulation = new Simulation(1);
        simulation.callsWhenever(perSecond);
        simulation.runFor(15 * SECOND);
        simulation.forget();

        simulation.runFor(20 * SECOND);

        assertThat(simulation.meanNanos() / FLIGHT).as("-Dseed=%d", seed).isBetween(1.0, 1.7);
    }

    /** Without lingering, a batch would hold only the commands that arrive while the previous one is in flight. */
    @ParameterizedTest
    @ValueSource(ints = {200, 500, 2_000})
    void independentArrivals_underCpuPressure_shareFewerEntriesAndWaitABoundedTime(int perSecond) {
        Simulation simulation = new Simulation(1);
        simulation.callsWhenever(perSecond);
        simulation.runFor(15 * SECOND);
        simulation.forget();

        simulation.runFor(20 * SECOND);

        double arrivalsPerFlight = (double) perSecond * FLIGHT / SECOND;
        assertThat(simulation.commandsPerBatch()).as("-Dseed=%d", seed).isGreaterThan(2 * arrivalsPerFlight);
        assertThat(simulation.meanNanos() / FLIGHT).as("-Dseed=%d", seed).isLessThan(3.0);
    }

    @Test
    void programsThatComeBackAtOnce_areWaitedFor_alsoAfterOthersWereNot() {
        Simulation simulation = new Simulation(1);
        simulation.callsWhenever(100);
        simulation.runFor(20 * SECOND);
        simulation.keepsUnderWay(64);
        simulation.runFor(30 * SECOND);
        simulation.forget();

        simulation.runFor(5 * SECOND);

        assertThat(simulation.commandsPerBatch()).as("-Dseed=%d", seed).isGreaterThan(50);
    }

    /** However many segments take turns, none of them is kept for long so that another's batch gets fuller. */
    @ParameterizedTest
    @ValueSource(ints = {4, 12})
    void subscribersOfManySegments_waitForATurnEach_andLittleMore(int segments) {
        Simulation simulation = new Simulation(segments);
        simulation.callsWhenever(500);
        simulation.runFor(5 * SECOND);
        simulation.forget();

        simulation.runFor(20 * SECOND);

        assertThat(simulation.meanNanos() / FLIGHT).as("-Dseed=%d", seed).isLessThan(2.5 * segments);
    }

    /** If all left together there would be sixteen in a batch. */
    @Test
    void segmentsTakeTurns_soThatTheirBatchesAreFuller() {
        Simulation simulation = new Simulation(4);
        simulation.keepsUnderWay(64);
        simulation.runFor(10 * SECOND);
        simulation.forget();

        simulation.runFor(10 * SECOND);

        assertThat(simulation.commandsPerBatch()).as("-Dseed=%d", seed).isGreaterThan(21);
    }

    private record Event(long at, long order, Runnable what) {}

    private final class Simulation implements CommandAttempt.Callback {
        private final Random random = new Random(seed);
        private final PriorityQueue<Event> events =
                new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
        private final Map<Long, Long> began = new HashMap<>();
        private final List<Segment> segments = new ArrayList<>();
        private long now;
        private long order;
        private long ids;
        private int batches;
        private long answered;
        private long waitedNanos;
        private int keepUnderWay;

        Simulation(int segments) {
            SegmentBatcher.Limits limits = SegmentBatcher.Limits.DEFAULT;
            BatchScheduler waves = new BatchScheduler(
                    (task, nanos) -> after(nanos, task), () -> now, limits.maxLinger(), () -> cpuPressure, 1);
            for (int segment = 1; segment <= segments; segment++) {
                this.segments.add(new Segment(segment, waves));
            }
        }

        private final class Segment {
            private final FakeLog log = new FakeLog();
            private final SegmentBatcher batcher;
            private int proposed;

            Segment(int number, BatchScheduler waves) {
                batcher = new SegmentBatcher(
                        number,
                        log,
                        task -> after(0, task),
                        waves,
                        task -> after(0, task),
                        () -> OptionalLong.of(now / MILLI),
                        SegmentBatcher.Limits.DEFAULT,
                        new ConsensusMetrics(new Meters()));
            }

            void answerLater() {
                for (int known = log.proposals().size(); proposed < known; proposed++) {
                    int proposal = proposed;
                    batches++;
                    after(FLIGHT, () -> log.apply(proposal));
                }
            }
        }

        private void after(long nanos, Runnable what) {
            events.add(new Event(now + nanos, order++, what));
        }

        void runFor(long nanos) {
            long end = now + nanos;
            while (!events.isEmpty() && events.peek().at <= end) {
                Event next = events.remove();
                now = next.at;
                next.what.run();
                segments.forEach(Segment::answerLater);
            }
            now = end;
        }

        void callsWhenever(int perSecond) {
            after((long) (-Math.log(1 - random.nextDouble()) * SECOND / perSecond), () -> {
                call();
                callsWhenever(perSecond);
            });
        }

        /** Whoever is answered calls again after a few milliseconds. */
        void keepsUnderWay(int calls) {
            keepUnderWay = calls;
            for (int i = 0; i < calls; i++) {
                after(random.nextLong(FLIGHT), this::call);
            }
        }

        private void call() {
            Command command = new Command.FindPool("p");
            long id = ids++;
            began.put(id, now);
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
            SegmentBatcher batcher = segments.get(random.nextInt(segments.size())).batcher;
            batcher.offer(new CommandAttempt(
                    batcher.segment(), new Envelope(id, command), CommandCodec.encode(command), deadline, this));
        }

        void forget() {
            batches = 0;
            answered = 0;
            waitedNanos = 0;
        }

        double meanNanos() {
            return (double) waitedNanos / answered;
        }

        double commandsPerBatch() {
            return (double) answered / batches;
        }

        @Override
        public void applied(CommandAttempt attempt, CommandResult decided) {
            answered++;
            waitedNanos += now - began.remove(attempt.envelope().commandId());
            if (began.size() < keepUnderWay) {
                after(MILLI + random.nextLong(5 * MILLI), this::call);
            }
        }

        @Override
        public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
            throw new AssertionError(refusal.toString());
        }
    }
}
