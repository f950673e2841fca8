package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * New subscribers from a pool in each segment, one after the other, and the times in which a segment gave nothing. Calls
 * of one segment do not wait for those of another.
 */
@SuppressWarnings("try")
final class SegmentLoad implements AutoCloseable {
    private static final int POOLS_MAX = 256;
    /** Told one by one: what a subscriber would notice. */
    private static final long LONG_MILLIS = 500;

    private final long began = System.nanoTime();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicLong answered = new AtomicLong();
    private final Map<String, Long> failures = new ConcurrentSkipListMap<>();
    private final Map<String, String> holders = new ConcurrentSkipListMap<>();
    private final Map<Integer, Workload.Pauses> pauses = new TreeMap<>();
    private final List<Thread> callers = new ArrayList<>();

    /** @param rate calls per second, of all segments together */
    SegmentLoad(NexusClient client, int rate) {
        StatusResponse status = client.status().join();
        int segments = status.getSegmentsCount() - 1; // without the meta group
        Map<Integer, String> pools = new TreeMap<>();
        for (int i = 0; i < POOLS_MAX && pools.size() < segments; i++) {
            PoolSpec spec = PoolSpec.newBuilder()
                    .setId("elastic-" + i)
                    .setCidr("10." + i + ".0.0/16")
                    .build();
            int segment = client.createPool(
                            CreatePoolRequest.newBuilder().setSpec(spec).build())
                    .join()
                    .getSegment();
            pools.putIfAbsent(segment, spec.getId());
        }
        long pauseNanos = segments * 1_000_000_000L / rate;
        pools.forEach((segment, pool) -> {
            Workload.Pauses own = new Workload.Pauses();
            pauses.put(segment, own);
            Thread caller = new Thread(() -> call(client, segment, pool, own, pauseNanos), "segment-" + segment);
            caller.setDaemon(true);
            callers.add(caller);
        });
        callers.forEach(Thread::start);
    }

    private void call(NexusClient client, int segment, String pool, Workload.Pauses own, long pauseNanos) {
        own.watch();
        for (int i = 0; !stopped.get(); i++) {
            long start = System.nanoTime();
            AllocateRequest request = AllocateRequest.newBuilder()
                    .setSubscriberId("s" + segment + "-" + i)
                    .setPoolId(pool)
                    .build();
            try {
                String ip = client.allocate(request).join().getIp();
                if (holders.putIfAbsent(ip, request.getSubscriberId()) != null) {
                    failures.merge("an address was given twice: " + ip, 1L, Long::sum);
                }
                own.acknowledged(start);
                answered.incrementAndGet();
            } catch (CompletionException e) {
                failures.merge(String.valueOf(e.getCause().getMessage()), 1L, Long::sum);
            }
            long took = System.nanoTime() - start;
            if (took > LONG_MILLIS * 1_000_000) {
                System.out.printf(
                        Locale.ROOT,
                        "[elastic] %.1f s after the load began: segment %d took %d ms%n",
                        (start - began) / 1e9,
                        segment,
                        took / 1_000_000);
            }
            LockSupport.parkNanos(pauseNanos - took);
        }
    }

    long answered() {
        return answered.get();
    }

    /** Returns the subscriber of each acknowledged address. */
    Map<String, String> holders() {
        return Map.copyOf(holders);
    }

    Map<String, Long> failures() {
        return Map.copyOf(failures);
    }

    /** Of the segment with the longest one. */
    long longestMillis() {
        return pauses.values().stream()
                .mapToLong(Workload.Pauses::longestMillis)
                .max()
                .orElse(0);
    }

    Map<Integer, Long> longestMillisOfEach() {
        Map<Integer, Long> each = new TreeMap<>();
        pauses.forEach((segment, own) -> each.put(segment, own.longestMillis()));
        return each;
    }

    @Override
    public void close() throws InterruptedException {
        stopped.set(true);
        for (Thread caller : callers) {
            caller.join();
        }
    }
}
