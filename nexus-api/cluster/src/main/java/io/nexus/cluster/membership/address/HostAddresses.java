package io.nexus.cluster.membership.address;

import io.nexus.cluster.common.concurrent.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells whether an IP address belongs to one of a few hosts. Each name is resolved in the background on its own thread,
 * so that a slow name does not hide the others. A host keeps its addresses until DNS returns others, because a failure
 * of DNS must not separate nodes that are connected. Thread-safe.
 */
public final class HostAddresses {
    /** A pod's former address may be given to another pod, so even an answer that matches is renewed. */
    static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

    /** An unknown address may be that of a restarted pod, which is refused until its name is resolved again. */
    static final Duration REFRESH_INTERVAL_AFTER_MISS = Duration.ofSeconds(1);

    private final HeadlessService.Resolver resolver;
    private final LongSupplier nanos;

    /** Guarded by this. */
    private final Map<String, Host> hostsByName = new HashMap<>();

    public HostAddresses(HeadlessService.Resolver resolver, LongSupplier nanos) {
        this.resolver = resolver;
        this.nanos = nanos;
    }

    /**
     * Answers from the latest lookups, and starts those that are due. It forgets the hosts that are not among the names.
     *
     * @param waitMax how long to wait for a name's first lookup; with zero, the method never blocks
     */
    public boolean contains(Set<String> names, InetAddress address, Duration waitMax) {
        List<Host> hosts = hosts(names);
        boolean isKnown = hosts.stream().anyMatch(host -> host.addresses.contains(address));
        hosts.forEach(host -> host.refreshIfOlderThan(isKnown ? REFRESH_INTERVAL : REFRESH_INTERVAL_AFTER_MISS));
        return isKnown || (!waitMax.isZero() && awaitFirstLookups(hosts, address, waitMax));
    }

    private synchronized List<Host> hosts(Set<String> names) {
        hostsByName.keySet().retainAll(names);
        return names.stream()
                .map(name -> hostsByName.computeIfAbsent(name, Host::new))
                .toList();
    }

    private static boolean awaitFirstLookups(List<Host> hosts, InetAddress address, Duration waitMax) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        CompletableFuture<?>[] checks = hosts.stream()
                .map(host -> host.firstLookup.thenRun(() -> {
                    if (host.addresses.contains(address)) {
                        found.complete(true);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(checks).thenRun(() -> found.complete(false));
        return found.completeOnTimeout(false, waitMax.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private final class Host {
        private final String name;
        private final CompletableFuture<Void> firstLookup = new CompletableFuture<>();
        private volatile List<InetAddress> addresses = List.of();
        private volatile boolean resolving;
        private long startedNanos;

        Host(String name) {
            this.name = name;
        }

        synchronized void refreshIfOlderThan(Duration age) {
            long now = nanos.getAsLong();
            if (!resolving && (!firstLookup.isDone() || now - startedNanos >= age.toNanos())) {
                resolving = true;
                startedNanos = now;
                Threads.daemons("peer-lookup").start(this::resolve);
            }
        }

        private void resolve() {
            try {
                addresses = List.of(resolver.resolve(name));
            } catch (UnknownHostException e) {
                // The JVM reports a DNS failure like a deleted name, so the previous addresses stay valid in both
                // cases.
            } finally {
                firstLookup.complete(null);
                resolving = false;
            }
        }
    }
}
