package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.replay.LogSummary;
import io.nexus.api.admin.recovery.replay.TailPlan;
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
 * What rebuilding one segment would mean, from what the surviving nodes have. Pure.
 *
 * <p>The most advanced copy is gone on from: the newest incarnation, then the largest seq. Copies that lead to it have
 * nothing that it has not. Any other, on a branch that was left or ahead of a source that was asked for, may hold
 * allocations that somebody was told of: those are its orphans. Something may be missing altogether if so many members
 * are gone that they alone could have decided. {@link TailPlan} decides how the log entries beyond the source are used.
 *
 * @param reason for the verdict, in a sentence
 * @param source whose copy is gone on from; null if there is none to go on from or no need to
 * @param number of the incarnation, or less
 * @param members of the new group, preferred owner first
 * @param orphanages copies that may have what the source has not
 * @param losses what may be missing, a sentence each
 * @param decided how the segment was decided to go on last; null: it was never rebuilt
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
    /** Far above how often a segment is rebuilt while the catalogue is of one incarnation. */
    private static final int NUMBER_BITS = 16;

    enum Verdict {
        /** The group can decide: there is nothing to rebuild. */
        HEALTHY,
        LOST,
        /** No node has a copy that could be gone on from. */
        HOPELESS
    }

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
     * @param seats members of the segment as the plan has them
     * @param copies one for each node of the roster
     * @param wanted id or name of the node to go on from; empty: the most advanced
     * @param lastNumber the largest incarnation that was ever decided on
     * @param decided how the segment was decided to go on last; null: it was never rebuilt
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
            String reason = alive + " of " + seats.size() + " members are there";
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
                    ? "no node that answers has an intact copy"
                    : "node " + wanted + " does not answer or has no intact copy";
            return without(segment, Verdict.HOPELESS, reason, copies, decided);
        }
        ReplicaReport ahead = aheadOf(source, copies);
        if (ahead != null) {
            String reason = source.name() + " is behind " + ahead.name() + ", which is intact: go on from that one";
            return without(segment, Verdict.HOPELESS, reason, copies, decided);
        }
        Map<String, Standing> standings = standings(copies, source);
        List<ReplicaReport> orphanages = copies.stream()
                .filter(copy -> standings.get(copy.nodeId()) == Standing.OTHER_BRANCH)
                .toList();
        return new RebuildPlan(
                segment,
                Verdict.LOST,
                alive + " of " + seats.size() + " members are there, " + majority + " are needed",
                source,
                next(copies, lastNumber),
                members(segment, seats, copies, source),
                orphanages,
                losses(seats, copies, source, alive),
                copies,
                standings,
                decided);
    }

    /** False if the copies that the segment was to go on from were lost too, before the new group began. */
    private static boolean canBegin(@Nullable Incarnation decided, List<ReplicaReport> copies) {
        return decided == null || copies.stream().anyMatch(copy -> hasBegun(decided, copy) || begins(decided, copy));
    }

    private static boolean hasBegun(Incarnation decided, ReplicaReport copy) {
        return copy.position() != null && at(copy).incarnation() >= decided.number();
    }

    /** The same rows elsewhere are of no use to it: members pull from nobody who is of an older incarnation. */
    private static boolean begins(Incarnation decided, ReplicaReport copy) {
        return copy.position() != null && decided.members().contains(copy.nodeId()) && decided.beginsAt(at(copy));
    }

    /** It would go on following that one until the new group begins. */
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

    /** The source, then members that are there, then whoever else answers. */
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
     * Nothing new is given out before the segment has heard of its pools as they are now.
     *
     * @param catalogue incarnation of the meta group, which may go on from a copy that never heard of the numbers that were
     *     given last: each has numbers of its own
     */
    Incarnation incarnation(long nonce, int catalogue) {
        int first = segment == META_SEGMENT ? 0 : ((catalogue - 1) << NUMBER_BITS) + 1;
        return new Incarnation(
                segment, Math.max(number, first), nonce, at(Objects.requireNonNull(source)), members, true);
    }

    /** Earlier recoveries, if what they found on other copies is not on the one where the segment goes on. */
    List<PendingOrphanStore.Rebuilt> unsettled() {
        List<PendingOrphanStore.Rebuilt> earlier = new ArrayList<>();
        copies.stream()
                .filter(copy -> segment != META_SEGMENT && (source == null ? copy.ready() : copy == source))
                .forEach(copy -> {
                    // The decided recovery took over the findings of the rows from which it starts.
                    if (copy.unsettled() && (decided == null || !decided.beginsAt(at(copy)))) {
                        earlier.add(PendingOrphanStore.Rebuilt.at(at(copy)));
                    }
                    if (decided != null && decided.number() > at(copy).incarnation()) {
                        earlier.add(
                                PendingOrphanStore.Rebuilt.as(decided)); // lost again, with every copy that was of it
                    }
                });
        if (source != null) {
            // The catalogue that recorded such a recovery may be lost too.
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

    /** The node that replays a tail has the only copy of the result, so it must be a member of the new Raft group. */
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
