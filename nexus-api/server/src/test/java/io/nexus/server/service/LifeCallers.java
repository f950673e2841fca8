package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.LifeTruth.Has;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * What callers may rely on: who was told that he has an address has it until somebody asks for its end; he gets it
 * again when he asks again; and a pool whose creation was answered is there until somebody asks for its end.
 */
final class LifeCallers {
    private static final Set<Reason> NO_POOL = Set.of(Reason.NO_SUCH_POOL, Reason.POOL_SEALED);

    private final Map<String, Line> lines = new TreeMap<>();
    private final Map<String, Pool> pools = new TreeMap<>();
    private final List<String> wrong = new ArrayList<>();
    /** How often calls ended in which way. */
    final Map<String, Integer> seen = new TreeMap<>();

    /** What one subscriber does in one pool. */
    private static final class Line {
        private int ends;
        private int ending;
        private Has told;
    }

    private static final class Pool {
        private int ends;
        private int ending;
        private boolean isThere;
    }

    /* --------------- pools --------------- */

    CompletableFuture<?> create(LifeNode node, PoolSpec request) {
        Pool pool = pools.computeIfAbsent(request.getId(), id -> new Pool());
        int before = pool.ends;
        boolean wasEnding = pool.ending > 0;
        return note("create", node.pools.create(request, "", Idempotency.NONE, node.context()))
                .thenAccept(created -> {
                    if (pool.ends == before && !wasEnding) {
                        pool.isThere = true;
                    }
                });
    }

    CompletableFuture<?> delete(LifeNode node, String id) {
        Pool pool = pools.computeIfAbsent(id, any -> new Pool());
        pool.isThere = false;
        pool.ends++;
        pool.ending++;
        return note("delete", node.pools.delete(id, Idempotency.NONE, node.context()))
                .whenComplete((done, failure) -> pool.ending--);
    }

    <T> CompletableFuture<T> note(String what, CompletableFuture<T> call) {
        return call.whenComplete((done, failure) -> {
            String how =
                    failure == null ? "done" : Problems.of(failure).reason().name();
            seen.merge(what + " " + how, 1, Integer::sum);
        });
    }

    /* --------------- addresses --------------- */

    CompletableFuture<?> allocate(LifeNode node, String subscriber, String poolId) {
        Line line = line(subscriber, poolId);
        Pool pool = pools.computeIfAbsent(poolId, any -> new Pool());
        int before = line.ends;
        boolean wasEnding = line.ending > 0;
        boolean isThere = pool.isThere;
        int poolBefore = pool.ends;
        AllocateRequest request =
                AllocationRequests.allocate(subscriber, poolId).build();
        return note("allocate", node.allocations.allocate(request, node.context()))
                .whenComplete((granted, failure) -> {
                    if (granted != null && line.ends == before && !wasEnding) {
                        told(line, Has.of(granted.view().allocation()));
                    }
                    if (failure != null && isThere && pool.ends == poolBefore) {
                        Reason reason = Problems.of(failure).reason();
                        if (NO_POOL.contains(reason)) {
                            wrong.add(poolId + " is there, and " + subscriber + " hears " + reason);
                        }
                    }
                });
    }

    private void told(Line line, Has has) {
        if (line.told != null && !line.told.equals(has)) {
            wrong.add("told " + has + " after " + line.told);
        }
        line.told = has;
    }

    CompletableFuture<?> release(LifeNode node, String subscriber, String poolId) {
        Line line = line(subscriber, poolId);
        line.told = null;
        line.ends++;
        line.ending++;
        ReleaseRequest request = AllocationRequests.release(subscriber, poolId).build();
        return note("release", node.allocations.release(request, node.context()))
                .whenComplete((done, failure) -> {
                    // Who is told to come again still wants it: the command may be decided again, and be right then.
                    boolean isPostponed =
                            failure != null && Problems.of(failure).reason() == Reason.SEGMENT_RECOVERING;
                    line.ending -= isPostponed ? 0 : 1;
                });
    }

    private Line line(String subscriber, String poolId) {
        return lines.computeIfAbsent(subscriber + " in " + poolId, any -> new Line());
    }

    void check(LifeTruth truth) {
        assertThat(wrong).isEmpty();
        List<Has> told = lines.values().stream()
                .map(line -> line.told)
                .filter(has -> has != null)
                .toList();
        assertThat(truth.now()).as("what callers were told").containsAll(told);
    }
}
