package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.RaftGroupLog.LeaderStatus;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;

/** Any order of offers, answers, time-outs and changes of leadership: every attempt ends once, and truthfully. */
class SegmentBatcherProperties {
    private static final int STEPS = 600;
    private static final SegmentBatcher.Limits LIMITS =
            new SegmentBatcher.Limits(12, 4, 200, 2, 4, Duration.ofSeconds(3), 1, Duration.ZERO);
    private static final SegmentBatcher.Limits GATHERING =
            new SegmentBatcher.Limits(12, 4, 200, 2, 4, Duration.ofSeconds(3), 4, Duration.ofDays(1));

    @RepeatedTest(200)
    void anyHistory_everyAttemptEndsOnceAndTruthfully() {
        long seed = Long.getLong("seed", BaseSeed.get());
        try {
            new Run(seed).all();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("failed with -Dseed=" + seed, e);
        }
    }

    private static final class Run implements CommandAttempt.Callback {
        private final Random random;
        private final FakeLog log = new FakeLog();
        private final Queue<Runnable> proposer = new ArrayDeque<>();
        private final Queue<Runnable> replies = new ArrayDeque<>();
        private final SegmentBatcher batcher;
        private final List<CommandAttempt> attempts = new ArrayList<>();
        private final Map<Long, String> ends = new HashMap<>();
        private final Set<Integer> open = new HashSet<>();
        private final Set<Long> applied = new HashSet<>();
        private int known;

        Run(long seed) {
            random = new Random(seed);
            SegmentBatcher.Limits limits = random.nextBoolean() ? LIMITS : GATHERING;
            batcher = new SegmentBatcher(
                    1,
                    log,
                    proposer::add,
                    new BatchScheduler(
                            (task, nanos) -> proposer.add(task), System::nanoTime, limits.maxLinger(), () -> 1, 1),
                    replies::add,
                    () -> OptionalLong.of(random.nextInt(1_000)),
                    limits,
                    new ConsensusMetrics(new Meters()));
        }

        void all() {
            for (int i = 0; i < STEPS; i++) {
                step();
                check();
            }
            finish();
            for (CommandAttempt attempt : attempts) {
                long id = attempt.envelope().commandId();
                assertThat(ends).as("end of attempt %s", id).containsKey(id);
                boolean open = ends.get(id).equals("decided") || ends.get(id).equals("UNKNOWN");
                assertThat(applied.contains(id) && !open)
                        .as("applied, but told %s", ends.get(id))
                        .isFalse();
            }
        }

        private void step() {
            switch (random.nextInt(9)) {
                case 0, 1, 2 -> offer();
                case 3 -> run(proposer);
                case 4 -> run(replies);
                case 5 -> answer();
                case 6 -> change();
                case 7 -> withdraw();
                default -> batcher.failTimedOutBatches(System.nanoTime() + (random.nextInt(8) == 0 ? later() : 0));
            }
            for (; known < log.proposals().size(); known++) {
                open.add(known);
            }
        }

        private void offer() {
            long id = attempts.size();
            Command command = new Command.FindPool("x".repeat(random.nextInt(80)));
            long deadline = System.nanoTime() + (random.nextInt(6) == 0 ? -1 : TimeUnit.MINUTES.toNanos(1));
            CommandAttempt attempt =
                    new CommandAttempt(1, new Envelope(id, command), CommandCodec.encode(command), deadline, this);
            attempts.add(attempt);
            batcher.offer(attempt);
        }

        private void answer() {
            if (open.isEmpty()) {
                return;
            }
            int proposal =
                    open.stream().skip(random.nextInt(open.size())).findFirst().orElseThrow();
            open.remove(proposal);
            switch (random.nextInt(4)) {
                case 0 -> log.refuse(proposal, SubmitFailure.NOT_LEADER);
                case 1 -> {
                    applied.addAll(log.proposals().get(proposal).ids());
                    log.refuse(proposal, SubmitFailure.UNKNOWN);
                }
                default -> {
                    applied.addAll(log.proposals().get(proposal).ids());
                    log.apply(proposal);
                }
            }
        }

        private void change() {
            LeaderStatus[] all = LeaderStatus.values();
            log.standing(random.nextBoolean() ? LeaderStatus.READY : all[random.nextInt(all.length)]);
            batcher.wake();
        }

        private void withdraw() {
            if (!attempts.isEmpty()) {
                CommandAttempt attempt = attempts.get(random.nextInt(attempts.size()));
                if (!ends.containsKey(attempt.envelope().commandId()) && attempt.withdraw()) {
                    end(attempt, "withdrawn");
                }
            }
        }

        private void check() {
            assertThat(batcher.inFlight()).isBetween(0, LIMITS.maxInFlight());
            assertThat(batcher.queued()).isBetween(0, LIMITS.maxQueueLength());
            assertThat(open.size()).as("batches without an answer").isLessThanOrEqualTo(LIMITS.maxOutstanding());
            for (FakeLog.Proposal proposal : log.proposals()) {
                assertThat(proposal.ids().size()).isBetween(1, LIMITS.maxBatchCommands());
            }
        }

        private void finish() {
            log.standing(LeaderStatus.READY);
            batcher.wake();
            while (batcher.queued() > 0 || batcher.inFlight() > 0 || !replies.isEmpty() || !proposer.isEmpty()) {
                run(proposer);
                for (; known < log.proposals().size(); known++) {
                    open.add(known);
                }
                answer();
                run(replies);
            }
        }

        private static void run(Queue<Runnable> tasks) {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }

        private static long later() {
            return TimeUnit.SECONDS.toNanos(4);
        }

        private void end(CommandAttempt attempt, String how) {
            String before = ends.put(attempt.envelope().commandId(), how);
            assertThat(before)
                    .as("another end of %s: %s", attempt.envelope(), how)
                    .isNull();
        }

        @Override
        public void applied(CommandAttempt attempt, CommandResult decided) {
            end(attempt, "decided");
        }

        @Override
        public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
            end(attempt, refusal.failure().name());
        }
    }
}
