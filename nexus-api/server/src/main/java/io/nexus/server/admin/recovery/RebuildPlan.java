package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.LogSummary;
import io.nexus.statemachine.model.Incarnation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plan for rebuilding one segment, computed from the survivors' reports without side effects.
 *
 * <p>The source is the most advanced intact replica, by incarnation and then sequence number, unless the operator names
 * one. A replica applies only committed entries, so by State Machine Safety a replica whose history is a prefix of the
 * source's has nothing to add. Any other replica has diverged and may hold <em>orphans</em>: allocations that the source
 * lacks. {@link TailPlan} decides how the log entries beyond the source are used.
 *
 * <p>A committed entry is stored on a majority of the voters. If the lost voters form a majority, they may have
 * committed entries that no survivor has, and the plan reports a possible loss. Otherwise every majority includes a
 * survivor, so some surviving log contains each committed entry.
 *
 * @param reason explains the verdict to the operator
 * @param source the replica to rebuild from; null unless the verdict is {@code LOST}
 * @param number a lower bound for the new incarnation number
 * @param members the voters of the new Raft group, preferred leader first
 * @param divergedReplicas the diverged replicas
 * @param losses one description for each possible loss; the report file stores these texts
 * @param decided the latest recovery decision; null if the segment was never rebuilt
 */
record RebuildPlan(
        int segment,
        Verdict verdict,
        String reason,
        @Nullable ReplicaReport source,
        int number,
        List<String> members,
        List<ReplicaReport> divergedReplicas,
        List<String> losses,
        List<ReplicaReport> replicas,
        Map<String, ReplicaStatus> statuses,
        @Nullable Incarnation decided) {
    /** Each incarnation of the meta group has 2^16 incarnation numbers for a segment, far more than it will use. */
    private static final int NUMBER_BITS = 16;

    enum Verdict {
        /** The Raft group has a leader or a quorum, so it needs no recovery. */
        HEALTHY,
        /** The quorum is lost, and the segment can be rebuilt. */
        LOST,
        /** The quorum is lost, and no replica can serve as the source. */
        HOPELESS
    }

    /**
     * The state of a replica relative to the source. {@code WRONG} means corrupt, {@code NONE} that the node has no
     * rows, and {@code GONE} that it is unreachable. The names appear in responses.
     */
    enum ReplicaStatus {
        SOURCE,
        EQUAL,
        BEHIND,
        OTHER_BRANCH,
        WRONG,
        NONE,
        GONE
    }

    /**
     * Computes the plan.
     *
     * @param voters the segment's voters according to the topology
     * @param replicas one report for each node of the cluster
     * @param requestedSource the id or name of the source node; empty to choose the most advanced replica
     * @param highestIncarnation the highest incarnation number that was ever decided
     * @param decided the latest recovery decision; null if the segment was never rebuilt
     */
    static RebuildPlan of(
            int segment,
            List<String> voters,
            List<ReplicaReport> replicas,
            String requestedSource,
            int highestIncarnation,
            @Nullable Incarnation decided) {
        int majority = voters.size() / 2 + 1;
        long availableVoters = availableVoters(voters, replicas, highestIncarnation);
        if (replicas.stream().anyMatch(ReplicaReport::readyLeader)
                || (availableVoters >= majority && canStart(decided, replicas))) {
            String reason = availableVoters + " of " + voters.size() + " voters are available";
            return withoutRebuild(segment, Verdict.HEALTHY, reason, replicas, decided);
        }
        ReplicaReport source = replicas.stream()
                .filter(ReplicaReport::usable)
                .filter(replica -> requestedSource.isEmpty()
                        || replica.nodeId().equals(requestedSource)
                        || replica.name().equals(requestedSource))
                .max(Comparator.comparingInt(
                                (ReplicaReport replica) -> positionOf(replica).incarnation())
                        .thenComparingLong(replica -> positionOf(replica).seq())
                        .thenComparingLong(replica -> positionOf(replica).index())
                        .thenComparing(ReplicaReport::nodeId))
                .orElse(null);
        if (source == null) {
            String reason = requestedSource.isEmpty()
                    ? "no reachable node has an intact replica; start a node that has one, or restore a backup"
                    : "node " + requestedSource + " is unreachable or has no intact replica; choose another --source";
            return withoutRebuild(segment, Verdict.HOPELESS, reason, replicas, decided);
        }
        ReplicaReport ahead = aheadOf(source, replicas);
        if (ahead != null) {
            String reason =
                    source.name() + " is behind " + ahead.name() + ", which is intact; use that node as --source";
            return withoutRebuild(segment, Verdict.HOPELESS, reason, replicas, decided);
        }
        Map<String, ReplicaStatus> statuses = statuses(replicas, source);
        List<ReplicaReport> divergedReplicas = replicas.stream()
                .filter(replica -> statuses.get(replica.nodeId()) == ReplicaStatus.OTHER_BRANCH)
                .toList();
        return new RebuildPlan(
                segment,
                Verdict.LOST,
                availableVoters + " of " + voters.size() + " voters are available, " + majority
                        + (majority == 1 ? " is needed" : " are needed"),
                source,
                nextIncarnationNumber(replicas, highestIncarnation),
                members(segment, voters, replicas, source),
                divergedReplicas,
                losses(voters, replicas, source, availableVoters),
                replicas,
                statuses,
                decided);
    }

    /** True if only its leader makes the segment look healthy. That leader may not have noticed yet that it has no quorum. */
    static boolean hasLeaderWithoutMajority(List<String> voters, List<ReplicaReport> replicas, int highestIncarnation) {
        return replicas.stream().anyMatch(ReplicaReport::readyLeader)
                && availableVoters(voters, replicas, highestIncarnation) <= voters.size() / 2;
    }

    private static long availableVoters(List<String> voters, List<ReplicaReport> replicas, int highestIncarnation) {
        return replicas.stream()
                .filter(replica -> voters.contains(replica.nodeId())
                        && replica.reachable()
                        && replica.hostedIncarnation() >= highestIncarnation)
                .count();
    }

    /** False if the decided incarnation can never start, because the replicas with its initial rows were lost too. */
    private static boolean canStart(@Nullable Incarnation decided, List<ReplicaReport> replicas) {
        return decided == null
                || replicas.stream()
                        .anyMatch(replica -> hasStarted(decided, replica) || hasInitialRows(decided, replica));
    }

    /** True if the segment looks lost, but a majority of a decided group is reachable and may just be creating it. */
    boolean mayBeStarting() {
        Incarnation next = decided;
        return verdict == Verdict.LOST
                && next != null
                && replicas.stream().noneMatch(replica -> hasStarted(next, replica))
                && replicas.stream()
                                .filter(replica ->
                                        replica.reachable() && next.members().contains(replica.nodeId()))
                                .count()
                        > next.members().size() / 2;
    }

    private static boolean hasStarted(Incarnation decided, ReplicaReport replica) {
        return replica.position() != null && positionOf(replica).incarnation() >= decided.number();
    }

    /**
     * True if a member of the new group has its initial rows. A non-member does not help, because members never fetch
     * from an older incarnation.
     */
    private static boolean hasInitialRows(Incarnation decided, ReplicaReport replica) {
        return replica.position() != null
                && decided.members().contains(replica.nodeId())
                && decided.beginsAt(positionOf(replica));
    }

    /**
     * Returns an intact replica that is ahead on the source's branch, or null. The source would keep replicating from
     * it until the new group starts.
     */
    private static @Nullable ReplicaReport aheadOf(ReplicaReport source, List<ReplicaReport> replicas) {
        return replicas.stream()
                .filter(ReplicaReport::usable)
                .filter(replica -> positionOf(replica).sameBranch(positionOf(source))
                        && positionOf(replica).seq() > positionOf(source).seq())
                .findFirst()
                .orElse(null);
    }

    private static RebuildPlan withoutRebuild(
            int segment, Verdict verdict, String reason, List<ReplicaReport> replicas, @Nullable Incarnation decided) {
        Map<String, ReplicaStatus> statuses = new HashMap<>();
        replicas.forEach(replica -> statuses.put(replica.nodeId(), status(replica, null)));
        return new RebuildPlan(
                segment, verdict, reason, null, 0, List.of(), List.of(), List.of(), replicas, statuses, decided);
    }

    private static Position positionOf(ReplicaReport replica) {
        return Objects.requireNonNull(replica.position());
    }

    private static Map<String, ReplicaStatus> statuses(List<ReplicaReport> replicas, ReplicaReport source) {
        Map<String, ReplicaStatus> statuses = new HashMap<>();
        replicas.forEach(replica -> statuses.put(replica.nodeId(), status(replica, source)));
        return statuses;
    }

    @SuppressWarnings("ReferenceEquality") // The source is an element of the same list.
    private static ReplicaStatus status(ReplicaReport replica, @Nullable ReplicaReport source) {
        if (!replica.reachable()) {
            return ReplicaStatus.GONE;
        }
        if (replica.position() == null) {
            return ReplicaStatus.NONE;
        }
        if (!replica.intact()) {
            return ReplicaStatus.WRONG;
        }
        if (source == null || replica == source) {
            return source == null ? ReplicaStatus.EQUAL : ReplicaStatus.SOURCE;
        }
        boolean isPrefix = source.branches().leads(Cursor.at(positionOf(replica)), Cursor.at(positionOf(source)));
        if (!isPrefix) {
            return ReplicaStatus.OTHER_BRANCH;
        }
        return positionOf(replica).seq() == positionOf(source).seq() ? ReplicaStatus.EQUAL : ReplicaStatus.BEHIND;
    }

    private static int nextIncarnationNumber(List<ReplicaReport> replicas, int highestIncarnation) {
        int largest = highestIncarnation;
        for (ReplicaReport replica : replicas) {
            Position position = replica.position();
            largest = Math.max(
                    largest, Math.max(replica.hostedIncarnation(), position == null ? 0 : position.incarnation()));
            for (LogSummary log : Objects.requireNonNullElse(replica.logs(), List.<LogSummary>of())) {
                largest = Math.max(largest, log.incarnation());
            }
        }
        return largest + 1;
    }

    /** Chooses the new voters: the source first, then the surviving voters, then other reachable nodes. */
    private static List<String> members(
            int segment, List<String> voters, List<ReplicaReport> replicas, ReplicaReport source) {
        List<String> reachable = replicas.stream()
                .filter(ReplicaReport::reachable)
                .map(ReplicaReport::nodeId)
                .toList();
        int voterCount = segment == META_SEGMENT ? RingPlanner.metaVoters(reachable.size()) : voters.size();
        Set<String> members = new LinkedHashSet<>();
        members.add(source.nodeId());
        voters.stream().filter(reachable::contains).forEach(members::add);
        members.addAll(reachable);
        return members.stream()
                .limit(Math.max(1, Math.min(voterCount, reachable.size())))
                .toList();
    }

    private static List<String> losses(
            List<String> voters, List<ReplicaReport> replicas, ReplicaReport source, long availableVoters) {
        List<String> losses = new ArrayList<>();
        long seq = positionOf(source).seq();
        if (voters.size() - availableVoters >= voters.size() / 2 + 1) {
            losses.add("the lost voters were a quorum by themselves, so writes that they acknowledged after seq " + seq
                    + " and sent to no survivor are lost");
        }
        TailPlan tails = TailPlan.of(positionOf(source), replicas);
        losses.addAll(tails.losses());
        TailPlan.Tail replayed = tails.replayed();
        long replayable = replayed == null ? 0 : replayed.log().lastCommand() - replayed.firstIndex() + 1;
        long highestReportedSeq = replicas.stream()
                .filter(replica -> replica.position() != null
                        && positionOf(replica).incarnation()
                                == positionOf(source).incarnation())
                .mapToLong(ReplicaReport::highestPeerSeq)
                .max()
                .orElse(0);
        if (highestReportedSeq > seq + replayable) {
            losses.add("a lost node last reported seq " + highestReportedSeq + ", which is "
                    + (highestReportedSeq - seq) + " ahead of the best surviving replica");
        }
        return losses;
    }

    /**
     * Returns the incarnation to decide on. It starts unsettled, so it allocates nothing before its pools are up to
     * date.
     *
     * @param metaIncarnation the incarnation of the meta group. A rebuilt catalogue may have lost the latest recovery
     *     decisions, so each of its incarnations uses a separate range of numbers.
     */
    Incarnation incarnation(long nonce, int metaIncarnation) {
        int first = segment == META_SEGMENT ? 0 : ((metaIncarnation - 1) << NUMBER_BITS) + 1;
        return new Incarnation(
                segment, Math.max(number, first), nonce, positionOf(Objects.requireNonNull(source)), members, true);
    }

    /**
     * Returns the earlier recoveries whose orphans the continuing replica (the source, or else the leader) has not
     * adopted.
     */
    @SuppressWarnings("ReferenceEquality") // The source is an element of the same list.
    List<PendingOrphanStore.RecoveryId> unfinishedRecoveries() {
        List<PendingOrphanStore.RecoveryId> earlier = new ArrayList<>();
        replicas.stream()
                .filter(replica ->
                        segment != META_SEGMENT && (source == null ? replica.readyLeader() : replica == source))
                .forEach(replica -> {
                    // A decided recovery has taken over the pending orphans of the rows from which it starts.
                    if (replica.unsettled() && (decided == null || !decided.beginsAt(positionOf(replica)))) {
                        earlier.add(PendingOrphanStore.RecoveryId.at(positionOf(replica)));
                    }
                    if (decided != null
                            && decided.number() > positionOf(replica).incarnation()) {
                        earlier.add(PendingOrphanStore.RecoveryId.of(
                                decided)); // All replicas of that incarnation were lost too.
                    }
                });
        if (source != null) {
            // The catalogue may have lost a recovery decision, so the saved files count too.
            replicas.stream()
                    .flatMap(replica -> replica.savedRecoveries().stream())
                    .filter(recovery ->
                            recovery.incarnation() > positionOf(source).incarnation())
                    .forEach(earlier::add);
        }
        return earlier.stream().distinct().toList();
    }

    TailPlan tails() {
        return source == null ? TailPlan.NONE : TailPlan.of(positionOf(source), replicas);
    }

    /** True if this plan for a lost segment has later log entries than an earlier plan, or no longer has a source. */
    boolean outdates(RebuildPlan earlier) {
        return source == null || LastEntry.UP_TO_DATE.compare(lastEntry(), earlier.lastEntry()) > 0;
    }

    private LastEntry lastEntry() {
        TailPlan.Tail tail = tails().replayed();
        Position rows = positionOf(Objects.requireNonNull(source));
        return tail == null
                ? new LastEntry(rows.incarnation(), rows.term(), rows.index())
                : new LastEntry(
                        tail.log().incarnation(),
                        tail.log().lastTerm(),
                        tail.log().lastIndex());
    }

    /** The last log entry that the rebuilt segment contains. */
    private record LastEntry(int incarnation, long term, long index) {
        static final Comparator<LastEntry> UP_TO_DATE = Comparator.comparingInt(LastEntry::incarnation)
                .thenComparingLong(LastEntry::term)
                .thenComparingLong(LastEntry::index);
    }

    /**
     * Makes the replaying node the first voter of the new Raft group, because it has the only copy of the replayed
     * rows.
     */
    RebuildPlan replayedOn(String nodeId) {
        if (tails().replayed() == null) {
            return this;
        }
        List<String> reordered = Stream.concat(Stream.of(nodeId), members.stream())
                .distinct()
                .limit(members.size())
                .toList();
        return new RebuildPlan(
                segment,
                verdict,
                reason,
                source,
                number,
                reordered,
                divergedReplicas,
                losses,
                replicas,
                statuses,
                decided);
    }

    RebuildPlan withLoss(String loss) {
        List<String> all = new ArrayList<>(losses);
        all.add(0, loss);
        return new RebuildPlan(
                segment, verdict, reason, source, number, members, divergedReplicas, all, replicas, statuses, decided);
    }

    boolean mayLoseData() {
        return !losses.isEmpty();
    }
}
