package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Allocates without a pause, so that a killed node has writes in flight, and records each acknowledged address. Unlike
 * {@link LedgerLoad}, it releases nothing, because a release without a response would leave the expected state unknown.
 */
final class AllocationLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, String> addressBySubscriber = new ConcurrentHashMap<>();
    private final Queue<CompletionException> failures = new ConcurrentLinkedQueue<>();
    private final NexusClient client;
    private final List<Thread> callers;
    private volatile boolean stopped;

    /** Starts one caller for each pool. */
    AllocationLoad(List<String> servers, List<String> pools) {
        client = new NexusClient(ClientSettings.only(servers, TIMEOUT));
        callers = pools.stream()
                .map(pool -> new Thread(() -> allocateFrom(pool), "load-" + pool))
                .toList();
        callers.forEach(Thread::start);
    }

    private void allocateFrom(String pool) {
        try {
            for (int number = 0; !stopped; number++) {
                AllocateRequest request = AllocateRequest.newBuilder()
                        .setSubscriberId(pool + "-" + number)
                        .setPoolId(pool)
                        .setTtlSeconds(3600)
                        .build();
                addressBySubscriber.put(
                        request.getSubscriberId(),
                        client.allocate(request).join().getIp());
            }
        } catch (CompletionException e) {
            failures.add(e);
        }
    }

    /** Waits until the cluster has acknowledged this many more allocations; fails if any call has failed so far. */
    void awaitAllocations(int count) {
        int target = addressBySubscriber.size() + count;
        await().atMost(TIMEOUT).until(() -> addressBySubscriber.size() >= target || !failures.isEmpty());
        assertThat(failures).as("failed calls").isEmpty();
    }

    /** Returns the addresses that the cluster has acknowledged so far, by subscriber. */
    Map<String, String> acknowledged() {
        return Map.copyOf(addressBySubscriber);
    }

    /** Cancels the calls in flight, so that no retry reaches a node that starts later. */
    @Override
    public void close() {
        stopped = true;
        client.close();
        await().atMost(TIMEOUT.multipliedBy(2)).until(() -> callers.stream().noneMatch(Thread::isAlive));
    }
}
