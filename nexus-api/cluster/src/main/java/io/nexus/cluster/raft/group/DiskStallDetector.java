package io.nexus.cluster.raft.group;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node's disk is <em>stalled</em>: one sync has been in progress for {@link #LIMIT}. A slow disk
 * that completes each sync in less time is never stalled, however long its queue is.
 *
 * <p>A stall ends three seconds after the overdue sync. The peers need that long to notice it, and they then wait before
 * they give this node a leadership again. So a disk that stalls again and again does not move leaders back and forth.
 *
 * <p>One thread calls {@link #tick} several times a second. Any thread may call the other methods. None of them blocks.
 *
 * <p>A stalled node stays alive, because it can still answer lookups, and a process cannot end while it waits for a disk. It does not
 * transfer its leaderships, because a transfer needs locks that the waiting threads may hold.
 */
public final class DiskStallDetector {
    /** At the default election timeout, writes resume within fifteen seconds: ten are left for an election and a retry. */
    public static final Duration LIMIT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(DiskStallDetector.class);
    private static final long RECOVERY_NANOS = Duration.ofSeconds(3).toNanos();
    /** A longer gap between two ticks is a pause of this process, which says nothing about the disk. */
    private static final long MAX_TICK_NANOS = Duration.ofMillis(500).toNanos();

    private final List<Supplier<? extends Collection<?>>> sources = new CopyOnWriteArrayList<>();
    private Map<Object, Long> waitedNanos = Map.of();
    private long lastTickNanos;
    private long lastOverdueNanos;
    private volatile boolean stalled;

    /**
     * Adds a source of syncs.
     *
     * @param syncsInProgress returns a value for each sync in progress, which no later sync equals; must not block
     */
    public void watch(Supplier<? extends Collection<?>> syncsInProgress) {
        sources.add(syncsInProgress);
    }

    public boolean stalled() {
        return stalled;
    }

    public void tick(long nowNanos) {
        long elapsed = Math.min(nowNanos - lastTickNanos, MAX_TICK_NANOS);
        lastTickNanos = nowNanos;
        Map<Object, Long> waited = new HashMap<>();
        for (Supplier<? extends Collection<?>> source : sources) {
            for (Object sync : source.get()) {
                Long before = waitedNanos.get(sync);
                waited.put(sync, before == null ? 0 : before + elapsed);
            }
        }
        waitedNanos = waited;
        if (waited.values().stream().anyMatch(nanos -> nanos >= LIMIT.toNanos())) {
            lastOverdueNanos = nowNanos;
            if (!stalled) {
                stalled = true; // before the message, because the log may be on the same disk
                LOG.atError()
                        .addKeyValue("syncs", waited.keySet())
                        .log("The disk is stalled. This node gives up its leaderships until the disk responds");
            }
        } else if (stalled && nowNanos - lastOverdueNanos >= RECOVERY_NANOS) {
            stalled = false;
            LOG.atInfo().log("The disk responds again");
        }
    }
}
