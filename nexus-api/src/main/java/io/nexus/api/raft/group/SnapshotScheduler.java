package io.nexus.api.raft.group;

import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.metrics.ConsensusMetrics;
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
    private final Map<Integer, Watch> watches = new HashMap<>();

    /**
     * The thresholds at which a snapshot is due.
     *
     * @param every the interval between checks
     * @param entriesMax the number of entries since the last snapshot
     * @param bytesMax the log bytes written since the last snapshot
     * @param ageMax the age of the oldest entry that is not in a snapshot
     */
    public record Limits(Duration every, long entriesMax, long bytesMax, Duration ageMax) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(2), 2_000, 16 << 20, Duration.ofMinutes(10));
    }

    public SnapshotScheduler(RatisGroups groups, Limits limits, ConsensusMetrics metrics) {
        this.groups = groups;
        this.limits = limits;
        this.metrics = metrics;
    }

    /** Checks all Raft groups once. Reads directories and may flush the store, but does not wait for the snapshots. */
    public void round(long nowNanos) {
        List<HostedGroup> company = new ArrayList<>();
        boolean due = false;
        for (HostedGroup group : groups.hosted()) {
            Watch watch = watches.computeIfAbsent(group.segment(), segment -> new Watch());
            long entries = group.appliedIndex() - group.snapshotIndex();
            if (entries <= 0) {
                watch.clean(logBytes(group));
                continue;
            }
            if (!watch.isIdle()
                    || group.machine().installing()
                    || !group.lifeCycle().isRunning()) {
                continue;
            }
            double share = watch.share(entries, logBytes(group), nowNanos);
            due |= share >= 1;
            if (share >= MIN_PROGRESS_TO_JOIN) {
                company.add(group);
            }
        }
        if (due && !groups.closing()) {
            company.get(0).machine().flush();
            company.forEach(this::take);
        }
    }

    private void take(HostedGroup group) {
        Watch watch = watches.computeIfAbsent(group.segment(), segment -> new Watch());
        watch.underWay = groups.snapshot(group.segment()).whenComplete((done, failure) -> {
            metrics.snapshot(failure == null);
            if (failure != null && !groups.closing()) {
                LOG.atWarn()
                        .addKeyValue("segment", group.segment())
                        .setCause(failure)
                        .log("Snapshot failed");
            }
        });
        watch.clean(logBytes(group));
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
    private final class Watch {
        private long bytesBefore = Long.MAX_VALUE;
        private long dirtySinceNanos;
        private boolean dirty;
        private @Nullable CompletableFuture<Void> underWay;

        boolean isIdle() {
            return underWay == null || underWay.isDone();
        }

        void clean(long bytes) {
            dirty = false;
            bytesBefore = bytes;
        }

        /** Returns the progress towards the nearest threshold; a snapshot is due at 1. */
        double share(long entries, long bytes, long nowNanos) {
            if (!dirty) {
                dirty = true;
                dirtySinceNanos = nowNanos;
            }
            bytesBefore = Math.min(bytesBefore, bytes); // the log shrinks when it is purged
            double byEntries = (double) entries / limits.entriesMax;
            double byBytes = (double) (bytes - bytesBefore) / limits.bytesMax;
            double byAge = (double) (nowNanos - dirtySinceNanos) / limits.ageMax.toNanos();
            return Math.max(byEntries, Math.max(byBytes, byAge));
        }
    }
}
