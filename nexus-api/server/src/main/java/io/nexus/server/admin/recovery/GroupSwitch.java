package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.raft.log.RaftLogFiles;
import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.LogSummary;
import io.nexus.server.admin.recovery.replay.NodeLogs;
import io.nexus.server.admin.recovery.replay.ScratchCopy;
import io.nexus.server.admin.recovery.replay.StagedCopies;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the disk work on one node when a recovery replaces a segment's Raft group: keeps the old log, saves the
 * allocations that only this log contains, and installs the staged copy. Single-threaded; blocks on disk.
 */
final class GroupSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSwitch.class);

    private final RecoveryContext context;
    private final NodeLogs logs;
    private final StagedCopies staged;
    /** For each segment, the incarnation for which {@link #cleanUp} last ran. */
    private final Map<Integer, Integer> cleaned = new HashMap<>();

    GroupSwitch(RecoveryContext context) {
        this.context = context;
        this.logs = new NodeLogs(context.raftDirectory(), context.files());
        this.staged = new StagedCopies(context.files());
    }

    /**
     * Keeps the logs of the Raft groups older than this incarnation. A failure is only logged, because those groups
     * must stop regardless.
     */
    void retireLogs(int segment, int incarnation) {
        try {
            logs.retireBefore(segment, incarnation);
        } catch (IOException | RuntimeException e) {
            LOG.atError()
                    .addKeyValue("segment", segment)
                    .setCause(e)
                    .log("Cannot keep the log of a replaced Raft group; entries that only this node has may be lost");
        }
    }

    /**
     * Writes the allocations in the tail of a retired log to {@link LateOrphanFiles}, unless the recovery replayed that tail.
     * Runs while the segment has no writer, before the new incarnation changes the rows. A failure is only logged, so
     * that the replica can still catch up.
     */
    void saveRetiredTails(int segment) {
        try {
            for (Map.Entry<Integer, RaftLogFiles> each : logs.retired(segment).entrySet()) {
                if (segment != META_SEGMENT) {
                    saveTail(segment, each.getKey(), each.getValue());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The node is stopping", e);
        } catch (IOException | RuntimeException e) {
            LOG.atError()
                    .addKeyValue("segment", segment)
                    .setCause(e)
                    .log(
                            "Cannot replay the log of a replaced Raft group; allocations that only this log has may be lost");
        }
    }

    private void saveTail(int segment, int incarnation, RaftLogFiles log) throws IOException, InterruptedException {
        Position stored = context.store().segment(segment).position();
        Position rows = stored == null ? context.genesis().apply(segment) : stored;
        LogSummary summary = LogSummary.read(incarnation, log.firstIndex(), log::read);
        if (summary == null || !summary.extendsRows(rows) || wasReplayed(segment, summary)) {
            return;
        }
        try (ScratchCopy copy = copyOwnRows(rows)) {
            copy.replay(summary, log::read, summary.lastIndex());
            LateOrphanFiles pages = LateOrphanFiles.ofLog(context.files(), copy.position());
            copy.allocationsAfter(rows, found -> pages.add(found, context.selfId()));
            pages.finish();
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("allocations", pages.count())
                    .log("Saved the allocations in the log tail of a replaced Raft group");
        }
    }

    private ScratchCopy copyOwnRows(Position rows) throws IOException, InterruptedException {
        if (rows.seq() == 0) {
            return ScratchCopy.of(context.files().newScratchDirectory(), rows, () -> null);
        }
        String clusterId = context.topology().current().clusterId();
        try (ReplicaRowCursor own =
                ReplicaRowCursor.open(context.selfId(), rows.stream(), clusterId, context.peers(), context.store())) {
            return ScratchCopy.of(context.files().newScratchDirectory(), rows, own::next);
        }
    }

    /** True if this node took part in the recovery, and the recovered rows include the last entry of its log. */
    private boolean wasReplayed(int segment, LogSummary log) {
        Incarnation decided = context.incarnations().of(segment);
        return decided != null
                && decided.parent().term() == log.lastTerm()
                && decided.parent().index() >= log.lastIndex()
                && PendingOrphanStore.savedRecoveries(context.files(), segment)
                        .contains(PendingOrphanStore.RecoveryId.of(decided));
    }

    /**
     * Installs the staged copy, if this node has one. Runs while the segment has no writer, before the new Raft group
     * is created.
     */
    void installStagedCopy(int segment, int incarnation) {
        Incarnation decided = context.incarnations().of(segment);
        try {
            if (decided != null && decided.number() == incarnation) {
                staged.install(decided, context.store().segment(segment), context.listener());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the retired logs and staged copies that the durable rows have made obsolete. */
    void cleanUp(int segment) {
        SegmentStore rows = context.store().segment(segment);
        Position durable = rows.flushedPosition();
        try {
            if (durable != null && durable.incarnation() > cleaned.getOrDefault(segment, 1)) {
                cleaned.put(segment, durable.incarnation());
                logs.deleteRetiredBefore(segment, durable.incarnation());
                staged.deleteUpTo(segment, durable.incarnation());
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("segment", segment).setCause(e).log("Cannot delete obsolete recovery files");
        }
    }
}
