package io.nexus.api.raft.workaround;

import io.nexus.api.common.concurrent.Threads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;
import org.apache.ratis.conf.Parameters;

/**
 * Sends followers the new commit index when no further entry would carry it. Ratis 3.3.0 sends it only with the next
 * entry or heartbeat, up to half a second later. One timer serves all Raft groups of the node, and it runs only after a
 * commit. Thread-safe and non-blocking.
 *
 * <p>This class can be removed when {@code CommitNewsIntegrationTest} passes without it.
 */
public final class CommitIndexNotifier implements AutoCloseable {
    /** Long enough for a back-to-back entry to carry the commit index, which saves the extra heartbeat. */
    private static final long MIN_DELAY_MILLIS = 5;

    /** The delay at full CPU pressure, where entries are further apart and a heartbeat takes time from commands. */
    private static final long MAX_DELAY_MILLIS = 25;

    private final DoubleSupplier cpuPressure;
    private final Set<PromptAppender> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor timer =
            Threads.daemons("raft-commit-notifier").scheduler();

    /** @param cpuPressure returns the CPU pressure, from 0 to 1 */
    public CommitIndexNotifier(DoubleSupplier cpuPressure) {
        this.cpuPressure = cpuPressure;
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    public void putInto(Parameters parameters) {
        parameters.put(CommitIndexNotifier.class.getName(), this, CommitIndexNotifier.class);
    }

    public static CommitIndexNotifier of(Parameters parameters) {
        return parameters.getNonNull(CommitIndexNotifier.class.getName(), CommitIndexNotifier.class);
    }

    void scheduleNotification(PromptAppender appender) {
        if (waiting.add(appender) && scheduled.compareAndSet(false, true)) {
            long delay =
                    MIN_DELAY_MILLIS + Math.round((MAX_DELAY_MILLIS - MIN_DELAY_MILLIS) * cpuPressure.getAsDouble());
            var unused = timer.schedule(this::notifyFollowers, delay, TimeUnit.MILLISECONDS);
        }
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The collection is concurrent.
    private void notifyFollowers() {
        scheduled.set(false);
        for (PromptAppender appender : waiting) {
            waiting.remove(appender);
            appender.sendCommitIndex();
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
