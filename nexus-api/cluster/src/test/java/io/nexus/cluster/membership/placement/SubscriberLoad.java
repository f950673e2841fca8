package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupResponse;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** New subscribers in every pool, one after the other; remembers each answer, and how long the slowest one took. */
final class SubscriberLoad implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    private final NexusClient client;
    private final ExecutorService threads;
    private final Map<String, String> givenTo = new ConcurrentHashMap<>();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopped;

    SubscriberLoad(NexusClient client, List<String> pools) {
        this.client = client;
        this.threads = Executors.newFixedThreadPool(pools.size());
        pools.forEach(pool -> threads.execute(() -> run(pool)));
    }

    private void run(String pool) {
        for (int i = 0; !stopped; i++) {
            String subscriber = pool + "-" + i;
            long begin = System.nanoTime();
            try {
                String ip = client.allocate(AllocateRequest.newBuilder()
                                .setPoolId(pool)
                                .setSubscriberId(subscriber)
                                .build())
                        .join()
                        .getIp();
                String other = givenTo.putIfAbsent(ip, subscriber);
                if (other != null) {
                    wrong.add(ip + " was given to " + other + " and " + subscriber);
                }
                count.incrementAndGet();
            } catch (CompletionException e) {
                wrong.add(subscriber + ": " + e.getCause());
            }
            slowestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    int count() {
        return count.get();
    }

    /** The longest time that a call took since the last question. */
    long slowestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(slowestNanos.getAndSet(0));
    }

    List<String> wrong() {
        return List.copyOf(wrong);
    }

    /** Everything that was answered is so still, whoever is asked. */
    void assertKept(NexusClient asked) {
        givenTo.forEach((ip, subscriber) -> {
            LookupResponse found = asked.lookupByIp(
                            LookupByIPRequest.newBuilder().setIp(ip).build())
                    .join();
            assertThat(found.getFound()).as(ip).isTrue();
            assertThat(found.getAllocations(0).getSubscriberId()).as(ip).isEqualTo(subscriber);
        });
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdown();
        try {
            assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
