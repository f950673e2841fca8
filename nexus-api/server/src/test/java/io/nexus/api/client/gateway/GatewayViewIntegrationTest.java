package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.server.local.Wire;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The outage behaviour that {@code docs/reference/java-client.md#the-class-gateway} describes. */
final class GatewayViewIntegrationTest extends WiredGateway {
    private static final String POOL = "homes";

    GatewayViewIntegrationTest() {
        super(POOL);
    }

    @Override
    void createPools(NexusClient direct) {
        createPool(direct, POOL, "100.64.0.0/16");
    }

    @Test
    void renewalOfWhatIsCached_worksWithoutTheCluster_andSaysHowOldItIs() {
        Allocation had = allocated(life + "walter");
        Holder walter = holder(life + "walter");
        await("its age is known", () -> gateway.find(walter).orElseThrow().ageMillis() >= 0);
        allCut();
        await("the gateway noticed", () -> !gateway.find(walter).orElseThrow().connected());

        Cached cached = gateway.find(walter).orElseThrow();
        assertThat(cached.allocation().getIp()).isEqualTo(had.getIp());
        assertThat(cached.left()).isBetween(Duration.ofSeconds(TTL - 120), Duration.ofSeconds(TTL));
        long age = cached.ageMillis();
        await("it grows older", () -> gateway.find(walter).orElseThrow().ageMillis() > age);

        Reply again = reply(gateway.allocate(allocate(life + "walter")));
        assertThat(((Reply.FromCache) again).cached().allocation()).isEqualTo(cached.allocation());
    }

    @Test
    void newAllocation_withAReachableOwner_works() {
        int owner = owner();
        IntStream.range(0, 3)
                .filter(node -> node != owner)
                .forEach(node -> wires.get(node).cut());
        assertThat(reply(gateway.allocate(allocate(life + "new")))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void newAllocation_withTheOwnerOutOfReach_butNotOfTheOthers_works() {
        wires.get(owner()).cut();
        assertThat(reply(gateway.allocate(allocate(life + "new")))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void newAllocation_withNobodyInReach_isQueued_inOrder_andDoneWhenTheClusterIsBack() {
        Allocation old = allocated(life + "mover");
        allCut();
        Reply released = reply(gateway.release(release(holder(life + "mover"))));
        Reply anew = reply(gateway.allocate(allocate(life + "mover")));
        Reply fresh = reply(gateway.allocate(allocate(life + "new")));
        assertThat(List.of(released, anew, fresh)).allMatch(Reply.Queued.class::isInstance);
        for (int i = 0; i < 2; i++) {
            assertThat(reply(gateway.allocate(allocate(life + "more-" + i)))).isInstanceOf(Reply.Queued.class);
        }
        Reply tooMany = reply(gateway.allocate(allocate(life + "too-many")));
        assertThat(((Reply.Refused) tooMany).reason()).isEqualTo(Reply.QUEUE_FULL);
        assertThat(gateway.queuedCount()).isEqualTo(5);

        wires.forEach(Wire::mend);
        assertThat(later(released)).extracting(Allocation::getGeneration).containsExactly(old.getGeneration());
        Allocation now = later(anew).get(0);
        assertThat(now.getGeneration()).as("given after the release").isGreaterThan(old.getGeneration());
        assertThat(later(fresh)).hasSize(1);
        await("nothing waits any more", () -> gateway.queuedCount() == 0);
        assertThat(held(life + "mover")).containsExactly(now.getIp());
    }

    @Test
    void withoutAMajority_allocationsAreQueued_lookupsGoOn_andAllIsDoneAfterwards() {
        Allocation had = allocated(life + "walter");
        int left = 0;
        await("the node that will be left has it", () -> nodes.level());
        nodes.stop(List.of(1, 2));
        long begin = System.nanoTime();
        assertThat(reply(gateway.allocate(allocate(life + "walter")))).isInstanceOf(Reply.FromCache.class);
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .as("the node that is left tries until the time is over; the customer does not wait for that")
                .isLessThan(TIMEOUT.dividedBy(2));
        Reply queued = reply(gateway.allocate(allocate(life + "new")));
        assertThat(queued).isInstanceOf(Reply.Queued.class);
        LookupResponse found =
                client.lookupBySubscriber(life + "walter", ReadAt.LOCAL).join();
        assertThat(found.getAllocations(0).getIp()).isEqualTo(had.getIp());
        assertThat(nodes.served(left, "nexus.v1.AllocationService/LookupBySubscriber"))
                .as("by the node that is left")
                .isPositive();

        nodes.start(1);
        nodes.start(2);
        nodes.awaitReady();
        Allocation given = later(queued).get(0);
        assertThat(held(life + "new")).containsExactly(given.getIp());
    }

    @Test
    void keptLeases_areRenewedByThemselves_andEndWithTheirRelease() {
        Holder holder = holder(life + "kept");
        reply(gateway.allocate(
                allocate(life + "kept").toBuilder().setTtlSeconds(8).build()));
        long end = gateway.find(holder).orElseThrow().allocation().getExpiresAt();
        gateway.keep(holder, 8);
        await(
                "it was renewed",
                () -> gateway.find(holder)
                        .filter(cached -> cached.allocation().getExpiresAt() > end)
                        .isPresent());
        reply(gateway.release(release(holder(life + "kept"))));
        assertThat(gateway.find(holder)).isEmpty();
        assertThat(gateway.keptCount()).isZero();
    }

    @Test
    void keptLease_endsWhileTheGatewayIsCutOff() {
        Holder holder = holder(life + "cut");
        allocated(allocate(holder.subscriber()).toBuilder().setTtlSeconds(8).build());
        CompletableFuture<Void> lost = gateway.keep(holder, 8);

        allCut();

        await("the lease has ended for the BNG", lost::isDone);
        assertThat(lost).isCompleted();
        assertThat(gateway.find(holder)).isEmpty();
    }

    /** More than are renewed at a time, and few looks until they end. */
    @Test
    void manyKeptLeases_areAllRenewedInTime() {
        GatewaySettings patient = GatewaySettings.of(List.of(POOL)).withRetryEvery(Duration.ofSeconds(4));
        try (Gateway many = new Gateway(client, patient)) {
            await("the cache is filled", many::isCurrent);
            Map<Holder, Long> ends = new HashMap<>();
            for (int i = 0; i < 250; i++) {
                Holder holder = holder(life + "many-" + i);
                reply(many.allocate(allocate(holder.subscriber()).toBuilder()
                        .setTtlSeconds(16)
                        .build()));
                ends.put(holder, many.find(holder).orElseThrow().allocation().getExpiresAt());
                many.keep(holder, 16);
            }
            await(
                    "all were renewed",
                    () -> ends.entrySet().stream()
                            .allMatch(lease -> many.find(lease.getKey())
                                    .filter(cached -> cached.allocation().getExpiresAt() > lease.getValue())
                                    .isPresent()));
        }
    }

    @Test
    void age_isToldHoweverMuchHappens() {
        Holder first = holder(life + "0");
        AtomicInteger others = new AtomicInteger();
        await("it is known", () -> {
            allocated(life + others.getAndIncrement()); // so that the watch is never quiet
            return gateway.find(first).orElseThrow().ageMillis() >= 0;
        });
    }

    @Test
    void allocateBehindARelease_isGivenWhatHoldsAfterwards() {
        Allocation had = allocated(life + "mover");
        var released = gateway.release(release(holder(life + "mover")));
        Allocation now = allocated(life + "mover");
        assertThat(reply(released)).isInstanceOf(Reply.Done.class);
        assertThat(now.getGeneration()).isGreaterThan(had.getGeneration());
        assertThat(held(life + "mover")).containsExactly(now.getIp());
    }

    @Test
    void changesByOthers_reachTheCache() {
        Holder holder = holder(life + "walter");
        try (NexusClient other = direct()) {
            Allocation given = other.allocate(allocate(life + "walter")).join().getAllocation();
            await("the gateway heard of it", () -> gateway.find(holder).isPresent());
            other.renew(RenewRequest.newBuilder()
                            .setSubscriberId(life + "walter")
                            .setPoolId(POOL)
                            .setTtlSeconds(2 * TTL)
                            .build())
                    .join();
            await(
                    "and of its renewal",
                    () -> gateway.find(holder).orElseThrow().left().compareTo(Duration.ofSeconds(TTL)) > 0);
            other.release(ReleaseRequest.newBuilder()
                            .setSubscriberId(life + "walter")
                            .setPoolId(POOL)
                            .setGeneration(given.getGeneration())
                            .build())
                    .join();
            await("and of its end", () -> gateway.find(holder).isEmpty());
        }
    }

    private int owner() {
        try (NexusClient direct = direct()) {
            String owner = direct.getPool(POOL).join().getOwner();
            String address = direct.status().join().getNodesList().stream()
                    .filter(node -> node.getNodeId().equals(owner))
                    .findFirst()
                    .orElseThrow()
                    .getGrpcAddr();
            return nodes.grpcAddresses().indexOf(address);
        }
    }
}
