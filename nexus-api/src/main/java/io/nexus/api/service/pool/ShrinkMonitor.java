package io.nexus.api.service.pool;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolDirectory.PoolUse;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the shrinking pools. Every node tracks when the last lease in the removed part ends. Once that part is empty,
 * the leader of the pool's segment completes the shrink. Runs on its own thread, which blocks on disk.
 */
public final class ShrinkMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShrinkMonitor.class);
    private static final long PAUSE_SECONDS = 2;
    private static final long DEADLINE_SECONDS = 10;
    private static final long READ_PAUSE_SECONDS = 10;

    private final NodeStore store;
    private final PoolDirectory directory;
    private final RaftGroupView groups;
    private final PoolShrinking shrinking;
    private final ShrinkLeaseTracker leaving;
    private final String selfId;
    private final ScheduledExecutorService thread =
            Threads.named("shrink-watch").scheduler();

    /**
     * Creates the monitor.
     *
     * @param leaving receives the lease end times
     */
    public ShrinkMonitor(
            NodeStore store,
            PoolDirectory directory,
            RaftGroupView groups,
            PoolShrinking shrinking,
            ShrinkLeaseTracker leaving,
            String selfId) {
        this.store = store;
        this.directory = directory;
        this.groups = groups;
        this.shrinking = shrinking;
        this.leaving = leaving;
        this.selfId = selfId;
    }

    public void start() {
        ScheduledFuture<?> unused =
                thread.scheduleWithFixedDelay(this::look, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        try {
            List<PoolEntry> pools = directory.all().stream()
                    .filter(pool -> pool.spec().extent().shrinksTo() != null)
                    .toList();
            leaving.keep(pools.stream().map(PoolEntry::instance).toList());
            pools.forEach(this::look);
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Failed to check the shrinking pools; the next round will retry");
        }
    }

    private void look(PoolEntry pool) {
        PoolUse use = directory.use(pool.instance());
        if (use != null && use.leaving() > 0) {
            leaving.look(store, pool, TimeUnit.SECONDS.toNanos(READ_PAUSE_SECONDS));
        } else if (selfId.equals(groups.leader(pool.segment()))) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
            CompletableFuture<Boolean> unused = shrinking.end(pool, deadline).whenComplete((done, thrown) -> {
                if (thrown == null && done) {
                    LOG.atInfo()
                            .addKeyValue("pool", pool.spec().id())
                            .addKeyValue("cidr", pool.spec().stayingText())
                            .log("Pool shrink completed");
                }
            });
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
