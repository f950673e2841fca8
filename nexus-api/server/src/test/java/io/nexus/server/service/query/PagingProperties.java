package io.nexus.server.service.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.crdt.BaseSeed;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.AllocationRequests;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.statemachine.model.Allocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * A list that is read page by page while allocations come and go: what is there from the first page to the last is told
 * exactly once, and nothing that was not there at some moment.
 */
class PagingProperties {
    private static final int RUNS = 25;

    @Test
    void pages_whileEverythingChanges_tellWhatStaysExactlyOnce() {
        Long only = Long.getLong("seed");
        for (int run = 0; run < (only == null ? RUNS : 1); run++) {
            long seed = only == null ? BaseSeed.get() + run : only;
            try (LocalCluster cluster = new LocalCluster()) {
                new Run(cluster, new SplittableRandom(seed)).check();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("run it again with -Dseed=" + seed, e);
            }
        }
    }

    private static final class Run {
        private final LocalCluster cluster;
        private final SplittableRandom random;
        /** What is held now, as in a model: by pool and subscriber. */
        private final Map<String, Held> held = new HashMap<>();

        private final Set<String> ever = new HashSet<>();

        private record Held(String pool, String subscriber, String gateway, String address) {
            String name() {
                return pool + " " + address + " " + subscriber;
            }
        }

        Run(LocalCluster cluster, SplittableRandom random) {
            this.cluster = cluster;
            this.random = random;
            for (int pool = 0; pool < 5; pool++) {
                PoolSpec spec =
                        NewPools.of("p" + pool, "10." + pool + ".0.0/26", 0, "", List.of(), List.of(), "", 0, Map.of());
                cluster.pools
                        .create(spec, "", Idempotency.NONE, LocalCluster.deadline())
                        .join();
            }
        }

        void check() {
            for (int i = 0; i < 150; i++) {
                change();
            }
            AllocationFilter filter = AllocationFilter.of(
                    random.nextInt(3) == 0 ? "p" + random.nextInt(5) : "",
                    random.nextInt(3) == 0 ? "bng-1" : "",
                    "",
                    0);
            boolean streams = random.nextBoolean();
            Set<String> throughout = wanted(filter);
            ever.addAll(throughout);
            List<String> told = streams ? stream(filter, throughout) : pages(filter, throughout);
            assertThat(told).as("no place twice").doesNotHaveDuplicates();
            assertThat(told).containsAll(throughout);
            assertThat(ever).containsAll(told);
        }

        private CompletableFuture<Listing> list(AllocationFilter filter, int size, String token) {
            return cluster.queries.list(
                    filter,
                    new AllocationQueryService.PageRequest(size, token),
                    Requests.Freshness.ANY,
                    LocalCluster.deadline());
        }

        private AllocationStream stream(AllocationFilter filter) {
            return cluster.queries.stream(filter, "", Requests.Freshness.ANY, LocalCluster.deadline())
                    .join();
        }

        private List<String> pages(AllocationFilter filter, Set<String> throughout) {
            List<String> told = new ArrayList<>();
            String token = "";
            do {
                Listing page = list(filter, random.nextInt(1, 30), token).join();
                page.allocations().forEach(holding -> told.add(name(holding)));
                token = page.next();
                changeSome(filter, throughout);
            } while (!token.isEmpty());
            return told;
        }

        /** Of one pool a stream tells one moment, so nothing that came later is in it, or it is of a later pool. */
        private List<String> stream(AllocationFilter filter, Set<String> throughout) {
            List<String> told = new ArrayList<>();
            try (AllocationStream stream = stream(filter)) {
                String token;
                do {
                    Listing page = stream.next().join();
                    page.allocations().forEach(holding -> told.add(name(holding)));
                    token = page.next();
                    changeSome(filter, throughout);
                } while (!token.isEmpty());
            }
            return told;
        }

        private void changeSome(AllocationFilter filter, Set<String> throughout) {
            for (int i = random.nextInt(12); i > 0; i--) {
                change();
                Set<String> now = wanted(filter);
                ever.addAll(now);
                throughout.retainAll(now);
            }
        }

        private Set<String> wanted(AllocationFilter filter) {
            return held.values().stream()
                    .filter(one -> filter.poolId() == null || filter.poolId().equals(one.pool))
                    .filter(one ->
                            filter.gateway().isEmpty() || filter.gateway().equals(one.gateway))
                    .map(Held::name)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        private void change() {
            String pool = "p" + random.nextInt(5);
            String subscriber = "s" + random.nextInt(40);
            Held before = held.get(pool + subscriber);
            if (random.nextInt(40) == 0) {
                String gateway = gateway();
                cluster.gateways
                        .release(gateway, pool, "", 0, LocalCluster.deadline())
                        .join();
                held.values().removeIf(one -> one.pool.equals(pool) && one.gateway.equals(gateway));
            } else if (before != null) {
                ReleaseRequest release =
                        AllocationRequests.release(subscriber, pool).build();
                cluster.allocations.release(release, LocalCluster.deadline()).join();
                held.remove(pool + subscriber);
            } else {
                String gateway = gateway();
                AllocateRequest allocate = AllocationRequests.allocate(subscriber, pool)
                        .setGatewayId(gateway)
                        .setCircuitId("1/" + random.nextInt(3))
                        .build();
                Allocation given = cluster.allocations
                        .allocate(allocate, LocalCluster.deadline())
                        .join()
                        .view()
                        .allocation();
                held.put(
                        pool + subscriber,
                        new Held(pool, subscriber, gateway, given.prefix().toString()));
            }
        }

        private String gateway() {
            return "bng-" + random.nextInt(3);
        }

        private static String name(AllocationView holding) {
            Allocation allocation = holding.allocation();
            return allocation.poolId() + " " + allocation.prefix() + " "
                    + allocation.holder().subscriber();
        }
    }
}
