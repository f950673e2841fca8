package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.replay.OrphanSearch;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
import io.nexus.api.replication.FeedListener;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Branch;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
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
 * A node that was away when a segment was rebuilt, and comes back with its disk: the allocations that its copy holds beyond
 * the point from which the others went on are written down before the copy is put right. {@link LateOrphans} settles them.
 * Whatever became of the node's group, and whoever writes the segment: no rows of another branch are replaced without it.
 */
public final class OrphanRecorder implements FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanRecorder.class);

    private final String selfId;
    private final RecoveryFiles files;

    public OrphanRecorder(String selfId, RecoveryFiles files) {
        this.selfId = selfId;
        this.files = files;
    }

    /** What the recovery found is settled by itself. */
    private record Tenure(int instance, long unit, Identity owner, long expiresAtMillis) {
        static Tenure of(OrphanSearch.Found found) {
            Orphan orphan = found.orphan();
            long end = AllocationRow.decode(orphan.row()).expiresAtMillis();
            return new Tenure(orphan.instance(), orphan.unit(), found.owner(), end);
        }
    }

    /** A failure is logged: the copy has to be put right all the same. */
    @Override
    public void beforeBranchReplaced(StoreSnapshot rows, Branches branches) {
        Position left = rows.position();
        if (left.stream() == META_SEGMENT || branches.keeps(Cursor.at(left))) {
            return; // the others went through everything that is here
        }
        try {
            Set<Tenure> known = known(left, branches);
            LatePages pages = new LatePages(files, left);
            rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
                if (UnitRow.decode(value) instanceof AllocationRow row && !isKept(row, left, branches)) {
                    Orphan orphan = new Orphan(RowKeys.instance(key), RowKeys.unit(key), value.clone());
                    OrphanSearch.Found found = new OrphanSearch.Found(orphan, row.owner());
                    if (!known.contains(Tenure.of(found))) {
                        pages.add(found, selfId);
                    }
                }
            });
            pages.end();
            if (pages.count() > 0) {
                LOG.atWarn()
                        .addKeyValue("segment", left.stream())
                        .addKeyValue("position", left)
                        .addKeyValue("allocations", pages.count())
                        .log(
                                "the segment was rebuilt without this copy: what only it holds is kept, to be entered later");
            }
        } catch (IOException | RuntimeException e) {
            LOG.atError()
                    .addKeyValue("segment", left.stream())
                    .addKeyValue("position", left)
                    .setCause(e)
                    .log("the segment was rebuilt without this copy, and what only it holds cannot be kept");
        }
    }

    /** What this copy's own incarnation gave may have been given by another one of the same number. */
    static boolean isKept(AllocationRow row, Position left, Branches branches) {
        return row.incarnation() == left.incarnation()
                ? branches.keeps(Cursor.at(left).atSeq(row.seq()))
                : branches.valid(row.incarnation(), row.seq());
    }

    private Set<Tenure> known(Position left, Branches branches) throws IOException {
        Set<Tenure> known = new HashSet<>();
        for (Branch fork : branches.forks()) {
            var found = fork.incarnation() > left.incarnation()
                    ? PendingOrphanStore.found(
                            files, new PendingOrphanStore.Rebuilt(left.stream(), fork.incarnation(), fork.nonce()))
                    : null;
            if (found != null) {
                found.keySet().forEach(each -> known.add(Tenure.of(each)));
            }
        }
        return known;
    }

    @Override
    public void onStep(Step step) {
        // It follows what is here.
    }

    @Override
    public void onInstalled(int segment) {
        // What was there before is written down by now.
    }
}
