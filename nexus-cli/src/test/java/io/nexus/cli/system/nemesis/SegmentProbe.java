package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Allocates and releases in every segment through chosen nodes, and measures each segment's longest time without an
 * allocation. Each segment has its own pool and thread. The nemesis' main load does not reach every segment.
 */
final class SegmentProbe implements AutoCloseable {
    private static final String POOL_PREFIX = "segment-probe-";
    private static final int MAX_POOLS = 256;
    private static final long INTERVAL_NANOS = 100_000_000;

    private final NexusClient client;
    private final Map<Integer, Workload.Pauses> pauses = new TreeMap<>();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private volatile boolean stopped;

    /**
     * Returns once every segment has allocated.
     *
     * @param timeout of a call; a call that hangs hides for this long that its segment has resumed
     */
    SegmentProbe(Scene scene, List<LabNode> nodes, Duration timeout) {
        Map<Integer, String> pools = poolsBySegment(scene.lab());
        this.client =
                scene.load().client(nodes.stream().map(LabNode::grpcAddress).toList(), timeout);
        String run = "probe-" + scene.report().steps() + "-";
        pools.forEach((segment, pool) -> {
            Workload.Pauses own = new Workload.Pauses();
            own.watch();
            pauses.put(segment, own);
            callers.add(CompletableFuture.runAsync(
                    () -> call(pool, run + segment + "-", own), task -> new Thread(task, pool).start()));
        });
        if (!Scene.await(Scene.READY, () -> pauses.values().stream().allMatch(own -> own.firstMillis() > 0))) {
            close();
            throw new AssertionError("Not every segment allocates before the fault: " + longestPauses());
        }
        pauses.values().forEach(Workload.Pauses::watch);
    }

    /** Creates pools until every segment has one. Later probes reuse them. */
    static Map<Integer, String> poolsBySegment(Lab lab) {
        try (NexusClient admin = lab.adminClient(lab.servers(), Duration.ofSeconds(20))) {
            int segments = admin.status().join().getSegmentsCount() - 1; // without the meta group
            List<Pool> existing = admin.listPools("").join().getPoolsList().stream()
                    .filter(pool -> pool.getSpec().getId().startsWith(POOL_PREFIX))
                    .toList();
            Map<Integer, String> pools = new TreeMap<>();
            existing.forEach(
                    pool -> pools.putIfAbsent(pool.getSegment(), pool.getSpec().getId()));
            for (int i = existing.size(); pools.size() < segments; i++) {
                if (i == MAX_POOLS) {
                    throw new AssertionError(MAX_POOLS + " pools cover only the segments " + pools.keySet());
                }
                PoolSpec.Builder spec = PoolSpec.newBuilder()
                        .setId(POOL_PREFIX + i)
                        .setCidr("100." + (64 + i / 16) + "." + (i % 16 * 16) + ".0/20");
                Pool pool = admin.createPool(
                                CreatePoolRequest.newBuilder().setSpec(spec).build())
                        .join();
                pools.putIfAbsent(pool.getSegment(), spec.getId());
            }
            return pools;
        }
    }

    private void call(String pool, String subscriberPrefix, Workload.Pauses own) {
        for (int i = 0; !stopped; i++) {
            long start = System.nanoTime();
            try {
                client.allocate(AllocateRequest.newBuilder()
                                .setSubscriberId(subscriberPrefix + i)
                                .setPoolId(pool)
                                .build())
                        .join();
                own.acknowledged(start);
                // The release does not delay the next allocation, and its failure only leaves an address in use.
                var unused = client.release(ReleaseRequest.newBuilder()
                        .setSubscriberId(subscriberPrefix + i)
                        .setPoolId(pool)
                        .build());
            } catch (CompletionException e) {
                // A failed call counts towards the pause.
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
    }

    /** Returns the longest pause of each segment in milliseconds, including one that has not ended. */
    Map<Integer, Long> longestPauses() {
        Map<Integer, Long> longest = new TreeMap<>();
        pauses.forEach((segment, own) -> longest.put(segment, own.longestMillis()));
        return longest;
    }

    @Override
    public void close() {
        stopped = true;
        try {
            callers.forEach(CompletableFuture::join);
        } finally {
            client.close();
        }
    }
}
