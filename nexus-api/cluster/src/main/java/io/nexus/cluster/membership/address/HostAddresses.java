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
 * Tells whether an IP address belongs to one of a few hosts. Each name is resolved on its own thread, so that a slow
 * name does not hide the others. An answer is kept only briefly, because a pod changes its address. Thread-safe.
 */
public final class HostAddresses {
    static final Duration ANSWER_KEPT = Duration.ofSeconds(5);

    private final HeadlessService.Resolver resolver;
    private final Duration waitMax;
    private final LongSupplier nanos;

    /** By host. Guarded by this. */
    private final Map<String, CompletableFuture<Answer>> lookups = new HashMap<>();

    private record Answer(List<InetAddress> addresses, long atNanos) {}

    /** @param waitMax how long {@link #contains} may wait for DNS */
    public HostAddresses(HeadlessService.Resolver resolver, Duration waitMax, LongSupplier nanos) {
        this.resolver = resolver;
        this.waitMax = waitMax;
        this.nanos = nanos;
    }

    /** Returns false also if the name does not resolve in time. Its lookup then continues, for the caller's next attempt. */
    public boolean contains(Set<String> hosts, InetAddress address) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        CompletableFuture<?>[] checks = lookUp(hosts).stream()
                .map(lookup -> lookup.thenAccept(answer -> {
                    if (answer.addresses().contains(address)) {
                        found.complete(true);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(checks).thenRun(() -> found.complete(false));
        return found.completeOnTimeout(false, waitMax.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private synchronized List<CompletableFuture<Answer>> lookUp(Set<String> hosts) {
        long now = nanos.getAsLong();
        lookups.values()
                .removeIf(lookup -> lookup.isDone() && now - lookup.join().atNanos() >= ANSWER_KEPT.toNanos());
        return hosts.stream()
                .map(host -> lookups.computeIfAbsent(
                        host,
                        name -> CompletableFuture.supplyAsync(
                                () -> new Answer(resolve(name), nanos.getAsLong()),
                                Threads.daemons("peer-lookup")::start)))
                .toList();
    }

    private List<InetAddress> resolve(String host) {
        try {
            return List.of(resolver.resolve(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
