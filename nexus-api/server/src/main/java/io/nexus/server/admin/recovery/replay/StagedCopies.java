package io.nexus.server.admin.recovery.replay;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Replayed copies that wait on disk for the decision to rebuild their segment. A copy is staged before the decision and
 * replaces this node's rows only after it, in one atomic step, so a crash at any point leaves either the committed rows
 * or the decided ones. Blocks on disk.
 *
 * <p>The staged rows form an incarnation of their own, because the lost replicas may have committed other entries under
 * the same sequence numbers. The entries are not proposed again in the new Raft group: it rejects allocations until it
 * is settled, and client requests could interleave.
 */
public final class StagedCopies {
    private final Path directory;

    public StagedCopies(RecoveryFiles files) {
        this.directory = files.directory().resolve("staged");
    }

    /** Durable on return. The copy is closed afterwards. */
    public void stage(ScratchCopy copy) throws IOException {
        copy.saveAs(directory, name(copy.position()));
    }

    /**
     * Replaces the rows with the copy from which the incarnation starts, if that copy is staged here and the rows are
     * older. The caller must be the only writer of the segment.
     */
    public void install(Incarnation decided, SegmentStore target, FeedListener listener) throws IOException {
        Position parent = decided.parent();
        Path staged = directory.resolve(name(parent));
        Position here = target.position();
        if (!Files.isDirectory(staged) || (here != null && here.incarnation() >= parent.incarnation())) {
            return;
        }
        try (NodeStore store = ScratchCopy.openStore(staged);
                StoreSnapshot rows =
                        Objects.requireNonNull(store.segment(decided.segment()).snapshot());
                SegmentStore.Install install = target.install()) {
            rows.scan(new byte[0], (key, value) -> install.put(key.clone(), value.clone()));
            try (StoreSnapshot leaving = target.snapshot()) {
                if (leaving != null) {
                    // The old Raft group may have regained its quorum and committed more since the replay.
                    listener.beforeBranchReplaced(leaving, BranchesRow.of(rows));
                }
            }
            install.finish(parent);
        }
        listener.onInstalled(decided.segment());
    }

    /** Deletes the copies of a segment that rows of this incarnation make obsolete. */
    public void deleteUpTo(int segment, int incarnation) throws IOException {
        for (Path staged : Directories.list(directory)) {
            String[] parts = staged.getFileName().toString().split("-", -1);
            if (Integer.parseInt(parts[1]) == segment && Integer.parseInt(parts[3]) <= incarnation) {
                Directories.delete(staged);
            }
        }
    }

    private static String name(Position copy) {
        return "segment-" + copy.stream() + "-incarnation-" + copy.incarnation() + "-"
                + HexFormat.of().toHexDigits(copy.nonce());
    }
}
