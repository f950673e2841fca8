package io.nexus.server.service.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.cluster.error.Problems;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.AllocationRequests;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Filters, pages and streams over one node's store. */
class QueriesTest {
    private static final AllocationFilter ALL = AllocationFilter.of("", "", "", 0);

    private final LocalCluster cluster = new LocalCluster();

    @BeforeEach
    void pools() {
        create("v4");
        create("other");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void create(String id) {
        String cidr = id.equals("v4") ? "10.0.0.0/24" : "10.1.0.0/24";
        cluster.pools
                .create(
                        NewPools.of(id, cidr, 0, "", List.of(), List.of(), "", 0, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
    }

    private void give(String pool, String subscriber, String gateway, String circuit, long ttl) {
        AllocateRequest request = AllocationRequests.allocate(subscriber, pool)
                .setTtlSeconds(ttl)
                .setGatewayId(gateway)
                .setCircuitId(circuit)
                .build();
        cluster.allocations.allocate(request, LocalCluster.deadline()).join();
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

    private List<String> subscribers(AllocationFilter filter) {
        List<String> all = new ArrayList<>();
        String token = "";
        do {
            Listing page = list(filter, 3, token).join();
            assertThat(page.allocations()).hasSizeLessThanOrEqualTo(3);
            page.allocations()
                    .forEach(holding -> all.add(holding.allocation().holder().subscriber()));
            token = page.next();
        } while (!token.isEmpty());
        return all;
    }

    private static void assertRefused(ThrowingCallable call, String field) {
        assertThatThrownBy(call)
                .satisfies(thrown -> assertThat(Problems.of(thrown).field()).isEqualTo(field));
    }

    @Test
    void list_byPoolGatewayCircuitAndEnd_tellsWhatFitsAll() {
        give("v4", "a", "bng-1", "1/1", 60);
        give("v4", "b", "bng-1", "1/2", 7_200);
        give("v4", "c", "bng-2", "1/1", 0);
        give("v4", "d", "", "", 30);
        give("other", "e", "bng-1", "1/1", 0);

        assertThat(subscribers(ALL)).containsExactlyInAnyOrder("a", "b", "c", "d", "e");
        assertThat(subscribers(AllocationFilter.of("v4", "", "", 0))).containsExactly("a", "b", "c", "d");
        assertThat(subscribers(AllocationFilter.of("", "bng-1", "", 0))).containsExactlyInAnyOrder("a", "b", "e");
        assertThat(subscribers(AllocationFilter.of("", "", "1/1", 0))).containsExactlyInAnyOrder("a", "c", "e");
        assertThat(subscribers(AllocationFilter.of("v4", "bng-1", "1/2", 0))).containsExactly("b");
        assertThat(subscribers(AllocationFilter.of("", "", "", 60))).containsExactly("a", "d");
        assertThat(subscribers(AllocationFilter.of("", "", "", 3_600))).containsExactly("a", "d");
        assertThat(subscribers(AllocationFilter.of("", "", "", 7_200))).containsExactly("a", "b", "d");
    }

    @Test
    void list_tellsPositionAndAge() {
        give("v4", "a", "", "", 0);

        Listing page = list(AllocationFilter.of("v4", "", "", 0), 0, "").join();

        assertThat(page.answeredBy()).isEqualTo(LocalCluster.NODE);
        assertThat(page.asOf()).hasSize(1);
        assertThat(page.asOf().get(0).seq()).isPositive();
    }

    @Test
    void list_withWhatCannotBe_namesTheField() {
        assertRefused(() -> list(ALL, 1_001, "").join(), "page_size");
        assertRefused(() -> list(ALL, -1, "").join(), "page_size");
        assertRefused(() -> list(ALL, 1, "next").join(), "page_token");
        assertRefused(() -> AllocationFilter.of("", "", "", -1), "expiring_within_seconds");
        assertRefused(() -> list(AllocationFilter.of("none", "", "", 0), 0, "").join(), "pool_id");
    }

    @Test
    void token_ofAnotherFilter_isRefused() {
        give("v4", "a", "", "", 0);
        give("v4", "b", "", "", 0);
        String token = list(ALL, 1, "").join().next();

        assertRefused(
                () -> list(AllocationFilter.of("", "bng-1", "", 0), 1, token).join(), "page_token");
    }

    @Test
    void token_ofAPoolThatWasCreatedAgain_isRefused_andGoesOnInAListOfAll() {
        AllocationFilter ofPool = AllocationFilter.of("other", "", "", 0);
        give("other", "a", "", "", 0);
        give("other", "b", "", "", 0);
        String token = list(ofPool, 1, "").join().next();
        String ofAll = list(ALL, 1, "").join().next();
        cluster.allocations
                .releaseAll("a", "other", Idempotency.NONE, LocalCluster.deadline())
                .join();
        cluster.allocations
                .releaseAll("b", "other", Idempotency.NONE, LocalCluster.deadline())
                .join();
        cluster.pools.delete("other", Idempotency.NONE, LocalCluster.deadline()).join();
        create("other");
        give("other", "new", "", "", 0);

        assertRefused(() -> list(ofPool, 1, token).join(), "page_token");
        assertThat(list(ALL, 10, ofAll).join().allocations()).hasSize(1);
    }

    @Test
    void stream_isOfOneMomentInEachPool() {
        for (int i = 0; i < 200; i++) {
            give("v4", "s" + i, "", "", 0);
        }
        List<String> told = new ArrayList<>();
        try (AllocationStream stream = stream(AllocationFilter.of("v4", "", "", 0))) {
            Listing page = stream.next().join();
            give("v4", "late", "", "", 0);
            page.allocations()
                    .forEach(holding -> told.add(holding.allocation().holder().subscriber()));
            assertThat(page.next()).isEmpty();
        }
        assertThat(told).hasSize(200).doesNotContain("late");
    }

    @Test
    void streams_areBounded_andEndWhenTheyAreClosed() {
        List<AllocationStream> open = new ArrayList<>();
        for (int i = 0; i < AllocationQueryService.STREAMS_MAX; i++) {
            open.add(stream(ALL));
        }
        assertThatThrownBy(() -> stream(ALL))
                .satisfies(thrown ->
                        assertThat(Problems.of(thrown).reason().name()).isEqualTo("OVERLOADED"));
        open.forEach(AllocationStream::close);
        open.get(0).close();

        stream(ALL).close();
    }

    @Test
    void streamsThatFail_takeNoPlace() {
        for (int i = 0; i <= AllocationQueryService.STREAMS_MAX; i++) {
            assertRefused(() -> stream(AllocationFilter.of("none", "", "", 0)), "pool_id");
        }
    }

    @Test
    void release_ofAGateway_isSeenAtOnceByEveryList() {
        for (int i = 0; i < 250; i++) {
            give("v4", "s" + i, i % 2 == 0 ? "bng-1" : "bng-2", "", 0);
        }
        var released = cluster.gateways
                .release("bng-1", "", "once", 0, LocalCluster.deadline())
                .join();

        assertThat(released.total()).isEqualTo(125);
        assertThat(released.pools()).extracting("poolId").containsExactly("v4");
        assertThat(subscribers(AllocationFilter.of("", "bng-1", "", 0))).isEmpty();
        assertThat(subscribers(ALL)).hasSize(125);
        give("v4", "again", "bng-1", "", 0);
        assertThat(cluster.gateways
                        .release("bng-1", "", "once", 0, LocalCluster.deadline())
                        .join()
                        .total())
                .isEqualTo(125);
        assertThat(subscribers(AllocationFilter.of("", "bng-1", "", 0))).containsExactly("again");
    }
}
