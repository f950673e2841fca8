package io.nexus.cli.systemd;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends keep-alive messages to systemd's watchdog while the node is alive: its heartbeat thread runs tasks, and no
 * threads are deadlocked. Peers and the disk play no part: a node that is cut off, or whose disk is stalled, gives up
 * its leaderships and still serves lookups, which a restart would end. Not thread-safe.
 */
final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    /** With eight messages per timeout, a pause of up to three quarters of the timeout is harmless. */
    private static final int MESSAGES_PER_TIMEOUT = 8;

    private final NotifyTransport transport;
    private final Duration interval;
    private final Supplier<? extends Future<?>> probe;
    private @Nullable Future<?> pendingProbe;
    private Duration nextCheck = Duration.ZERO;

    /**
     * @param timeout the unit's {@code WatchdogSec=}
     * @param probe queues a task on the node's heartbeat thread
     */
    Watchdog(NotifyTransport transport, Duration timeout, Supplier<? extends Future<?>> probe) {
        this.transport = transport;
        this.interval = timeout.dividedBy(MESSAGES_PER_TIMEOUT);
        this.probe = probe;
    }

    /** Sends a keep-alive message if one is due and the node has completed the previous probe. */
    void poll(Duration uptime) throws IOException {
        if (uptime.compareTo(nextCheck) < 0) {
            return;
        }
        nextCheck = uptime.plus(interval);
        if (pendingProbe != null && !pendingProbe.isDone()) {
            LOG.atWarn().log("The heartbeat thread does not respond. systemd restarts the node if this persists");
            return;
        }
        List<String> deadlocked = deadlockedThreads();
        if (!deadlocked.isEmpty()) {
            LOG.atError()
                    .addKeyValue("threads", deadlocked)
                    .log("Threads are deadlocked. systemd restarts the node if this persists");
            return;
        }
        pendingProbe = probe.get();
        transport.send(List.of("WATCHDOG=1"));
    }

    private static List<String> deadlockedThreads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] ids = threads.findDeadlockedThreads();
        return ids == null
                ? List.of()
                : Arrays.stream(threads.getThreadInfo(ids))
                        .filter(Objects::nonNull)
                        .map(ThreadInfo::getThreadName)
                        .toList();
    }
}
