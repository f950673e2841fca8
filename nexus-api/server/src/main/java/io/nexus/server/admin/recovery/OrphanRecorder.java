package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Branch;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the orphans of a local replica that has diverged, typically because its node was down during a recovery. The
 * allocations that the replica applied beyond the fork are written to disk before its rows are replaced, and
 * {@link LateOrphanAdopter} submits them later. Every writer that replaces the rows of another branch calls this listener
 * first, whatever the state of the node's Raft group.
 */
public final class OrphanRecorder implements FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanRecorder.class);

    private final String selfId;
    private final RecoveryFiles files;

    public OrphanRecorder(String selfId, RecoveryFiles files) {
        this.selfId = selfId;
        this.files = files;
    }

    /** Identifies a lease, in order to skip the orphans that the recovery found and adopts itself. */
    private record LeaseKey(int instance, long unit, Identity holder, long expiresAtMillis) {
        static LeaseKey of(OrphanSearch.Candidate found) {
            Orphan orphan = found.orphan();
            long expiresAtMillis = AllocationRow.decode(orphan.row()).expiresAtMillis();
            return new LeaseKey(orphan.instance(), orphan.unit(), found.holder(), expiresAtMillis);
        }
    }

    /** Saves the orphans. A failure is only logged, because the diverged rows must be replaced regardless. */
    @Override
    public void beforeBranchReplaced(StoreSnapshot rows, Branches branches) {
        Position oldPosition = rows.position();
        if (oldPosition.stream() == META_SEGMENT || branches.keeps(Cursor.at(oldPosition))) {
            return; // The meta group has no allocations, and a replica that has not diverged has no orphans.
        }
        try {
            Set<LeaseKey> alreadyFound = foundByRecovery(oldPosition, branches);
            LateOrphanFiles pages = new LateOrphanFiles(files, oldPosition);
            rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
                if (UnitRow.decode(value) instanceof AllocationRow row && !isInHistory(row, oldPosition, branches)) {
                    Orphan orphan = new Orphan(RowKeys.instance(key), RowKeys.unit(key), value.clone());
                    OrphanSearch.Candidate found = new OrphanSearch.Candidate(orphan, row.holder());
                    if (!alreadyFound.contains(LeaseKey.of(found))) {
                        pages.add(found, selfId);
                    }
                }
            });
            pages.finish();
            if (pages.count() > 0) {
                LOG.atWarn()
                        .addKeyValue("segment", oldPosition.stream())
                        .addKeyValue("position", oldPosition)
                        .addKeyValue("allocations", pages.count())
                        .log(
                                "The segment was rebuilt without this replica; saved its orphan allocations for later adoption");
            }
        } catch (IOException | RuntimeException e) {
            LOG.atError()
                    .addKeyValue("segment", oldPosition.stream())
                    .addKeyValue("position", oldPosition)
                    .setCause(e)
                    .log("The segment was rebuilt without this replica, and its orphan allocations cannot be saved;"
                            + " their addresses may be allocated twice");
        }
    }

    /**
     * True if the write of this row is part of the new history. For a row of the replica's own incarnation the nonce is
     * checked too, because another recovery may have used the same incarnation number.
     */
    static boolean isInHistory(AllocationRow row, Position oldPosition, Branches branches) {
        return row.incarnation() == oldPosition.incarnation()
                ? branches.keeps(Cursor.at(oldPosition).atSeq(row.seq()))
                : branches.valid(row.incarnation(), row.seq());
    }

    private Set<LeaseKey> foundByRecovery(Position oldPosition, Branches branches) throws IOException {
        Set<LeaseKey> alreadyFound = new HashSet<>();
        for (Branch fork : branches.forks()) {
            var found = fork.incarnation() > oldPosition.incarnation()
                    ? PendingOrphanStore.load(
                            files,
                            new PendingOrphanStore.RecoveryId(oldPosition.stream(), fork.incarnation(), fork.nonce()))
                    : null;
            if (found != null) {
                found.keySet().forEach(each -> alreadyFound.add(LeaseKey.of(each)));
            }
        }
        return alreadyFound;
    }

    @Override
    public void onStep(Step step) {
        // A change set extends the current branch, so it creates no orphans.
    }

    @Override
    public void onInstalled(int segment) {
        // The orphans were saved before the installation.
    }
}
