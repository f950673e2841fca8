package io.nexus.api.client.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the configured host names and adds one node per address. It uses its own thread, because the system resolver
 * blocks. When all nodes fail, it resolves again, at most every five seconds. An address that disappears from DNS stays
 * known, but its node is tried last while it fails. Thread-safe.
 */
public final class HostResolver implements AutoCloseable {
    private static final long REFRESH_DELAY_SECONDS = 5;

    private final List<HostAndPort> names;
    private final NodeSet nodes;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final @Nullable ScheduledExecutorService executor;
    private volatile String lastError = "";

    /** Adds literal addresses to {@code nodes} immediately, and starts resolving host names in the background. */
    public HostResolver(List<HostAndPort> servers, NodeSet nodes) {
        this.nodes = nodes;
        servers.stream().filter(HostAndPort::isLiteral).forEach(nodes::add);
        this.names = servers.stream().filter(server -> !server.isLiteral()).toList();
        this.executor = names.isEmpty()
                ? null
                : Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, "nexus-client-names");
                    thread.setDaemon(true);
                    return thread;
                });
        scheduleResolution(0);
    }

    /** Schedules another resolution unless one is pending. Does not block. */
    public void scheduleResolution() {
        scheduleResolution(REFRESH_DELAY_SECONDS);
    }

    /** Returns the error of the last resolution, or an empty string. */
    public String lastError() {
        return lastError;
    }

    private void scheduleResolution(long delaySeconds) {
        ScheduledExecutorService scheduler = executor;
        if (scheduler != null && scheduled.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(this::resolve, delaySeconds, TimeUnit.SECONDS);
            } catch (RejectedExecutionException closed) {
                lastError = "The client is closed.";
            }
        }
    }

    private void resolve() {
        scheduled.set(false);
        String error = "";
        for (HostAndPort name : names) {
            try {
                InetAddress[] addresses = InetAddress.getAllByName(name.host());
                // A stable sort puts IPv4 first, because a single-stack node usually listens on IPv4.
                Arrays.sort(addresses, Comparator.comparingInt(address -> address.getAddress().length));
                for (InetAddress address : addresses) {
                    nodes.add(new HostAndPort(address.getHostAddress(), name.port()), name);
                }
            } catch (UnknownHostException e) {
                error = "The host name " + name.host() + " does not resolve.";
            }
        }
        lastError = error;
    }

    @Override
    public void close() {
        if (executor != null) {
            executor.shutdownNow();
        }
    }
}
