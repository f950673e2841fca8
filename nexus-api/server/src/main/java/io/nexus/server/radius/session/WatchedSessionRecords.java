package io.nexus.server.radius.session;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the stored session records current while any node has a watcher of them, because a watcher gets only what is written.
 *
 * <p>Every Interim-Update then writes its record. The reports from before the nodes knew of the watcher have changed only their leases, so
 * one node also writes those {@linkplain SessionCounters counters} to the records. That reaches a watcher who has resumed, too. Runs on its
 * own thread, which blocks.
 */
public final class WatchedSessionRecords implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedSessionRecords.class);
    /** The heartbeats have told every node of a new watcher after this many rounds of a second. */
    private static final int ANNOUNCING_ROUNDS = 5;

    private static final int PAGE_SIZE = 256;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RecordService records;
    private final CallContextFactory contexts;
    private final BooleanSupplier isWatched;
    private final BooleanSupplier isResponsible;
    private final ScheduledExecutorService scheduler =
            Threads.named("session-refresh").scheduler();
    private int watchedRounds;
    private boolean isRefreshed;

    /** @param isResponsible true on the node that writes the older counters */
    public WatchedSessionRecords(
            RecordService records,
            CallContextFactory contexts,
            BooleanSupplier isWatched,
            BooleanSupplier isResponsible) {
        this.records = records;
        this.contexts = contexts;
        this.isWatched = isWatched;
        this.isResponsible = isResponsible;
    }

    public void start() {
        var unused = scheduler.scheduleWithFixedDelay(
                () -> {
                    try {
                        runRound();
                    } catch (RuntimeException e) {
                        LOG.atDebug().setCause(e).log("Failed to write the counters of session records; will retry");
                    }
                },
                1,
                1,
                TimeUnit.SECONDS);
    }

    public void runRound() {
        watchedRounds = isWatched.getAsBoolean() ? Math.min(watchedRounds + 1, ANNOUNCING_ROUNDS) : 0;
        if (watchedRounds == 0) {
            isRefreshed = false;
        } else if (watchedRounds == ANNOUNCING_ROUNDS && !isRefreshed && isResponsible.getAsBoolean()) {
            refresh();
            isRefreshed = true;
        }
    }

    private void refresh() {
        String after = "";
        while (!scheduler.isShutdown()) {
            RecordService.Page page = records.list(RecordKind.SESSION, "", after, PAGE_SIZE, context())
                    .join();
            List<RecordService.View> views = page.views();
            // A record that a packet has changed meanwhile has another version, and stays as it is.
            CompletableFuture.allOf(views.stream()
                            .filter(RecordService.View::isJoined)
                            .map(view -> RadiusSessions.ignoreFailure(
                                    records.replaceDeferred(view, view.fields(), context())))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            if (!page.more()) {
                return;
            }
            after = views.get(views.size() - 1).id();
        }
    }

    private CallContext context() {
        return contexts.create(Scope.ALL, System.nanoTime() + TIMEOUT_NANOS);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        Threads.awaitTermination(scheduler, 3, "session-refresh");
    }
}
