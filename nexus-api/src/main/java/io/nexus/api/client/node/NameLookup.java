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
public final class NameLookup implements AutoCloseable {
    private static final long AGAIN_SECONDS = 5;

    private final List<HostAndPort> names;
    private final NodeSet nodes;
    private final AtomicBoolean due = new AtomicBoolean();
    private final @Nullable ScheduledExecutorService thread;
    private volatile String problem = "";

    /** Adds literal addresses to {@code nodes} immediately, and starts resolving host names in the background. */
    public NameLookup(List<HostAndPort> servers, NodeSet nodes) {
        this.nodes = nodes;
        servers.stream().filter(HostAndPort::isLiteral).forEach(nodes::add);
        this.names = servers.stream().filter(server -> !server.isLiteral()).toList();
        this.thread = names.isEmpty()
                ? null
                : Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread named = new Thread(task, "nexus-client-names");
                    named.setDaemon(true);
                    return named;
                });
        again(0);
    }

    /** Schedules another resolution unless one is pending. Does not block. */
    public void again() {
        again(AGAIN_SECONDS);
    }

    /** Returns the error of the last resolution, or an empty string. */
    public String problem() {
        return problem;
    }

    private void again(long seconds) {
        ScheduledExecutorService on = thread;
        if (on != null && due.compareAndSet(false, true)) {
            try {
                on.schedule(this::lookUp, seconds, TimeUnit.SECONDS);
            } catch (RejectedExecutionException closed) {
                problem = "The client is closed.";
            }
        }
    }

    private void lookUp() {
        due.set(false);
        String failed = "";
        for (HostAndPort name : names) {
            try {
                InetAddress[] addresses = InetAddress.getAllByName(name.host());
                // A stable sort puts IPv4 first, because a single-stack node usually listens on IPv4.
                Arrays.sort(addresses, Comparator.comparingInt(address -> address.getAddress().length));
                for (InetAddress address : addresses) {
                    nodes.add(new HostAndPort(address.getHostAddress(), name.port()));
                }
            } catch (UnknownHostException e) {
                failed = "The host name " + name.host() + " does not resolve.";
            }
        }
        problem = failed;
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.shutdownNow();
        }
    }
}
