package io.nexus.server.node;

import io.nexus.cluster.common.concurrent.Threads;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the engines of the voting replicas when the node starts. An <em>engine</em> applies a segment's commands, and must
 * first read all rows of that segment. The first write would otherwise wait for that scan. Lookups need no engine, and the
 * preloader uses one thread so that they still get CPU time. Thread-safe.
 *
 * <p>Until the engines have loaded, {@code /ready} and {@code /writable} return 503, and the node does not answer Status-Server. Its
 * heartbeats say that it is loading, so no peer transfers a leadership to it. The node may still win an election, because it may have the
 * only complete log. It then transfers the leadership to a node that has loaded. A replica that installs a snapshot loads the new rows at
 * its next command, and the probes do not wait for that.
 */
final class EnginePreloader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EnginePreloader.class);
    private static final String THREAD_NAME = "engine-preload";
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final ExecutorService thread = Threads.daemons(THREAD_NAME).fixedPool(1);
    private volatile boolean loading = true;

    /** Runs the loads in the background. Call it once. */
    void start(List<Runnable> loads) {
        thread.execute(() -> {
            try {
                loads.forEach(this::load);
            } finally {
                loading = false;
                thread.shutdown();
            }
        });
    }

    private void load(Runnable load) {
        try {
            if (!thread.isShutdown()) {
                load.run();
            }
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Failed to preload a segment; its next log entry repeats the load");
        }
    }

    /** Returns true until every load has ended, also before {@link #start}. */
    boolean isLoading() {
        return loading;
    }

    /** Returns the reason why the node is not ready, if the preloader is one. */
    List<String> problems() {
        return loading ? List.of("this node is loading its segments into memory") : List.of();
    }

    /** Waits for the running load, and skips the others. */
    @Override
    public void close() {
        thread.shutdown();
        Threads.awaitTermination(thread, CLOSE_TIMEOUT_SECONDS, THREAD_NAME);
    }
}
