package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.replay.LogSummary;
import io.nexus.api.cluster.ring.RingPlanner;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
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
 * source's has nothing to add. Any other replica has diverged and may hold orphans. {@link TailPlan} decides how the
 * log entries beyond the source are used.
 *
 * <p>A committed entry is stored on a majority of the voters. If the lost voters form a majority, they may have
 * committed entries that no survivor has, and the plan reports a possible loss. Otherwise every majority includes a
 * survivor, so some surviving log contains each committed entry.
 *
 * @param reason explains the verdict to the operator
 * @param source the replica to rebuild from; null unless the verdict is {@code LOST}
 * @param number a lower bound for the new incarnation number
 * @param members the voters of the new Raft group, preferred leader first
 * @param orphanages the diverged replicas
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
        List<ReplicaReport> orphanages,
        List<String> losses,
        List<ReplicaReport> copies,
        Map<String, Standing> standings,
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
    enum Standing {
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
     * @param seats the segment's voters according to the topology
     * @param copies one report for each node of the cluster
     * @param wanted the id or name of the source node; empty to choose the most advanced replica
     * @param lastNumber the highest incarnation number that was ever decided
     * @param decided the latest recovery decision; null if the segment was never rebuilt
     */
    static RebuildPlan of(
            int segment,
            List<String> seats,
            List<ReplicaReport> copies,
            String wanted,
            int lastNumber,
            @Nullable Incarnation decided) {
        int majority = seats.size() / 2 + 1;
        long alive = copies.stream()
                .filter(copy -> seats.contains(copy.nodeId()) && copy.reachable() && copy.hosted() >= lastNumber)
                .count();
        if (copies.stream().anyMatch(ReplicaReport::ready) || (alive >= majority && canBegin(decided, copies))) {
            String reason = alive + " of " + seats.size() + " voters are available";
            return without(segment, Verdict.HEALTHY, reason, copies, decided);
        }
        ReplicaReport source = copies.stream()
                .filter(ReplicaReport::usable)
                .filter(copy -> wanted.isEmpty()
                        || copy.nodeId().equals(wanted)
                        || copy.name().equals(wanted))
                .max(Comparator.comparingInt((ReplicaReport copy) -> at(copy).incarnation())
                        .thenComparingLong(copy -> at(copy).seq())
                        .thenComparingLong(copy -> at(copy).index())
                        .thenComparing(ReplicaReport::nodeId))
                .orElse(null);
        if (source == null) {
            String reason = wanted.isEmpty()
                    ? "no reachable node has an intact replica; start a node that has one, or restore a backup"
                    : "node " + wanted + " is unreachable or has no intact replica; choose another --source";
            return without(segment, Verdict.HOPELESS, reason, copies, decided);
        }
        ReplicaReport ahead = aheadOf(source, copies);
        if (ahead != null) {
            String reason =
                    source.name() + " is behind " + ahead.name() + ", which is intact; use that node as --source";
            return without(segment, Verdict.HOPELESS, reason, copies, decided);
        }
        Map<String, Standing> standings = standings(copies, source);
        List<ReplicaReport> orphanages = copies.stream()
                .filter(copy -> standings.get(copy.nodeId()) == Standing.OTHER_BRANCH)
                .toList();
        return new RebuildPlan(
                segment,
                Verdict.LOST,
                alive + " of " + seats.size() + " voters are available, " + majority + " are needed",
                source,
                next(copies, lastNumber),
                members(segment, seats, copies, source),
                orphanages,
                losses(seats, copies, source, alive),
                copies,
                standings,
                decided);
    }

    /** False if the decided incarnation can never start, because the replicas with its initial rows were lost too. */
    private static boolean canBegin(@Nullable Incarnation decided, List<ReplicaReport> copies) {
        return decided == null || copies.stream().anyMatch(copy -> hasBegun(decided, copy) || begins(decided, copy));
    }

    private static boolean hasBegun(Incarnation decided, ReplicaReport copy) {
        return copy.position() != null && at(copy).incarnation() >= decided.number();
    }

    /**
     * True if a member of the new group has its initial rows. A non-member does not help, because members never fetch
     * from an older incarnation.
     */
    private static boolean begins(Incarnation decided, ReplicaReport copy) {
        return copy.position() != null && decided.members().contains(copy.nodeId()) && decided.beginsAt(at(copy));
    }

    /**
     * Returns an intact replica that is ahead on the source's branch, or null. The source would keep replicating from
     * it until the new group starts.
     */
    private static @Nullable ReplicaReport aheadOf(ReplicaReport source, List<ReplicaReport> copies) {
        return copies.stream()
                .filter(ReplicaReport::usable)
                .filter(copy -> at(copy).sameBranch(at(source))
                        && at(copy).seq() > at(source).seq())
                .findFirst()
                .orElse(null);
    }

    private static RebuildPlan without(
            int segment, Verdict verdict, String reason, List<ReplicaReport> copies, @Nullable Incarnation decided) {
        Map<String, Standing> standings = new HashMap<>();
        copies.forEach(copy -> standings.put(copy.nodeId(), standing(copy, null)));
        return new RebuildPlan(
                segment, verdict, reason, null, 0, List.of(), List.of(), List.of(), copies, standings, decided);
    }

    private static Position at(ReplicaReport copy) {
        return Objects.requireNonNull(copy.position());
    }

    private static Map<String, Standing> standings(List<ReplicaReport> copies, ReplicaReport source) {
        Map<String, Standing> standings = new HashMap<>();
        copies.forEach(copy -> standings.put(copy.nodeId(), standing(copy, source)));
        return standings;
    }

    private static Standing standing(ReplicaReport copy, @Nullable ReplicaReport source) {
        if (!copy.reachable()) {
            return Standing.GONE;
        }
        if (copy.position() == null) {
            return Standing.NONE;
        }
        if (!copy.intact()) {
            return Standing.WRONG;
        }
        if (source == null || copy == source) {
            return source == null ? Standing.EQUAL : Standing.SOURCE;
        }
        boolean leads = source.branches().leads(Cursor.at(at(copy)), Cursor.at(at(source)));
        if (!leads) {
            return Standing.OTHER_BRANCH;
        }
        return at(copy).seq() == at(source).seq() ? Standing.EQUAL : Standing.BEHIND;
    }

    private static int next(List<ReplicaReport> copies, int lastNumber) {
        int largest = lastNumber;
        for (ReplicaReport copy : copies) {
            Position position = copy.position();
            largest = Math.max(largest, Math.max(copy.hosted(), position == null ? 0 : position.incarnation()));
            for (LogSummary log : Objects.requireNonNullElse(copy.logs(), List.<LogSummary>of())) {
                largest = Math.max(largest, log.incarnation());
            }
        }
        return largest + 1;
    }

    /** Chooses the new voters: the source first, then the surviving voters, then other reachable nodes. */
    private static List<String> members(
            int segment, List<String> seats, List<ReplicaReport> copies, ReplicaReport source) {
        List<String> reachable = copies.stream()
                .filter(ReplicaReport::reachable)
                .map(ReplicaReport::nodeId)
                .toList();
        int wanted = segment == META_SEGMENT ? RingPlanner.metaVoters(reachable.size()) : seats.size();
        Set<String> members = new LinkedHashSet<>();
        members.add(source.nodeId());
        seats.stream().filter(reachable::contains).forEach(members::add);
        members.addAll(reachable);
        return members.stream()
                .limit(Math.max(1, Math.min(wanted, reachable.size())))
                .toList();
    }

    private static List<String> losses(
            List<String> seats, List<ReplicaReport> copies, ReplicaReport source, long alive) {
        List<String> losses = new ArrayList<>();
        long seq = at(source).seq();
        if (seats.size() - alive >= seats.size() / 2 + 1) {
            losses.add("the members that are gone could decide alone: whatever was acknowledged after seq " + seq
                    + " and reached no survivor is lost");
        }
        TailPlan tails = TailPlan.of(at(source), copies);
        losses.addAll(tails.losses());
        TailPlan.Tail replayed = tails.replayed();
        long replayable = replayed == null ? 0 : replayed.log().lastCommand() - replayed.firstIndex() + 1;
        long heard = copies.stream()
                .filter(copy -> copy.position() != null
                        && at(copy).incarnation() == at(source).incarnation())
                .mapToLong(ReplicaReport::heard)
                .max()
                .orElse(0);
        if (heard > seq + replayable) {
            losses.add(
                    "a node that is gone was at seq " + heard + ", " + (heard - seq) + " further than the best copy");
        }
        return losses;
    }

    /**
     * Returns the incarnation to decide on. It starts unsettled, so it allocates nothing before its pools are up to
     * date.
     *
     * @param catalogue the incarnation of the meta group. A rebuilt catalogue may have lost the latest recovery
     *     decisions, so each of its incarnations uses a separate range of numbers.
     */
    Incarnation incarnation(long nonce, int catalogue) {
        int first = segment == META_SEGMENT ? 0 : ((catalogue - 1) << NUMBER_BITS) + 1;
        return new Incarnation(
                segment, Math.max(number, first), nonce, at(Objects.requireNonNull(source)), members, true);
    }

    /**
     * Returns the earlier recoveries whose orphans the continuing replica (the source, or else the leader) has not
     * adopted.
     */
    List<PendingOrphanStore.Rebuilt> unsettled() {
        List<PendingOrphanStore.Rebuilt> earlier = new ArrayList<>();
        copies.stream()
                .filter(copy -> segment != META_SEGMENT && (source == null ? copy.ready() : copy == source))
                .forEach(copy -> {
                    // A decided recovery has taken over the pending orphans of the rows from which it starts.
                    if (copy.unsettled() && (decided == null || !decided.beginsAt(at(copy)))) {
                        earlier.add(PendingOrphanStore.Rebuilt.at(at(copy)));
                    }
                    if (decided != null && decided.number() > at(copy).incarnation()) {
                        earlier.add(PendingOrphanStore.Rebuilt.as(
                                decided)); // All replicas of that incarnation were lost too.
                    }
                });
        if (source != null) {
            // The catalogue may have lost a recovery decision, so the saved files count too.
            copies.stream()
                    .flatMap(copy -> copy.findings().stream())
                    .filter(kept -> kept.incarnation() > at(source).incarnation())
                    .forEach(earlier::add);
        }
        return earlier.stream().distinct().toList();
    }

    TailPlan tails() {
        return source == null ? TailPlan.NONE : TailPlan.of(at(source), copies);
    }

    /** A survivor whose version cannot send its log, and would delete entries that no other survivor has; or null. */
    @Nullable
    ReplicaReport outdatedSurvivor() {
        if (source == null) {
            return null;
        }
        TailPlan.Tail replayed = tails().replayed();
        int incarnation =
                replayed == null ? at(source).incarnation() : replayed.log().incarnation();
        long lastIndex = replayed == null ? at(source).index() : replayed.log().lastIndex();
        return copies.stream()
                .filter(copy -> copy.logs() == null && copy.hosted() == incarnation && copy.logEnd() > lastIndex)
                .findFirst()
                .orElse(null);
    }

    /**
     * Makes the replaying node the first voter of the new Raft group, because it has the only copy of the replayed
     * rows.
     */
    RebuildPlan replayedOn(String nodeId) {
        if (tails().replayed() == null) {
            return this;
        }
        List<String> led = Stream.concat(Stream.of(nodeId), members.stream())
                .distinct()
                .limit(members.size())
                .toList();
        return new RebuildPlan(
                segment, verdict, reason, source, number, led, orphanages, losses, copies, standings, decided);
    }

    RebuildPlan losingAlso(String loss) {
        List<String> all = new ArrayList<>(losses);
        all.add(0, loss);
        return new RebuildPlan(
                segment, verdict, reason, source, number, members, orphanages, all, copies, standings, decided);
    }

    boolean mayLose() {
        return !losses.isEmpty();
    }
}
