package io.nexus.api.admin.recovery;

import io.nexus.api.admin.recovery.replay.OrphanSearch;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
import io.nexus.api.error.Problem;
import io.nexus.api.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.rows.AllocationRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Allocations that somebody was told of, and that the copy which a segment goes on from does not have: on other copies, or
 * written down by an earlier recovery, because the copies that had them are put right as soon as the new group begins. For
 * one thread, which blocks.
 */
final class Orphans {
    private static final String MISSING = "no node that answers has what other copies held when the segment was rebuilt"
            + " before: bring back the node that was asked then, or whoever had that loses it";

    private final RecoveryFiles files;
    private final Nodes nodes;
    private final boolean acceptDataLoss;

    /** The nodes that answer. */
    interface Nodes {
        ReplicaRowCursor open(ReplicaReport copy, int segment) throws IOException;

        /** Fetches what another node wrote down for the incarnation; true if everything is here now. */
        boolean fetch(PendingOrphanStore.Rebuilt rebuilt);
    }

    /** @param acceptDataLoss goes on without what nobody has any more */
    Orphans(RecoveryFiles files, Nodes nodes, boolean acceptDataLoss) {
        this.files = files;
        this.nodes = nodes;
        this.acceptDataLoss = acceptDataLoss;
    }

    /**
     * The plan, which says so if nobody who answers has what an earlier recovery wrote down and did not enter. What another
     * node has is kept here too.
     */
    RebuildPlan checked(RebuildPlan plan) {
        try {
            for (PendingOrphanStore.Rebuilt earlier : plan.unsettled()) {
                if (found(earlier) == null) {
                    return plan.losingAlso(MISSING);
                }
            }
            return plan;
        } catch (IOException | UncheckedIOException | MalformedBytes e) {
            return plan; // it is there and cannot be read: that fails when it is needed, and says why
        }
    }

    /** Before the segment is rebuilt as planned. */
    Map<OrphanSearch.Found, ReplicaReport> of(RebuildPlan plan) throws IOException, InterruptedException {
        ReplicaReport source = Objects.requireNonNull(plan.source());
        Map<OrphanSearch.Found, ReplicaReport> orphans = new LinkedHashMap<>();
        for (ReplicaReport orphanage : plan.orphanages()) {
            try (ReplicaRowCursor theirs = nodes.open(orphanage, plan.segment());
                    ReplicaRowCursor ours = nodes.open(source, plan.segment())) {
                OrphanSearch.in(theirs, ours, row -> ofHistory(row, orphanage, source))
                        .forEach(found -> orphans.put(found, orphanage));
            }
        }
        for (PendingOrphanStore.Rebuilt earlier : plan.unsettled()) {
            orphans.putAll(writtenDown(earlier)); // the copies that had it may have been put right
        }
        return orphans;
    }

    /** Of two histories under one number it cannot be told. */
    private static boolean ofHistory(AllocationRow row, ReplicaReport orphanage, ReplicaReport source) {
        Position their = position(orphanage);
        Position our = position(source);
        boolean twoHistories = their.incarnation() == our.incarnation() && their.nonce() != our.nonce();
        boolean isLater = row.incarnation() > our.incarnation() // no table there knows of it
                || (row.incarnation() == our.incarnation() && row.seq() > our.seq());
        return !twoHistories && !isLater && source.branches().valid(row.incarnation(), row.seq());
    }

    private static Position position(ReplicaReport copy) {
        return Objects.requireNonNull(copy.position());
    }

    /** What was found before that incarnation began. Fails with {@link io.nexus.api.error.ProblemException}. */
    Map<OrphanSearch.Found, ReplicaReport> writtenDown(PendingOrphanStore.Rebuilt rebuilt) throws IOException {
        Map<OrphanSearch.Found, ReplicaReport> found = found(rebuilt);
        if (found == null && !acceptDataLoss) {
            throw Problem.field(
                            "accept_data_loss",
                            "no node that answers has what other copies held when segment %d was rebuilt: bring back the"
                                    + " node that was asked then. If it has to be without, say --accept-data-loss",
                            rebuilt.segment())
                    .exception();
        }
        return found == null ? Map.of() : found;
    }

    private @Nullable Map<OrphanSearch.Found, ReplicaReport> found(PendingOrphanStore.Rebuilt rebuilt)
            throws IOException {
        Map<OrphanSearch.Found, ReplicaReport> here = PendingOrphanStore.found(files, rebuilt);
        return here == null && nodes.fetch(rebuilt) ? PendingOrphanStore.found(files, rebuilt) : here;
    }
}
