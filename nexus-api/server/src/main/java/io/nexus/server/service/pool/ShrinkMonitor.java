package io.nexus.server.service.pool;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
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
    private static final long INTERVAL_SECONDS = 2;
    private static final long TIMEOUT_SECONDS = 10;
    private static final long SCAN_INTERVAL_SECONDS = 10;

    private final NodeStore store;
    private final PoolDirectory directory;
    private final RaftGroupView raftGroups;
    private final PoolShrinking shrinking;
    private final CallContextFactory contexts;
    private final ShrinkLeaseTracker shrinkLeases;
    private final String selfId;
    private final ScheduledExecutorService scheduler =
            Threads.named("shrink-watch").scheduler();

    /**
     * Creates the monitor.
     *
     * @param shrinkLeases receives the lease end times
     */
    public ShrinkMonitor(
            NodeStore store,
            PoolDirectory directory,
            RaftGroupView raftGroups,
            PoolShrinking shrinking,
            CallContextFactory contexts,
            ShrinkLeaseTracker shrinkLeases,
            String selfId) {
        this.store = store;
        this.directory = directory;
        this.raftGroups = raftGroups;
        this.shrinking = shrinking;
        this.contexts = contexts;
        this.shrinkLeases = shrinkLeases;
        this.selfId = selfId;
    }

    public void start() {
        ScheduledFuture<?> unused =
                scheduler.scheduleWithFixedDelay(this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        try {
            List<PoolEntry> pools = directory.all().stream()
                    .filter(pool -> pool.spec().extent().shrinksTo() != null)
                    .toList();
            shrinkLeases.retainOnly(pools.stream().map(PoolEntry::instance).toList());
            pools.forEach(this::check);
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Failed to check the shrinking pools; the next round will retry");
        }
    }

    private void check(PoolEntry pool) {
        PoolUsage usage = directory.usage(pool.instance());
        if (usage != null && usage.toVacate() > 0) {
            shrinkLeases.scanIfDue(store, pool, TimeUnit.SECONDS.toNanos(SCAN_INTERVAL_SECONDS));
        } else if (selfId.equals(raftGroups.leader(pool.segment()))) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            CompletableFuture<Boolean> unused = shrinking
                    .tryComplete(pool, contexts.create(Scope.ALL, deadline))
                    .whenComplete((done, thrown) -> {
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
        scheduler.shutdownNow();
    }
}
