package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.local.LocalRouter;
import io.nexus.server.service.LifeTruth.Has;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.StoreReader;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Pools that come, grow, go and come again, some in another segment, some out of a backup, while their subscribers come
 * and go: by the real services of three nodes over the real engines, in one thread. What is asked of the logs is decided in
 * any order, some of it again much later; answers get lost; each node hears of each segment and of the catalogue when
 * it likes, but the owner of a segment at once. Holds everything against {@link LifeTruth} and {@link LifeCallers}.
 */
final class LifeWorld {
    private static final int SEGMENTS = 3;
    private static final int TURNS = 130;
    private static final int RESTORES_MAX = 50;
    private static final List<String> POOLS = List.of("homes", "offices", "guests", "things");
    private static final List<String> CIDRS = List.of("10.0.0.0/29", "10.0.0.8/29", "10.0.0.0/29", "10.0.0.0/28");
    private static final List<String> SUBSCRIBERS = List.of("ann", "bob", "eve", "joe", "kim", "lea", "max", "zoe");
    private static final List<Prefix> ADDRESSES = IntStream.range(0, 16)
            .mapToObj(i -> TestLog.prefix("10.0.0." + i + "/32"))
            .toList();

    private final SplittableRandom random;
    private final LifeTruth truth;
    private final List<LifeNode> nodes = new ArrayList<>();
    private final InMemoryNodeStore authority = new InMemoryNodeStore(new NexusIndexRule());
    final LifeCallers callers = new LifeCallers();
    private final ShuffledRouter router;
    private long clockMillis = 1_790_000_000_000L;
    private @Nullable LifeBackup backup;

    LifeWorld(SplittableRandom random, @Nullable LifeFlaw flaw) {
        this.random = random;
        truth = new LifeTruth(authority, SEGMENTS);
        LocalRouter log = new LocalRouter(authority, SEGMENTS, () -> clockMillis, Runnable::run);
        CommandRouter seen = flaw == null ? log : flaw.around(log, authority);
        router = new ShuffledRouter(seen, random);
        for (int i = 0; i < 3; i++) {
            nodes.add(new LifeNode(
                    plan(),
                    router,
                    directory -> flaw == null ? directory : flaw.around(directory),
                    () -> clockMillis * 1_000_000,
                    new OwnersWord()));
        }
        log.steps(step -> {
            truth.changed(step.stream());
            nodes.forEach(node -> node.hear(step));
            owner(step.stream()).apply(step.stream());
        });
        log.submit(0, 1, new Command.FoundCluster(plan()), Long.MAX_VALUE).join();
    }

    private static ClusterPlan plan() {
        return new ClusterPlan(
                1,
                "c",
                List.of(new NodeEntry("n", "n", "h:2", "h:3", "h:0", "h:1")),
                SEGMENTS,
                42,
                1,
                150,
                Collections.nCopies(SEGMENTS + 1, List.of("n")));
    }

    private LifeNode owner(int segment) {
        return nodes.get(segment % nodes.size());
    }

    /* --------------- what happens --------------- */

    void run() {
        for (int turn = 0; turn < TURNS; turn++) {
            clockMillis += 1_001 + random.nextInt(1_000);
            ask(pick(nodes));
            if (random.nextInt(4) == 0) {
                endShrinking(pick(nodes));
            }
            for (int i = random.nextInt(10); i > 0 && !router.isIdle(); i--) {
                router.step();
                callers.check(truth);
            }
            for (int i = random.nextInt(6); i > 0; i--) {
                feed(pick(nodes), random.nextInt(SEGMENTS + 1));
            }
            ADDRESSES.forEach(this::askOwners);
        }
    }

    private CompletableFuture<?> ask(LifeNode node) {
        List<String> there = node.pools.list("", node.context()).stream()
                .map(view -> view.entry().spec().id())
                .toList();
        String pool = pick(there.isEmpty() || random.nextInt(4) == 0 ? POOLS : there);
        String subscriber = pick(SUBSCRIBERS);
        int kind = random.nextInt(40);
        if (kind < 8) {
            return callers.create(node, pool(pick(POOLS), pick(CIDRS)));
        } else if (kind < 14) {
            SUBSCRIBERS.forEach(each -> callers.release(node, each, pool));
            return callers.delete(node, pool);
        } else if (kind < 16) {
            Requests.PoolChange wider = new Requests.PoolChange(pool(pool, "10.0.0.0/28"), Set.of("cidr"), false, null);
            return callers.note("grow", node.pools.update(wider, Idempotency.NONE, node.context()));
        } else if (kind < 18) {
            String part = "10.0.0." + 4 * random.nextInt(4) + "/30";
            Requests.PoolChange narrower = new Requests.PoolChange(pool(pool, part), Set.of("cidr"), false, null);
            return callers.note("shrink", node.pools.update(narrower, Idempotency.NONE, node.context()));
        } else if (kind < 31) {
            return callers.allocate(node, subscriber, pool);
        } else if (kind < 38) {
            return callers.release(node, subscriber, pool);
        } else if (kind == 38 || backup == null) {
            backup = backup(node);
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<?>> pools = backup.restore(node);
        pools.forEach(restored -> callers.note("restore", restored));
        return CompletableFuture.allOf(pools.toArray(CompletableFuture[]::new));
    }

    /** As a node's watch would, whatever that node knows. */
    private void endShrinking(LifeNode node) {
        for (PoolService.PoolView pool : node.pools.list("", node.context())) {
            if (pool.entry().spec().extent().shrinksTo() != null) {
                callers.note(
                        "give up",
                        node.shrinking.tryComplete(pool.entry(), node.context()).thenAccept(done -> {
                            if (done) {
                                callers.seen.merge("gave up", 1, Integer::sum);
                            }
                        }));
            }
        }
    }

    private static PoolSpec pool(String id, String cidr) {
        return NewPools.of(id, cidr, 0, "", List.of(), List.of(), "", 0, Map.of());
    }

    private void feed(LifeNode node, int segment) {
        if (random.nextInt(30) == 0) {
            node.install(authority.segment(segment));
        } else if (!node.apply(segment)) {
            return;
        }
        node.check(truth, SUBSCRIBERS, ADDRESSES);
    }

    private static LifeBackup backup(LifeNode node) {
        List<SegmentStore> copies = new ArrayList<>();
        for (int segment = 1; segment <= SEGMENTS; segment++) {
            copies.add(node.copy(segment));
        }
        return LifeBackup.of(copies);
    }

    /* --------------- what owners say --------------- */

    /** What a service hears that asks the owners. */
    private final class OwnersWord extends NoLookups {
        @Override
        public CompletableFuture<LookupResult> byAddress(
                String space, Prefix address, ReadConsistency demand, CallContext context) {
            List<Allocation> found = new ArrayList<>();
            for (int segment = 1; segment <= SEGMENTS; segment++) {
                owner(segment)
                        .reader
                        .read(LifeNode.byAddress(address), Set.of(segment))
                        .values()
                        .forEach(found::addAll);
            }
            return CompletableFuture.completedFuture(new LookupResult(found, List.of()));
        }
    }

    /** One owner may say "nobody" for all where its pool is open; else they say so together. */
    private void askOwners(Prefix address) {
        List<Has> holders =
                truth.now().stream().filter(has -> has.prefix().equals(address)).toList();
        List<Has> found = new ArrayList<>();
        for (int segment = 1; segment <= SEGMENTS; segment++) {
            StoreReader reader = owner(segment).reader;
            List<Has> own = owner(segment).found(LifeNode.byAddress(address), Set.of(segment));
            found.addAll(own);
            if (own.isEmpty() && reader.isPoolOpen(LifeNode.byAddress(address), segment)) {
                assertThat(holders)
                        .as("the owner of segment %d says that nobody has %s", segment, address)
                        .isEmpty();
            }
        }
        assertThat(found).as("who has %s, say the owners", address).isEqualTo(holders);
    }

    /* --------------- the end --------------- */

    /** Everything is decided and heard: then all nodes say the same, and whatever is wanted can be had. */
    void settle() {
        decideAll();
        for (LifeNode node : nodes) {
            for (int segment = 0; segment <= SEGMENTS; segment++) {
                while (node.apply(segment)) {
                    node.check(truth, SUBSCRIBERS, ADDRESSES);
                }
            }
        }
        for (LifeNode node : nodes) {
            for (Prefix address : ADDRESSES) {
                assertThat(node.found(LifeNode.byAddress(address), Set.of(1, 2, 3)))
                        .isEqualTo(truth.now().stream()
                                .filter(has -> has.prefix().equals(address))
                                .toList());
            }
        }
    }

    private void decideAll() {
        while (!router.isIdle()) {
            router.step();
            callers.check(truth);
        }
    }

    /* --------------- backups --------------- */

    /** Of everything, as all nodes have it in the end. */
    LifeBackup backup() {
        return backup(nodes.get(0));
    }

    /** Tried again until no answer was lost. */
    void restore(LifeBackup from) {
        List<Throwable> problems = new ArrayList<>();
        for (int tries = 0; tries < RESTORES_MAX; tries++) {
            List<CompletableFuture<?>> calls = from.restore(pick(nodes));
            decideAll();
            problems.clear();
            calls.forEach(call -> call.exceptionally(problem -> {
                problems.add(problem);
                return null;
            }));
            if (problems.isEmpty()) {
                settle();
                return;
            }
        }
        assertThat(problems).as("of the last of %d restores", RESTORES_MAX).isEmpty();
    }

    /** Who has what in which pool. */
    Set<String> addresses() {
        return truth.now().stream()
                .map(has -> has.subscriber() + " has " + has.prefix() + " of " + has.pool())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
