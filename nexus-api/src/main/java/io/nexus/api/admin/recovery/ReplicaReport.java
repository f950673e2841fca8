package io.nexus.api.admin.recovery;

import io.nexus.api.admin.recovery.replay.LogSummary;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node of the roster has of one segment.
 *
 * @param reachable false: nothing else is known of it
 * @param position of its copy; null: it has none
 * @param intact its rows are what its position says, as far as it knows
 * @param branches the copy's fork table
 * @param hosted incarnation of the segment's group that runs there; 0: none
 * @param ready it leads that group and serves
 * @param logEnd index of the last entry in the group's log there, decided or not; -1: no log
 * @param heard the largest seq of the copy's incarnation that any node ever told that one
 * @param unsettled the segment was rebuilt, and this copy has not what that recovery found on others
 * @param findings the earlier recoveries whose findings the node has on disk
 * @param logs the segment's Raft logs on the node; null if they were not requested, or if its version cannot send them
 */
public record ReplicaReport(
        String nodeId,
        String name,
        boolean reachable,
        @Nullable Position position,
        boolean intact,
        Branches branches,
        int hosted,
        boolean ready,
        long logEnd,
        long heard,
        boolean unsettled,
        List<PendingOrphanStore.Rebuilt> findings,
        @Nullable List<LogSummary> logs) {

    /** A copy without findings, whose logs are unknown. */
    ReplicaReport(
            String nodeId,
            String name,
            boolean reachable,
            @Nullable Position position,
            boolean intact,
            Branches branches,
            int hosted,
            boolean ready,
            long logEnd,
            long heard,
            boolean unsettled) {
        this(
                nodeId, name, reachable, position, intact, branches, hosted, ready, logEnd, heard, unsettled, List.of(),
                null);
    }

    /** A node that never stored a row has an empty copy at {@code genesis}, provided that its log starts there. */
    ReplicaReport withLogs(List<LogSummary> described, Position genesis) {
        boolean isEmpty = position == null && described.stream().anyMatch(log -> log.continues(genesis));
        return new ReplicaReport(
                nodeId,
                name,
                reachable,
                isEmpty ? genesis : position,
                intact,
                branches,
                hosted,
                ready,
                logEnd,
                heard,
                unsettled,
                findings,
                described);
    }

    static ReplicaReport gone(String nodeId, String name) {
        return new ReplicaReport(nodeId, name, false, null, false, Branches.NONE, 0, false, -1, 0, false);
    }

    boolean usable() {
        return reachable && position != null && intact;
    }
}
