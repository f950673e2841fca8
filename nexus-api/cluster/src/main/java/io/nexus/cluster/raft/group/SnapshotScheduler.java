package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers snapshots so that Raft logs can be purged. Ratis counts only entries, but an entry holds between one and
 * five hundred commands, so this class also considers log size and age.
 *
 * <p>A snapshot is a flush of the store that all Raft groups share. When one group is due, all groups with substantial
 * changes therefore take a snapshot too. The store is flushed first, because a group applies nothing during its
 * snapshot.
 *
 * <p>Called by one thread at a time.
 */
public final class SnapshotScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

    /** A Raft group that has made this much progress towards a threshold joins the snapshot of another group. */
    private static final double MIN_PROGRESS_TO_JOIN = 0.25;

    private final RatisGroups groups;
    private final Limits limits;
    private final ConsensusMetrics metrics;
    private final Map<Integer, LogGrowth> growthBySegment = new HashMap<>();

    /**
     * The thresholds at which a snapshot is due.
     *
     * @param checkInterval the interval between checks
     * @param maxEntries the number of entries since the last snapshot
     * @param maxBytes the log bytes written since the last snapshot
     * @param maxAge the age of the oldest entry that is not in a snapshot
     */
    public record Limits(Duration checkInterval, long maxEntries, long maxBytes, Duration maxAge) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(2), 2_000, 16 << 20, Duration.ofMinutes(10));
    }

    public SnapshotScheduler(RatisGroups groups, Limits limits, ConsensusMetrics metrics) {
        this.groups = groups;
        this.limits = limits;
        this.metrics = metrics;
    }

    /** Checks all Raft groups once. Reads directories and may flush the store, but does not wait for the snapshots. */
    public void round(long nowNanos) {
        List<HostedGroup> toSnapshot = new ArrayList<>();
        boolean due = false;
        for (HostedGroup group : groups.hosted()) {
            LogGrowth growth = growthBySegment.computeIfAbsent(group.segment(), segment -> new LogGrowth());
            long entries = group.appliedIndex() - group.snapshotIndex();
            if (entries <= 0) {
                growth.reset(logBytes(group));
                continue;
            }
            if (!growth.isIdle()
                    || group.machine().installing()
                    || !group.lifeCycle().isRunning()) {
                continue;
            }
            double progress = growth.progress(entries, logBytes(group), nowNanos);
            due |= progress >= 1;
            if (progress >= MIN_PROGRESS_TO_JOIN) {
                toSnapshot.add(group);
            }
        }
        if (due && !groups.closing()) {
            toSnapshot.get(0).machine().flush();
            toSnapshot.forEach(this::takeSnapshot);
        }
    }

    private void takeSnapshot(HostedGroup group) {
        LogGrowth growth = growthBySegment.computeIfAbsent(group.segment(), segment -> new LogGrowth());
        growth.pendingSnapshot = groups.snapshot(group.segment()).whenComplete((done, failure) -> {
            metrics.snapshot(failure == null);
            if (failure != null && !groups.closing()) {
                LOG.atWarn()
                        .addKeyValue("segment", group.segment())
                        .setCause(failure)
                        .log("Snapshot failed");
            }
        });
        growth.reset(logBytes(group));
    }

    /** Returns the total size of the log files, including the small preallocated part. */
    private long logBytes(HostedGroup group) {
        Path directory = groups.directory(group.segment()).resolve("current");
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "log_*")) {
            for (Path file : files) {
                bytes += size(file);
            }
        } catch (IOException | UncheckedIOException removedMeanwhile) {
            return bytes;
        }
        return bytes;
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException purgedMeanwhile) {
            return 0;
        }
    }

    /** The growth of one Raft log since its last snapshot. */
    private final class LogGrowth {
        private long baselineBytes = Long.MAX_VALUE;
        private long dirtySinceNanos;
        private boolean dirty;
        private @Nullable CompletableFuture<Void> pendingSnapshot;

        boolean isIdle() {
            return pendingSnapshot == null || pendingSnapshot.isDone();
        }

        void reset(long bytes) {
            dirty = false;
            baselineBytes = bytes;
        }

        /** Returns the progress towards the nearest threshold; a snapshot is due at 1. */
        double progress(long entries, long bytes, long nowNanos) {
            if (!dirty) {
                dirty = true;
                dirtySinceNanos = nowNanos;
            }
            baselineBytes = Math.min(baselineBytes, bytes); // the log shrinks when it is purged
            double byEntries = (double) entries / limits.maxEntries;
            double byBytes = (double) (bytes - baselineBytes) / limits.maxBytes;
            double byAge = (double) (nowNanos - dirtySinceNanos) / limits.maxAge.toNanos();
            return Math.max(byEntries, Math.max(byBytes, byAge));
        }
    }
}
