package io.nexus.server.admin.recovery;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.rows.AllocationRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the orphans for a recovery: allocations that clients may have been granted but that the source replica
 * lacks. They come from diverged replicas and from the files of earlier, unfinished recoveries. Those files are needed
 * because diverged replicas are overwritten as soon as a new Raft group starts. Single-threaded; blocks.
 */
final class OrphanCollector {
    private static final String MISSING_ORPHANS_LOSS =
            "no reachable node has the allocations that an earlier recovery saved from other replicas;"
                    + " start the node that ran that recovery, or their holders lose them";

    private final RecoveryFiles files;
    private final Nodes nodes;
    private final boolean acceptDataLoss;

    /** Access to the reachable nodes. */
    interface Nodes {
        ReplicaRowCursor open(ReplicaReport replica, int segment) throws IOException;

        /** Fetches the orphans that another node saved for a recovery. Returns true if this node now has all pages. */
        boolean fetch(PendingOrphanStore.RecoveryId recovery);
    }

    /**
     * @param acceptDataLoss true to continue if no reachable node has the orphans of an earlier recovery
     */
    OrphanCollector(RecoveryFiles files, Nodes nodes, boolean acceptDataLoss) {
        this.files = files;
        this.nodes = nodes;
        this.acceptDataLoss = acceptDataLoss;
    }

    /**
     * Returns the plan, with an added loss if no reachable node has the pending orphans of an earlier recovery. As a
     * side effect, it copies such orphans from other nodes to this one.
     */
    RebuildPlan checkEarlierRecoveries(RebuildPlan plan) {
        try {
            for (PendingOrphanStore.RecoveryId earlier : plan.unfinishedRecoveries()) {
                if (loadOrFetch(earlier) == null) {
                    return plan.withLoss(MISSING_ORPHANS_LOSS);
                }
            }
            return plan;
        } catch (IOException | UncheckedIOException | MalformedBytesException e) {
            return plan; // The file exists but is unreadable. The rebuild reports that when it needs the file.
        }
    }

    /** Returns each orphan with the replica on which it was found. Must run before the segment is rebuilt. */
    Map<OrphanSearch.Candidate, ReplicaReport> collect(RebuildPlan plan) throws IOException, InterruptedException {
        ReplicaReport source = Objects.requireNonNull(plan.source());
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        for (ReplicaReport diverged : plan.divergedReplicas()) {
            try (ReplicaRowCursor divergedRows = nodes.open(diverged, plan.segment());
                    ReplicaRowCursor sourceRows = nodes.open(source, plan.segment())) {
                OrphanSearch.find(divergedRows, sourceRows, row -> isInSourceHistory(row, diverged, source))
                        .forEach(found -> orphans.put(found, diverged));
            }
        }
        for (PendingOrphanStore.RecoveryId earlier : plan.unfinishedRecoveries()) {
            orphans.putAll(requireSaved(earlier)); // Their replicas may have been overwritten.
        }
        return orphans;
    }

    /**
     * True if the source's history includes the write of this row. False if the replicas belong to different
     * incarnations with the same number, because their sequence numbers are then not comparable.
     */
    private static boolean isInSourceHistory(AllocationRow row, ReplicaReport diverged, ReplicaReport source) {
        Position divergedPosition = position(diverged);
        Position sourcePosition = position(source);
        boolean twoHistories = divergedPosition.incarnation() == sourcePosition.incarnation()
                && divergedPosition.nonce() != sourcePosition.nonce();
        boolean isLater = row.incarnation() > sourcePosition.incarnation() // The source's fork table cannot cover it.
                || (row.incarnation() == sourcePosition.incarnation() && row.seq() > sourcePosition.seq());
        return !twoHistories && !isLater && source.branches().valid(row.incarnation(), row.seq());
    }

    private static Position position(ReplicaReport replica) {
        return Objects.requireNonNull(replica.position());
    }

    /**
     * Returns the orphans that a recovery saved before it started its incarnation.
     *
     * @throws io.nexus.cluster.error.ProblemException if no reachable node has them and data loss is not accepted
     */
    Map<OrphanSearch.Candidate, ReplicaReport> requireSaved(PendingOrphanStore.RecoveryId recovery) throws IOException {
        Map<OrphanSearch.Candidate, ReplicaReport> found = loadOrFetch(recovery);
        if (found == null && !acceptDataLoss) {
            throw Problem.field(
                            "accept_data_loss",
                            "No reachable node has the allocations that an earlier recovery of segment %d saved from"
                                    + " other replicas. Start the node that ran that recovery, or add --accept-data-loss to"
                                    + " continue without them.",
                            recovery.segment())
                    .exception();
        }
        return found == null ? Map.of() : found;
    }

    private @Nullable Map<OrphanSearch.Candidate, ReplicaReport> loadOrFetch(PendingOrphanStore.RecoveryId recovery)
            throws IOException {
        Map<OrphanSearch.Candidate, ReplicaReport> local = PendingOrphanStore.load(files, recovery);
        return local == null && nodes.fetch(recovery) ? PendingOrphanStore.load(files, recovery) : local;
    }
}
