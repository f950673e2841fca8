package io.nexus.server.admin.recovery;

import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.LogSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how recovery uses the Raft logs of the survivors. Has no side effects.
 *
 * <p>The rows of the source reflect only committed entries. A log with a different term at their last applied index
 * conflicts with a committed entry, so by the Log Matching Property none of its later entries was ever committed or
 * acknowledged.
 *
 * <p>Among the logs that continue the rows, the most up-to-date one is replayed: by incarnation, then by last term and
 * last index, as in Raft's election restriction. That restriction guarantees all committed entries only if a majority
 * is compared, and the survivors may be fewer. Any other log that continues the rows with different entries may therefore
 * be the one that the lost replicas committed, so its allocations become orphans.
 *
 * @param replayed the tail that becomes part of the segment; null if no log has commands beyond the rows
 * @param conflicting the tails whose allocations are adopted afterwards
 * @param losses one sentence for each log with entries that recovery cannot use; the report file stores these texts
 */
record TailPlan(@Nullable Tail replayed, List<Tail> conflicting, List<String> losses) {
    static final TailPlan NONE = new TailPlan(null, List.of(), List.of());

    private static final Comparator<Tail> UP_TO_DATE = Comparator.comparingInt((Tail tail) -> tail.log.incarnation())
            .thenComparingLong(tail -> tail.log.lastTerm())
            .thenComparingLong(tail -> tail.log.lastIndex());

    /** The entries of one node's log, from an index to its end. */
    record Tail(ReplicaReport node, LogSummary log, long firstIndex) {}

    static TailPlan of(Position rows, List<ReplicaReport> replicas) {
        List<Tail> candidates = new ArrayList<>();
        List<String> losses = new ArrayList<>();
        for (ReplicaReport replica : replicas) {
            List<LogSummary> logs = replica.logs();
            if (logs != null && !isOfAnotherHistory(replica, rows)) {
                logs.forEach(log -> classify(replica, log, rows, candidates, losses));
            }
        }
        candidates.sort(UP_TO_DATE.reversed());
        List<Tail> distinct = new ArrayList<>();
        for (Tail candidate : candidates) {
            if (distinct.stream().noneMatch(better -> better.log.covers(candidate.log))) {
                distinct.add(candidate);
            }
        }
        if (distinct.isEmpty()) {
            return new TailPlan(null, List.of(), losses);
        }
        Tail best = distinct.get(0);
        List<Tail> conflicting = distinct.stream()
                .skip(1)
                .map(other -> afterCommonPrefix(other, best))
                .filter(other -> other.log.lastCommand() >= other.firstIndex)
                .toList();
        return new TailPlan(best.log.extendsRows(rows) ? best : null, conflicting, losses);
    }

    /** Two recoveries that did not know of each other can have used one incarnation number. */
    private static boolean isOfAnotherHistory(ReplicaReport replica, Position rows) {
        Position own = replica.position();
        return own != null && own.incarnation() == rows.incarnation() && own.nonce() != rows.nonce();
    }

    private static void classify(
            ReplicaReport replica, LogSummary log, Position rows, List<Tail> candidates, List<String> losses) {
        if (log.continues(rows)) {
            candidates.add(new Tail(replica, log, log.indexAfter(rows)));
            if (log.incarnation() == replica.hostedIncarnation() && log.lastIndex() < replica.logEnd()) {
                losses.add("the log of " + replica.name() + " cannot be read after entry " + log.lastIndex());
            }
            return;
        }
        boolean startsLater = log.incarnation() == rows.incarnation() && log.firstIndex() > rows.index();
        if ((startsLater || log.incarnation() > rows.incarnation()) && log.lastCommand() >= 0) {
            losses.add("entries " + log.firstIndex() + " to " + log.lastIndex() + " in the log of " + replica.name()
                    + " cannot be replayed: no survivor has the rows that precede them");
        }
    }

    private static Tail afterCommonPrefix(Tail other, Tail best) {
        long first = other.firstIndex;
        while (other.log.incarnation() == best.log.incarnation()
                && first <= other.log.lastIndex()
                && other.log.termAt(first) == best.log.termAt(first)) {
            first++;
        }
        return new Tail(other.node, other.log, first);
    }
}
