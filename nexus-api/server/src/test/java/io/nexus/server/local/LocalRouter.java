package io.nexus.server.local;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.TimestampSource.Stamp;
import io.nexus.cluster.raft.routing.UpgradeCommands;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.allocator.RestartedReplica;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.ratis.StepListener;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides commands at once by the real engines over a store, as if every group led here. One command is one batch.
 * Completes on the given executor, so that callers meet other threads as they do with the real router.
 */
public final class LocalRouter implements CommandRouter {
    private final NodeStore store;
    private volatile IntToLongFunction clockMillis;
    private IntFunction<Stamp> stamps = segment -> new Stamp(clockMillis.applyAsLong(segment), null);
    private final Executor executor;
    private final Map<Integer, Engine> engines = new TreeMap<>();
    private final Set<Integer> leaderless = ConcurrentHashMap.newKeySet();
    private final List<Command> submitted = new ArrayList<>();
    private volatile Predicate<Command> failing = command -> false;
    private volatile Reason failure = Reason.NO_LEADER;
    private volatile Predicate<Command> unheard = command -> false;
    private volatile CountDownLatch held = new CountDownLatch(0);
    private volatile StepListener steps = step -> {};
    private volatile BiConsumer<Command, Outcome> listener = (command, outcome) -> {};

    private volatile Consumer<LogEntry> log = entry -> {};
    private final AtomicInteger undecided = new AtomicInteger();
    private volatile ExpiryLimits expiryLimits;
    private volatile int clusterTag;
    private volatile int featureLevel = FeatureLevel.HIGHEST;

    private volatile int restartInterval;

    public LocalRouter(NodeStore store, int segments, LongSupplier clockMillis, Executor executor) {
        this.store = store;
        this.clockMillis = segment -> clockMillis.getAsLong();
        this.executor = executor;
        for (int segment = 0; segment <= segments; segment++) {
            Engine engine = segment == 0 ? new CatalogueEngine() : new SegmentEngine(segment);
            engine.load(store.segment(segment), null);
            engines.put(segment, engine);
        }
    }

    @Override
    public int clusterTag() {
        return clusterTag;
    }

    /** Makes the Class attributes carry this tag. */
    public void clusterTag(int tag) {
        clusterTag = tag;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    /** Below {@link FeatureLevel#LOWEST_SERVED}, this router refuses writes and ends no lease, as a node does. */
    public void featureLevel(int level) {
        featureLevel = level;
    }

    /** Gives each segment its own timestamps. */
    public void timestamps(IntToLongFunction ofSegment, IntFunction<Stamp> ofEntry) {
        stamps = ofEntry;
        clockMillis = ofSegment;
    }

    /** One command as the engine applied it. */
    public record LogEntry(int segment, Envelope envelope, Applied applied) {}

    public void log(Consumer<LogEntry> to) {
        log = to;
    }

    /** Compares one in so many entries of each segment with a {@link RestartedReplica}. */
    public void compareRestarts(int interval) {
        restartInterval = interval;
    }

    /** Rebuilds every engine from its rows, as a restart does. */
    public void reload() {
        engines.forEach((segment, engine) -> {
            synchronized (engine) {
                engine.load(store.segment(segment), store.segment(segment).position());
            }
        });
    }

    /** Sets the listener of the session rules. */
    public void rules(RuleListener to) {
        for (Engine engine : engines.values()) {
            if (engine instanceof SegmentEngine segment) {
                segment.withListener(to);
            }
        }
    }

    /** Hears of every step. */
    public void steps(StepListener to) {
        steps = to;
    }

    /** Hears of every outcome, after it is in the store. */
    public void listen(BiConsumer<Command, Outcome> to) {
        listener = to;
    }

    /** Commands submitted from now on are decided once the latch is open. */
    public void hold(CountDownLatch until) {
        held = until;
    }

    /** From now on the segment's commands fail with NO_LEADER, or no more. */
    public void leaderless(int segment, boolean without) {
        if (without) {
            leaderless.add(segment);
        } else {
            leaderless.remove(segment);
        }
    }

    public boolean hasLeader(int segment) {
        return !leaderless.contains(segment);
    }

    /** From now on these commands fail with NO_LEADER. */
    public void fail(Predicate<Command> which) {
        fail(which, Reason.NO_LEADER);
    }

    /** From now on these commands fail, and nothing of them is decided. */
    public void fail(Predicate<Command> which, Reason why) {
        failure = why;
        failing = which;
    }

    /** From now on these commands are decided, but who asked hears only that the outcome is unknown. */
    public void loseAnswers(Predicate<Command> which) {
        unheard = which;
    }

    /** True if every submitted command has been applied. */
    public boolean isIdle() {
        return undecided.get() == 0;
    }

    /** What was asked of the groups since the last call. */
    public List<Command> drainSubmitted() {
        synchronized (submitted) {
            List<Command> drained = List.copyOf(submitted);
            submitted.clear();
            return drained;
        }
    }

    /** From now on {@link #expire} sets these limits, as a leader does. */
    public void expiryLimits(ExpiryLimits limits) {
        expiryLimits = limits;
    }

    /** Ends the leases that are over, as an owner would. */
    public void expire() {
        for (int segment = 1; segment < engines.size(); segment++) {
            expire(segment);
        }
    }

    /** Ends the leases of one segment that are over. */
    public void expire(int segment) {
        if (featureLevel < FeatureLevel.LOWEST_SERVED) {
            return;
        }
        Engine engine = engines.get(segment);
        long now = clockMillis.applyAsLong(segment);
        for (Command command : expiryLimits == null ? engine.due(now, 1_000) : engine.due(now, 1_000, expiryLimits)) {
            decide(segment, 0, command);
        }
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command proposed, long deadlineNanos) {
        if (featureLevel < FeatureLevel.LOWEST_SERVED && !UpgradeCommands.contains(proposed)) {
            return CompletableFuture.failedFuture(
                    Problem.of(Reason.UPGRADE_NOT_FINALIZED, "Run `nexus upgrade finalize`.")
                            .exception());
        }
        if (proposed.requiredFeatureLevel() > featureLevel) {
            throw new AssertionError(proposed + " is above feature level " + featureLevel);
        }
        Command command = DedupCommand.unwrap(proposed);
        synchronized (submitted) {
            submitted.add(command);
        }
        if (!hasLeader(segment) || failing.test(command)) {
            Reason why = hasLeader(segment) ? failure : Reason.NO_LEADER;
            return CompletableFuture.failedFuture(Problem.of(why, "segment %d has no leader, or no time", segment)
                    .exception());
        }
        CountDownLatch until = held;
        undecided.incrementAndGet();
        return CompletableFuture.supplyAsync(
                () -> {
                    awaitOpen(until);

                    CommandResult decided = decide(segment, commandId, proposed);
                    undecided.decrementAndGet();
                    if (unheard.test(command)) {
                        throw Problem.of(Reason.OUTCOME_UNKNOWN, "segment %d did not answer", segment)
                                .exception();
                    }
                    return decided;
                },
                executor);
    }

    private static void awaitOpen(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private CommandResult decide(int segment, long commandId, Command command) {
        Engine engine = engines.get(segment);
        synchronized (engine) {
            SegmentStore rows = store.segment(segment);
            Position before = rows.position();
            Position from = before == null ? Position.start(segment, 1, 1) : before;
            Batch batch = stamps.apply(segment).batch(List.of(new Envelope(commandId, command)));
            Applied applied = segment != 0 && restartInterval > 0 && (from.index() + 2) % restartInterval == 0
                    ? RestartedReplica.applyAndCompare(engine, rows, from, batch)
                    : engine.apply(batch, from.incarnation(), from.seq() + 1);
            Position after = from.atLog(1, from.index() + 1, applied.clockMillis());
            if (!applied.updates().isEmpty()) {
                after = rows.commit(
                        new Position(
                                segment,
                                after.incarnation(),
                                after.nonce(),
                                after.seq() + 1,
                                after.term(),
                                after.index(),
                                after.clockMillis(),
                                after.digest(),
                                after.live()),
                        applied.updates());
                steps.onStep(new Step(
                        after,
                        applied.updates().stream()
                                .map(update -> new RowChange(update.key(), update.after()))
                                .toList()));
            } else if (before != null) {
                rows.advance(after.term(), after.index(), after.clockMillis());
            }
            log.accept(new LogEntry(segment, batch.commands().get(0), applied));
            Outcome outcome = applied.outcomes().get(0);
            listener.accept(DedupCommand.unwrap(command), outcome);
            return new CommandResult(outcome, after.token());
        }
    }
}
