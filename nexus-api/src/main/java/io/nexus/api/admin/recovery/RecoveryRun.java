package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.replay.OrphanSearch;
import io.nexus.api.admin.recovery.replay.ScratchCopy;
import io.nexus.api.admin.recovery.replay.StagedCopies;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryProgress;
import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Incarnation;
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
 *   <li>Bring the segment's pools up to date, submit the orphans, and write the report. Only now does the segment
 *       allocate again.
 * </ol>
 *
 * <p>Every step can be repeated, so the operator resumes an interrupted recovery by repeating the request.
 *
 * <p>Single-threaded; blocks. Failures are thrown as {@link io.nexus.api.error.ProblemException}.
 */
final class RecoveryRun implements RecoverySequencer.Steps {
    private static final long DECIDE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * The timeout for the local replicas to catch up while other segments are waiting. The final attempt waits longer.
     */
    private static final long GLANCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int ORPHANS_AT_ONCE = 200;

    private final RecoveryContext ports;
    private final RecoverRequest request;
    private final Consumer<RecoverEvent> events;
    private final RandomGenerator random;
    private final Survey survey;
    private final Orphans orphans;
    private final EndedPools ended;
    private final TailReplay tails;
    /** The Raft groups that this run started, by segment. The local replicas may not reflect them yet. */
    private final Map<Integer, Begun> begun = new HashMap<>();

    /** A rebuilt segment that is not settled yet, with the orphans to submit to it. */
    private record Begun(
            Incarnation incarnation,
            ReplicaReport source,
            List<String> losses,
            Map<OrphanSearch.Found, ReplicaReport> orphans) {
        RecoveryReport report(RecoveryContext ports) {
            return new RecoveryReport(ports, incarnation, source, losses, orphans);
        }
    }

    RecoveryRun(RecoveryContext ports, RecoverRequest request, Consumer<RecoverEvent> events, RandomGenerator random) {
        this.ports = ports;
        this.request = request;
        this.events = events;
        this.random = random;
        this.survey = new Survey(ports);
        this.orphans = new Orphans(ports.files(), survey, request.getAcceptDataLoss());
        this.tails = new TailReplay(ports.files(), survey);
        this.ended = new EndedPools(ports.store(), ports.incarnations());
    }

    void run() throws InterruptedException {
        ClusterPlan cluster = ports.layout().current();
        List<Integer> asked = request.getSegmentsCount() > 0
                ? request.getSegmentsList().stream().distinct().sorted().toList()
                : cluster.groups().boxed().toList();
        for (int segment : asked) {
            if (!cluster.has(segment)) {
                throw Problem.of(
                                Reason.INVALID_FIELD,
                                "Segment %d does not exist. The highest segment number is %d.",
                                segment,
                                cluster.groupCount() - 1)
                        .exception();
            }
        }
        recover(asked);
        if (request.getExecute() && request.getSegmentsCount() == 0) {
            // The replayed tail of the meta group may have created single-replica segments.
            List<Integer> added = ports.layout()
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
        plans.forEach(plan -> events.accept(RecoveryMapper.survey(plan, survey, ports.layout())));
        if (request.getExecute()) {
            new RecoverySequencer(request.getAcceptDataLoss(), this).run(plans);
        }
    }

    @Override
    public RebuildPlan look(int segment) {
        RebuildPlan plan = plans(List.of(segment)).get(0);
        if (plan.verdict() == RebuildPlan.Verdict.HEALTHY) {
            say(plan.segment(), "has regained its quorum and needs no recovery: " + plan.reason());
        }
        return plan;
    }

    private List<RebuildPlan> plans(List<Integer> segments) {
        Map<String, InspectReply> replies = survey.inspect(segments, false);
        List<RebuildPlan> plans = new ArrayList<>();
        for (int segment : segments) {
            List<ReplicaReport> copies = survey.copies(segment, replies);
            RebuildPlan plan = plan(segment, copies, replies);
            if (plan.verdict() != RebuildPlan.Verdict.HEALTHY) {
                plan = plan(segment, survey.withLogs(segment, copies), replies).replayedOn(ports.selfId());
            }
            plans.add(orphans.checked(plan));
        }
        return plans;
    }

    private RebuildPlan plan(int segment, List<ReplicaReport> copies, Map<String, InspectReply> replies) {
        return RebuildPlan.of(
                segment,
                ports.layout().current().seats().get(segment),
                copies,
                request.getSource(),
                survey.lastNumber(segment, replies),
                ports.incarnations().of(segment));
    }

    @Override
    public void rebuild(RebuildPlan plan) throws IOException, InterruptedException {
        ReplicaReport source = Objects.requireNonNull(plan.source());
        say(plan.segment(), "searching for allocations that only other replicas have");
        Map<OrphanSearch.Found, ReplicaReport> found =
                plan.segment() == META_SEGMENT ? new HashMap<>() : orphans.of(plan);
        Incarnation next =
                plan.incarnation(random.nextLong(), ports.incarnations().number(META_SEGMENT));
        TailPlan tailPlan = plan.tails();
        if (tailPlan.replayed() != null
                || (plan.segment() != META_SEGMENT && !tailPlan.conflicting().isEmpty())) {
            next = replayTails(plan, next, found);
            if (next == null) {
                return;
            }
        }
        Begun group = new Begun(next, source, plan.losses(), found);
        if (plan.segment() != META_SEGMENT) {
            group.report(ports).begun(survey::share);
        }
        say(plan.segment(), "committing the decision for incarnation " + next.number());
        decide(next);
        say(plan.segment(), "waiting for the new Raft group");
        awaitBegun(next);
        begun.put(plan.segment(), group);
    }

    /**
     * Replays the log tails in a scratch copy and stages the result. No replica changes before the decision.
     *
     * @param planned the incarnation as it would be without a replay; the replayed rows take its number
     * @param found receives the allocations of conflicting tails
     * @return the incarnation to decide on; null if the old Raft group regained its quorum meanwhile
     */
    private @Nullable Incarnation replayTails(
            RebuildPlan plan, Incarnation planned, Map<OrphanSearch.Found, ReplicaReport> found)
            throws IOException, InterruptedException {
        int segment = plan.segment();
        TailPlan.Tail tail = plan.tails().replayed();
        try (ScratchCopy copy = tails.copySource(plan)) {
            if (tail != null) {
                say(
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
            if (look(segment).verdict() == RebuildPlan.Verdict.HEALTHY) {
                return null;
            }
            if (parent == null) {
                return planned;
            }
            new StagedCopies(ports.files()).stage(copy);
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
        say(segment, loss);
    }

    private void say(int segment, String message) {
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
            String refusal = survey.agree(member, next);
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
        survey.roster().stream()
                .filter(node -> !next.members().contains(node.nodeId()))
                .forEach(node -> survey.agree(node.nodeId(), next));
    }

    private void awaitBegun(Incarnation next) {
        long end = System.nanoTime() + BEGIN_NANOS;
        while (System.nanoTime() - end < 0) {
            Map<String, InspectReply> replies = survey.inspect(List.of(next.segment()), false);
            boolean begun = survey.copies(next.segment(), replies).stream()
                    .anyMatch(copy -> copy.ready() && copy.hosted() == next.number());
            if (begun) {
                return;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        throw Problem.of(
                        Reason.NO_LEADER,
                        "Incarnation %d of segment %d was decided, but its Raft group did not start within %d"
                                + " seconds. Check the nodes' logs, then repeat the command.",
                        next.number(),
                        next.segment(),
                        TimeUnit.NANOSECONDS.toSeconds(BEGIN_NANOS))
                .exception();
    }

    @Override
    public boolean settle(int segment) throws IOException, InterruptedException {
        Begun group = unsettled(segment);
        if (group == null) {
            return false;
        }
        say(
                segment,
                segment == META_SEGMENT
                        ? "collecting the pools from the segments"
                        : "adopting the allocations of other replicas");
        RecoveryReport report = group.report(ports);
        if (segment == META_SEGMENT) {
            settlePools();
        } else {
            adopt(group, report);
        }
        events.accept(report.finish());
        return true;
    }

    /**
     * Returns the segment's pending work, from this run or from an interrupted one, or null if the segment is settled.
     */
    private @Nullable Begun unsettled(int segment) throws IOException {
        Begun group = begun.get(segment);
        if (segment == META_SEGMENT && group != null) {
            return group; // The local catalogue may lag. For other segments, the pool update has already waited for the
            // local replica.
        }
        Incarnation next = ports.incarnations().of(segment);
        if (next == null || !PendingOrphanStore.is(ports.store(), segment)) {
            return null;
        }
        if (group != null) {
            return group;
        }
        Map<OrphanSearch.Found, ReplicaReport> found =
                segment == META_SEGMENT ? Map.of() : orphans.writtenDown(PendingOrphanStore.Rebuilt.as(next));
        return new Begun(next, ReplicaReport.gone("", "before"), List.of(), found);
    }

    private void adopt(Begun group, RecoveryReport report) throws InterruptedException {
        Incarnation next = group.incarnation;
        List<OrphanSearch.Found> all = List.copyOf(group.orphans.keySet());
        for (int from = 0; from == 0 || from < all.size(); from += ORPHANS_AT_ONCE) {
            List<OrphanSearch.Found> some = all.subList(from, Math.min(all.size(), from + ORPHANS_AT_ONCE));
            boolean last = from + ORPHANS_AT_ONCE >= all.size();
            Command command = new Command.AdoptOrphans(
                    next.number(), some.stream().map(OrphanSearch.Found::orphan).toList(), last);
            Outcome.Accepted accepted = submit(next.segment(), command, random.nextLong());
            report.settled(some, accepted.allocations(), events);
        }
    }

    /**
     * Updates the pools of any segment that was ever rebuilt, because an earlier recovery may have stopped before this
     * step.
     */
    @Override
    public void inform(int segment, boolean isLast) throws InterruptedException {
        if (segment == META_SEGMENT) {
            return;
        }
        Begun group = begun.get(segment);
        int incarnation = group == null ? ports.incarnations().number(segment) : group.incarnation.number();
        for (Command command : ended.news(segment, incarnation, isLast ? PATIENCE_NANOS : GLANCE_NANOS)) {
            if (command instanceof Command.EndPool) {
                end(segment, command);
            } else if (command instanceof Command.SealPool) {
                decided(segment, command, random.nextLong()); // The segment rejects this while the pool is in use.
            } else {
                submit(segment, command, random.nextLong());
            }
        }
    }

    /** Repeats the deletion until it completes. Each command ends a limited number of allocations. */
    private void end(int segment, Command end) {
        Outcome outcome = decided(segment, end, random.nextLong());
        while (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Reason.OVERLOADED) {
            outcome = decided(segment, end, random.nextLong());
        }
        requireAccepted(outcome);
    }

    /** Gives the rebuilt catalogue the pools that the segments know, and the instance numbers already in use. */
    private void settlePools() throws IOException, InterruptedException {
        List<InspectReply> replies =
                new ArrayList<>(survey.inspect(List.of(), true).values());
        replies.add(poolsInTails());
        for (PoolsPage page : KnownPools.of(replies, random.nextLong())) {
            submit(META_SEGMENT, page, random.nextLong());
        }
    }

    /** The pools as the lost segments will know them after their replay, where that can differ from their rows. */
    private InspectReply poolsInTails() throws IOException, InterruptedException {
        InspectReply.Builder pools = InspectReply.newBuilder();
        for (RebuildPlan plan :
                plans(ports.layout().current().segments().boxed().toList())) {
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
        return requireAccepted(decided(segment, command, commandId));
    }

    private static Outcome.Accepted requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Accepted accepted) {
            return accepted;
        }
        Outcome.Rejected rejected = (Outcome.Rejected) outcome;
        throw Problem.of(rejected.reason(), "%s", rejected.detail()).exception();
    }

    private Outcome decided(int segment, Command command, long commandId) {
        try {
            return ports.router()
                    .submit(segment, commandId, command, System.nanoTime() + DECIDE_NANOS)
                    .join()
                    .outcome();
        } catch (CompletionException e) {
            throw Problems.of(e).exception();
        }
    }
}
