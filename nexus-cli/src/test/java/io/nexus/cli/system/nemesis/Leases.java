package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Subscribers with leases that they renew in time. By this process' monotonic clock, which nobody touches, none may end
 * before its time, and the address stays the same. On a thread of its own.
 */
@SuppressWarnings("try")
final class Leases implements AutoCloseable {
    private static final int SUBSCRIBERS = 20;
    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = 400_000_000;

    private final String pool;
    private final Workload load;
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Thread thread = new Thread(this::run, "leases");
    private final Lease[] leases = new Lease[SUBSCRIBERS];
    private volatile long renewals;
    private volatile boolean stopped;

    /** @param fromNanos when the renewal began that was acknowledged last */
    private record Lease(String address, long fromNanos) {
        boolean runs(long nanos) {
            return nanos - fromNanos < LENGTH.toNanos();
        }
    }

    Leases(Workload load, String pool) {
        this.load = load;
        this.pool = pool;
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((t, e) -> violations.add("the leases' client broke off: " + e));
    }

    void start() {
        thread.start();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    long renewals() {
        return renewals;
    }

    private void run() {
        try (NexusClient client = load.client(load.servers(), Duration.ofSeconds(8))) {
            for (int i = 0; !stopped; i = (i + 1) % SUBSCRIBERS) {
                int number = i;
                look(client, number);
                load.unlessSuspended(() -> renew(client, number));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer: this thread
    private void renew(NexusClient client, int number) {
        long start = System.nanoTime();
        try {
            String address = Workload.address(client.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId(subscriber(number))
                            .setPoolId(pool)
                            .setTtlSeconds(LENGTH.toSeconds())
                            .build())
                    .join()
                    .getAllocation());
            expect(number, address, "was renewed as");
            leases[number] = new Lease(address, start);
            renewals++;
        } catch (CompletionException e) {
            notUnexpected(e);
        }
    }

    private void look(NexusClient client, int number) {
        try {
            LookupResponse answer = client.lookupBySubscriber(LookupRequest.newBuilder()
                            .setSubscriberId(subscriber(number))
                            .setPoolId(pool)
                            .setConsistency(Consistency.newBuilder().setOwner(true))
                            .build())
                    .join();
            String address = answer.getAllocationsCount() == 0 ? null : Workload.address(answer.getAllocations(0));
            expect(number, address, "is said to be");
        } catch (CompletionException e) {
            notUnexpected(e);
        }
    }

    /** Called when an answer has come: what it says was so at some time before. */
    private void expect(int number, @Nullable String address, String how) {
        Lease lease = leases[number];
        if (lease != null && lease.runs(System.nanoTime()) && !lease.address.equals(address)) {
            violations.add("a lease ended early: " + subscriber(number) + " had " + lease.address + " for another "
                    + (LENGTH.toMillis() - (System.nanoTime() - lease.fromNanos) / 1_000_000) + " ms, and it " + how
                    + " "
                    + address);
        }
    }

    private static void notUnexpected(CompletionException e) {
        if (!(e.getCause() instanceof NexusClientException)) {
            throw e;
        }
    }

    private static String subscriber(int number) {
        return "lease-" + number;
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
