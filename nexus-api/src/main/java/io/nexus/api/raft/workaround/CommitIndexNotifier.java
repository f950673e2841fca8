package io.nexus.api.raft.workaround;

import io.nexus.api.common.concurrent.Threads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.Parameters;

/**
 * Lets followers know what is committed where no further entry comes that would tell them. One look for all groups of the
 * node, and none while nothing is committed. Thread-safe, never blocks the caller.
 */
public final class CommitIndexNotifier implements AutoCloseable {
    /** As long as it takes an entry to follow the one before at once; whoever comes later is not waited for. */
    private static final long AFTER_MILLIS = 5;

    private final Set<PromptAppender> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean due = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor later =
            Threads.daemons("raft-commit-notifier").scheduler();

    public CommitIndexNotifier() {
        later.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        later.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    public void putInto(Parameters parameters) {
        parameters.put(CommitIndexNotifier.class.getName(), this, CommitIndexNotifier.class);
    }

    public static CommitIndexNotifier of(Parameters parameters) {
        return parameters.getNonNull(CommitIndexNotifier.class.getName(), CommitIndexNotifier.class);
    }

    void tellSoon(PromptAppender appender) {
        if (waiting.add(appender) && due.compareAndSet(false, true)) {
            var unused = later.schedule(this::tell, AFTER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tell() {
        due.set(false);
        for (PromptAppender appender : waiting) {
            waiting.remove(appender);
            appender.tell();
        }
    }

    @Override
    public void close() {
        later.shutdown();
    }
}
