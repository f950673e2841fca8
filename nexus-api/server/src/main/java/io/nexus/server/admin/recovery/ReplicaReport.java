package io.nexus.server.admin.recovery;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.LogSummary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one segment on one node, as a recovery survey found it.
 *
 * @param reachable false if the node did not respond, in which case the remaining fields are placeholders
 * @param position the last applied position; null if the node has no rows
 * @param intact false if the node suspects that its rows are corrupt, or is replacing them
 * @param branches the replica's fork table
 * @param hostedIncarnation the incarnation of the Raft group in which the node votes; 0 if there is none
 * @param readyLeader true if the node leads that group and serves requests
 * @param logEnd the last index in the node's Raft log, committed or not; -1 if it has no log
 * @param highestPeerSeq the highest sequence number in the replica's incarnation that peers have reported to the node
 * @param unsettled true if the segment was rebuilt and this replica has not applied the adoption of the orphans
 * @param savedRecoveries the earlier recoveries whose orphans the node has on disk
 * @param logs the segment's Raft logs on the node; null if they were not requested
 */
record ReplicaReport(
        String nodeId,
        String name,
        boolean reachable,
        @Nullable Position position,
        boolean intact,
        Branches branches,
        int hostedIncarnation,
        boolean readyLeader,
        long logEnd,
        long highestPeerSeq,
        boolean unsettled,
        List<PendingOrphanStore.RecoveryId> savedRecoveries,
        @Nullable List<LogSummary> logs) {

    /**
     * Adds the log summaries. A node that never stored a row counts as an empty replica at {@code genesis}, provided
     * that its log starts there.
     */
    ReplicaReport withLogs(List<LogSummary> summaries, Position genesis) {
        boolean isEmpty = position == null && summaries.stream().anyMatch(log -> log.continues(genesis));
        return new ReplicaReport(
                nodeId,
                name,
                reachable,
                isEmpty ? genesis : position,
                intact,
                branches,
                hostedIncarnation,
                readyLeader,
                logEnd,
                highestPeerSeq,
                unsettled,
                savedRecoveries,
                summaries);
    }

    static ReplicaReport unreachable(String nodeId, String name) {
        return new ReplicaReport(
                nodeId, name, false, null, false, Branches.NONE, 0, false, -1, 0, false, List.of(), null);
    }

    boolean usable() {
        return reachable && position != null && intact;
    }
}
