package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryProgress;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.ScratchCopy;
import io.nexus.server.admin.recovery.replay.StagedCopies;
import io.nexus.server.service.pool.PoolRepairService;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one recovery on the node that received the operator's request. It surveys all nodes and reports a plan
 * for each segment. If the request says to execute, it rebuilds the meta group first and then each lost segment:
 *
 * <ol>
 *   <li>Collect the orphans, replay the log tails, and save the orphans on all reachable nodes. No replica has changed
 *       yet.
 *   <li>Decide on the new incarnation. For a segment, the decision is an entry committed in the meta group. The meta
 *       group has no quorum to commit its own decision, so each of its new voters must durably accept it.
 *   <li>Wait until the new Raft group has a leader that serves.
 *   <li>Bring the segment's pools up to date, tell them that writes may be lost, submit the orphans, and write the
 *       report. Only now does the segment allocate again.
 * </ol>
 *
 * <p>An <em>orphan</em> is an allocation that a surviving replica has and the chosen source lacks. A <em>log tail</em> is
 * the entries beyond the source's rows, from which clients may have been answered. An <em>incarnation</em> is the segment's
 * epoch; each has its own Raft group, which the old replicas cannot rejoin. The orphans are saved before the decision,
 * because the rebuild replaces the replicas that have them. They are adopted before the segment allocates, because their
 * addresses would otherwise look free.
 *
 * <p>Every step can be repeated, so the operator resumes an interrupted recovery by repeating the request.
 *
 * <p>Single-threaded; blocks. Failures are thrown as {@link io.nexus.cluster.error.ProblemException}.
 *
 * <p>A rebuilt meta group learns its missing pools from the segments and skips numbers that the lost branch may have used. A rebuilt
 * segment learns of pool changes from the catalogue before it allocates.
 */
final class RecoveryRun implements RecoverySequencer.Steps {
    private static final long COMMAND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long GROUP_START_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final long GROUP_CREATION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * The timeout for the local replicas to catch up while other segments are waiting. The final attempt waits longer.
     */
    private static final long SHORT_CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FINAL_CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int ORPHANS_PER_COMMAND = 200;

    private final RecoveryContext context;
    private final RecoverRequest request;
    private final Consumer<RecoverEvent> events;
    private final RandomGenerator random;
    private final RecoveryPeerClient peerClient;
    private final OrphanCollector orphans;
    private final PoolCatchUp poolCatchUp;
    private final TailReplay tails;
    private final long waitMillis;
    /** The Raft groups that this run started, by segment. The local replicas may not reflect them yet. */
    private final Map<Integer, RebuiltGroup> started = new HashMap<>();

    /** A rebuilt segment that is not settled yet, with the orphans to submit to it. */
    private record RebuiltGroup(
            Incarnation incarnation,
            ReplicaReport source,
            List<String> losses,
            Map<OrphanSearch.Candidate, ReplicaReport> orphans) {
        RecoveryReport report(RecoveryContext context) {
            return new RecoveryReport(context, incarnation, source, losses, orphans);
        }
    }

    RecoveryRun(
            RecoveryContext context, RecoverRequest request, Consumer<RecoverEvent> events, RandomGenerator random) {
        this.context = context;
        this.request = request;
        this.events = events;
        this.random = random;
        this.waitMillis = PoolRepairService.waitMillis(request.getWaitSeconds());
        this.peerClient = new RecoveryPeerClient(context);
        this.orphans = new OrphanCollector(context.files(), peerClient, request.getAcceptDataLoss());
        this.tails = new TailReplay(context.files(), peerClient);
        this.poolCatchUp = new PoolCatchUp(context.store(), context.incarnations());
    }

    void run() throws InterruptedException {
        ClusterPlan cluster = context.topology().current();
        List<Integer> requested = request.getSegmentsCount() > 0
                ? request.getSegmentsList().stream().distinct().sorted().toList()
                : cluster.groups().boxed().toList();
        for (int segment : requested) {
            if (!cluster.has(segment)) {
                throw Problem.of(
                                Reason.INVALID_FIELD,
                                "Segment %d does not exist. The highest segment number is %d.",
                                segment,
                                cluster.groupCount() - 1)
                        .exception();
            }
        }
        recover(requested);
        if (request.getExecute() && request.getSegmentsCount() == 0) {
            // The replayed tail of the meta group may have created single-replica segments.
            List<Integer> added = context.topology()
                    .current()
                    .groups()
                    .filter(segment -> !cluster.has(segment))
                    .boxed()
                    .toList();
            if (!added.isEmpty()) {
                recover(added);
            }
        }
    }

    private void recover(List<Integer> segments) throws InterruptedException {
        List<RebuildPlan> plans = plans(segments);
        plans.forEach(plan -> events.accept(RecoveryMapper.surveyEvent(plan, peerClient, context.topology())));
        if (request.getExecute()) {
            new RecoverySequencer(request.getAcceptDataLoss(), this).run(plans);
        }
    }

    @Override
    public RebuildPlan replan(int segment) {
        RebuildPlan plan = plans(List.of(segment)).get(0);
        // A group that starts would change the rows from which a further incarnation has to begin.
        long deadlineNanos = System.nanoTime() + GROUP_CREATION_TIMEOUT_NANOS;
        while (plan.mayBeStarting() && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            plan = plans(List.of(segment)).get(0);
        }
        if (plan.verdict() == RebuildPlan.Verdict.HEALTHY) {
            reportProgress(plan.segment(), "has regained its quorum and needs no recovery: " + plan.reason());
        }
        return plan;
    }

    private List<RebuildPlan> plans(List<Integer> segments) {
        Map<String, InspectReply> replies = inspectAfterStepDowns(segments);
        List<RebuildPlan> plans = new ArrayList<>();
        for (int segment : segments) {
            List<ReplicaReport> replicas = peerClient.replicaReports(segment, replies);
            RebuildPlan plan = plan(segment, replicas, replies);
            if (plan.verdict() != RebuildPlan.Verdict.HEALTHY) {
                plan = plan(segment, peerClient.withLogs(segment, replicas), replies)
                        .replayedOn(context.selfId());
            }
            plans.add(orphans.checkEarlierRecoveries(plan));
        }
        return plans;
    }

    /**
     * Surveys the nodes, but first gives each leader without a visible majority the time to step down. A leader that remains has a
     * quorum that this node cannot see, or is still waiting for a membership change. Its segment counts as healthy and is left alone.
     */
    private Map<String, InspectReply> inspectAfterStepDowns(List<Integer> segments) {
        long deadlineNanos = System.nanoTime() + context.stepDownTime().toNanos();
        while (true) {
            // A survey waits for unreachable nodes, so only one that begins after the deadline has recent replies.
            boolean isLast = System.nanoTime() - deadlineNanos >= 0;
            Map<String, InspectReply> replies = peerClient.inspect(segments, false);
            if (isLast || segments.stream().noneMatch(segment -> hasLeaderWithoutMajority(segment, replies))) {
                return replies;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private boolean hasLeaderWithoutMajority(int segment, Map<String, InspectReply> replies) {
        return RebuildPlan.hasLeaderWithoutMajority(
                context.topology().current().voters(segment),
                peerClient.replicaReports(segment, replies),
                peerClient.highestIncarnation(segment, replies));
    }

    private RebuildPlan plan(int segment, List<ReplicaReport> replicas, Map<String, InspectReply> replies) {
        return RebuildPlan.of(
                segment,
                context.topology().current().voters(segment),
                replicas,
                request.getSource(),
                peerClient.highestIncarnation(segment, replies),
                context.incarnations().of(segment));
    }

    @Override
    public void rebuild(RebuildPlan plan) throws IOException, InterruptedException {
        ReplicaReport source = Objects.requireNonNull(plan.source());
        reportProgress(plan.segment(), "searching for allocations that only other replicas have");
        Map<OrphanSearch.Candidate, ReplicaReport> found =
                plan.segment() == META_SEGMENT ? new HashMap<>() : orphans.collect(plan);
        Incarnation next =
                plan.incarnation(random.nextLong(), context.incarnations().number(META_SEGMENT));
        TailPlan tailPlan = plan.tails();
        if (tailPlan.replayed() != null
                || (plan.segment() != META_SEGMENT && !tailPlan.conflicting().isEmpty())) {
            next = replayTails(plan, next, found);
            if (next == null) {
                return;
            }
        }
        RebuiltGroup group = new RebuiltGroup(next, source, plan.losses(), found);
        if (plan.segment() != META_SEGMENT) {
            group.report(context).saveOrphans(peerClient::replicateOrphans);
        }
        reportProgress(plan.segment(), "committing the decision for incarnation " + next.number());
        decide(next);
        reportProgress(plan.segment(), "waiting for the new Raft group");
        awaitGroupStart(next);
        started.put(plan.segment(), group);
    }

    /**
     * Replays the log tails in a scratch copy and stages the result. No replica changes before the decision.
     *
     * @param planned the incarnation as it would be without a replay; the replayed rows take its number
     * @param found receives the allocations of conflicting tails
     * @return the incarnation to decide on; null if the old Raft group regained its quorum meanwhile
     */
    private @Nullable Incarnation replayTails(
            RebuildPlan plan, Incarnation planned, Map<OrphanSearch.Candidate, ReplicaReport> found)
            throws IOException, InterruptedException {
        int segment = plan.segment();
        TailPlan.Tail tail = plan.tails().replayed();
        try (ScratchCopy copy = tails.copySource(plan)) {
            if (tail != null) {
                reportProgress(
                        segment,
                        "replaying entries " + tail.firstIndex() + " to "
                                + tail.log().lastIndex() + " of the log of "
                                + tail.node().name());
                if (!tails.replay(copy, tail)) {
                    acceptShortReplay(segment, tail.log().indexAfter(copy.position()));
                }
            }
            if (segment != META_SEGMENT) {
                found.putAll(tails.conflicts(plan, copy.rows()));
            }
            Position parent = tail == null ? null : copy.fork(planned.number(), random.nextLong());
            RebuildPlan current = replan(segment);
            if (current.verdict() == RebuildPlan.Verdict.HEALTHY) {
                return null;
            }
            if (current.outdates(plan)) {
                // The old Raft group may have had a quorum for a moment, and acknowledged writes that the copy lacks.
                throw Problem.of(
                                Reason.NO_LEADER,
                                "Recovery of segment %d stopped before changing it, because the surviving replicas have"
                                        + " changed since the plan was made. Repeat the command.",
                                segment)
                        .exception();
            }
            if (parent == null) {
                return planned;
            }
            new StagedCopies(context.files()).stage(copy);
            return new Incarnation(segment, planned.number() + 1, planned.nonce(), parent, planned.members(), true);
        }
    }

    private void acceptShortReplay(int segment, long index) {
        String loss = "entry " + index + " breaks an invariant, so it and all later entries are dropped";
        if (!request.getAcceptDataLoss()) {
            throw Problem.field(
                            "accept_data_loss",
                            "Recovery of segment %d stopped before changing it: %s. To accept that loss, add"
                                    + " --accept-data-loss.",
                            segment,
                            loss)
                    .exception();
        }
        reportProgress(segment, loss);
    }

    private void reportProgress(int segment, String message) {
        events.accept(RecoverEvent.newBuilder()
                .setProgress(RecoveryProgress.newBuilder().setSegment(segment).setMessage(message))
                .build());
    }

    private void decide(Incarnation next) throws InterruptedException {
        if (next.segment() != META_SEGMENT) {
            submit(META_SEGMENT, new Command.RecoverSegment(next), next.nonce());
            return;
        }
        for (String member : next.members()) {
            String refusal = peerClient.proposeMetaIncarnation(member, next);
            if (refusal != null) {
                throw Problem.of(
                                Reason.NO_LEADER,
                                "Node %s did not accept the new incarnation of the meta group: %s. Repeat the command.",
                                member,
                                refusal)
                        .exception();
            }
        }
        // The other nodes would learn the decision from the feed, but this makes them leave the old Raft group at once.
        peerClient.nodes().stream()
                .filter(node -> !next.members().contains(node.nodeId()))
                .forEach(node -> peerClient.proposeMetaIncarnation(node.nodeId(), next));
    }

    private void awaitGroupStart(Incarnation next) {
        long deadlineNanos = System.nanoTime() + GROUP_START_TIMEOUT_NANOS;
        while (System.nanoTime() - deadlineNanos < 0) {
            Map<String, InspectReply> replies = peerClient.inspect(List.of(next.segment()), false);
            boolean started = peerClient.replicaReports(next.segment(), replies).stream()
                    .anyMatch(replica -> replica.readyLeader() && replica.hostedIncarnation() == next.number());
            if (started) {
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        throw Problem.of(
                        Reason.NO_LEADER,
                        "Incarnation %d of segment %d was decided, but its Raft group did not start within %d"
                                + " seconds. Check the nodes' logs, then repeat the command.",
                        next.number(),
                        next.segment(),
                        TimeUnit.NANOSECONDS.toSeconds(GROUP_START_TIMEOUT_NANOS))
                .exception();
    }

    @Override
    public boolean settle(int segment) throws IOException, InterruptedException {
        RebuiltGroup group = unsettledGroup(segment);
        if (group == null) {
            return false;
        }
        reportProgress(
                segment,
                segment == META_SEGMENT
                        ? "collecting the pools from the segments"
                        : "adopting the allocations of other replicas");
        RecoveryReport report = group.report(context);
        if (segment == META_SEGMENT) {
            settlePools();
        } else {
            beginLearning(group.incarnation);
            adopt(group, report);
        }
        events.accept(report.finish());
        return true;
    }

    /**
     * Returns the segment's pending work, from this run or from an interrupted one, or null if the segment is settled.
     */
    private @Nullable RebuiltGroup unsettledGroup(int segment) throws IOException {
        RebuiltGroup group = started.get(segment);
        if (segment == META_SEGMENT && group != null) {
            // The local catalogue may lag. For other segments, the pool update has already waited for the local
            // replica.
            return group;
        }
        Incarnation next = context.incarnations().of(segment);
        if (next == null || !PendingOrphanStore.isUnsettled(context.store(), segment)) {
            return null;
        }
        if (group != null) {
            return group;
        }
        Map<OrphanSearch.Candidate, ReplicaReport> found =
                segment == META_SEGMENT ? Map.of() : orphans.requireSaved(PendingOrphanStore.RecoveryId.of(next));
        return new RebuiltGroup(next, ReplicaReport.unreachable("", "before"), List.of(), found);
    }

    /** Tells each pool of the unsettled segment that it may have lost writes. A repeated recovery names the same loss. */
    private void beginLearning(Incarnation next) throws InterruptedException {
        for (PoolEntry pool : poolCatchUp.servedPools(next.segment())) {
            Command begin = new LearningCommand.Begin(
                    pool.instance(),
                    next.nonce(),
                    waitMillis,
                    0,
                    next.parent().clockMillis(),
                    LossCause.ofOperator(context.router().featureLevel()));
            if (execute(next.segment(), begin, random.nextLong()) instanceof Outcome.Rejected) {
                submit(next.segment(), new Command.OpenPool(pool), random.nextLong()); // the source never had it
                submit(next.segment(), begin, random.nextLong());
            }
        }
    }

    private void adopt(RebuiltGroup group, RecoveryReport report) throws InterruptedException {
        Incarnation next = group.incarnation;
        List<OrphanSearch.Candidate> all = List.copyOf(group.orphans.keySet());
        for (int from = 0; from == 0 || from < all.size(); from += ORPHANS_PER_COMMAND) {
            List<OrphanSearch.Candidate> batch = all.subList(from, Math.min(all.size(), from + ORPHANS_PER_COMMAND));
            boolean last = from + ORPHANS_PER_COMMAND >= all.size();
            Command command = new Command.AdoptOrphans(
                    next.number(),
                    batch.stream().map(OrphanSearch.Candidate::orphan).toList(),
                    last);
            Outcome.Accepted accepted = submit(next.segment(), command, random.nextLong());
            report.recordOutcomes(batch, accepted.allocations(), events);
        }
    }

    /**
     * Updates the pools of any segment that was ever rebuilt, because an earlier recovery may have stopped before this
     * step.
     */
    @Override
    public void updatePools(int segment, boolean isFinalAttempt) throws InterruptedException {
        if (segment == META_SEGMENT) {
            return;
        }
        RebuiltGroup group = started.get(segment);
        int incarnation = group == null ? context.incarnations().number(segment) : group.incarnation.number();
        for (Command command : poolCatchUp.commands(
                segment, incarnation, isFinalAttempt ? FINAL_CATCH_UP_TIMEOUT_NANOS : SHORT_CATCH_UP_TIMEOUT_NANOS)) {
            if (command instanceof Command.EndPool) {
                deletePool(segment, command);
            } else if (command instanceof Command.SealPool) {
                execute(segment, command, random.nextLong()); // The segment rejects this while the pool is in use.
            } else {
                submit(segment, command, random.nextLong());
            }
        }
    }

    /** Repeats the deletion until it completes. Each command ends a limited number of allocations. */
    private void deletePool(int segment, Command command) {
        Outcome outcome = execute(segment, command, random.nextLong());
        while (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Reason.OVERLOADED) {
            outcome = execute(segment, command, random.nextLong());
        }
        requireAccepted(outcome);
    }

    /** Gives the rebuilt catalogue the pools that the segments know, and the instance numbers already in use. */
    private void settlePools() throws IOException, InterruptedException {
        List<InspectReply> replies =
                new ArrayList<>(peerClient.inspect(List.of(), true).values());
        replies.add(poolsInTails());
        for (PoolsPage page : KnownPools.of(replies, random.nextLong())) {
            submit(META_SEGMENT, page, random.nextLong());
        }
    }

    /** The pools as the lost segments will know them after their replay, where that can differ from their rows. */
    private InspectReply poolsInTails() throws IOException, InterruptedException {
        InspectReply.Builder pools = InspectReply.newBuilder();
        for (RebuildPlan plan :
                plans(context.topology().current().segments().boxed().toList())) {
            TailPlan.Tail tail = plan.tails().replayed();
            if (tail != null && tail.log().lastPoolChange() >= tail.firstIndex()) {
                try (ScratchCopy copy = tails.copySource(plan)) {
                    tails.replay(copy, tail);
                    LocalReplicaInspector.addPools(copy.rows(), pools);
                }
            }
        }
        return pools.build();
    }

    private Outcome.Accepted submit(int segment, Command command, long commandId) throws InterruptedException {
        return requireAccepted(execute(segment, command, commandId));
    }

    private static Outcome.Accepted requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Accepted accepted) {
            return accepted;
        }
        Outcome.Rejected rejected = (Outcome.Rejected) outcome;
        throw Problem.of(rejected.reason(), "%s", rejected.detail()).exception();
    }

    /**
     * A segment accepts no command below the lowest served level, and only today's rules keep its pools from giving out the addresses
     * of lost writes. The cluster refuses all writes at such a level, so the recovery finalizes the upgrade.
     */
    private void finalizeUpgrade(int segment) {
        long deadlineNanos = System.nanoTime() + COMMAND_TIMEOUT_NANOS;
        Command raise = context.upgrades().finalizationBySurvivors().join();
        if (requireAccepted(execute(META_SEGMENT, raise, random.nextLong())).changed()) {
            reportProgress(
                    segment,
                    "finalized the upgrade, because the recovery needs feature level " + FeatureLevel.LOWEST_SERVED);
        }
        while (context.router().featureLevel() < FeatureLevel.LOWEST_SERVED && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private Outcome execute(int segment, Command command, long commandId) {
        try {
            if (segment != META_SEGMENT && context.router().featureLevel() < FeatureLevel.LOWEST_SERVED) {
                finalizeUpgrade(segment);
            }
            return context.router()
                    .submit(segment, commandId, command, System.nanoTime() + COMMAND_TIMEOUT_NANOS)
                    .join()
                    .outcome();
        } catch (CompletionException e) {
            throw Problems.of(e).exception();
        }
    }
}
