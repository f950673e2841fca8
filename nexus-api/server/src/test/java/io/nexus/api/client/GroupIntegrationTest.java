package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two hundred callers of one group at once, on three real nodes, with its pools in different segments and the node that
 * owns its home stopped in between: as many leases as there are addresses, and nobody has two.
 */
final class GroupIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int CALLERS = 200;
    /** Of two /26 without network, broadcast and gateway. */
    private static final int ADDRESSES = 122;

    private static final int STOP_AFTER = 80;

    @TempDir
    Path dir;

    @Test
    void callersAtOnce_throughAFailover_getEachOneAddress_asManyAsThereAre() {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            try (NexusClient client = new NexusClient(ClientSettings.of(nodes.grpcAddresses(), TIMEOUT))) {
                Pool first = pool(client, "first", 0);
                Pool second = null;
                for (int i = 1; second == null; i++) {
                    Pool other = pool(client, "second-" + i, i);
                    second = other.getSegment() == first.getSegment() ? null : other;
                }
                List<String> pools = List.of("first", second.getSpec().getId());
                client.ask(
                                GroupServiceGrpc.getCreateGroupMethod(),
                                CreateGroupRequest.newBuilder()
                                        .setId("g")
                                        .addAllPools(pools)
                                        .build())
                        .join();
                int owner = nodeOf(nodes, client, first.getOwner());
                List<Allocation> given = callAll(client, () -> nodes.stop(owner));
                Set<String> addresses = new HashSet<>();
                Set<String> subscribers = new HashSet<>();
                Map<String, Integer> byPool = new HashMap<>();
                given.forEach(allocation -> {
                    addresses.add(allocation.getIp());
                    subscribers.add(allocation.getSubscriberId());
                    byPool.merge(allocation.getPoolId(), 1, Integer::sum);
                });
                assertThat(addresses).hasSize(ADDRESSES);
                assertThat(subscribers).hasSize(ADDRESSES);
                assertThat(byPool.keySet()).containsExactlyInAnyOrderElementsOf(pools);
                assertEachHasOne(client, subscribers);
            }
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** Every subscriber twice at once; whoever was refused asks again until all addresses are given. */
    private static List<Allocation> callAll(NexusClient client, Runnable halfway) {
        Map<String, Allocation> given = new HashMap<>();
        List<CompletableFuture<AllocateResponse>> calls = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            calls.add(client.allocate(request("s" + i)));
            calls.add(client.allocate(request("s" + i)));
            if (i == STOP_AFTER) {
                halfway.run();
            }
        }
        calls.forEach(call -> note(call, given));
        Awaitility.await("all addresses are given")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    for (int i = 0; i < CALLERS && given.size() < ADDRESSES; i++) {
                        if (!given.containsKey("s" + i)) {
                            note(client.allocate(request("s" + i)), given);
                        }
                    }
                    return given.size() == ADDRESSES;
                });
        return List.copyOf(given.values());
    }

    private static void note(CompletableFuture<AllocateResponse> call, Map<String, Allocation> given) {
        try {
            Allocation allocation = call.join().getAllocation();
            Allocation before = given.put(allocation.getSubscriberId(), allocation);
            assertThat(before == null ? allocation.getIp() : before.getIp())
                    .as("what %s was given", allocation.getSubscriberId())
                    .isEqualTo(allocation.getIp());
        } catch (CompletionException e) {
            assertThat(e.getCause()).isInstanceOf(NexusClientException.class);
            assertThat(((NexusClientException) e.getCause()).reason()).isEqualTo("POOL_EXHAUSTED");
        }
    }

    private static void assertEachHasOne(NexusClient client, Set<String> subscribers) {
        for (String subscriber : subscribers) {
            LookupRequest request = LookupRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setConsistency(ReadAt.OWNER.consistency())
                    .build();
            assertThat(client.lookupBySubscriber(request).join().getAllocationsList())
                    .as("what %s has", subscriber)
                    .hasSize(1);
        }
    }

    private static AllocateRequest request(String subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("g")
                .build();
    }

    private static Pool pool(NexusClient client, String id, int number) {
        PoolSpec spec = PoolSpec.newBuilder()
                .setId(id)
                .setCidr("10.7." + number + ".0/26")
                .build();
        return client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join();
    }

    private static int nodeOf(LocalNodes nodes, NexusClient client, String nodeId) {
        for (int node = 0; node < 3; node++) {
            try (NexusClient one = new NexusClient(List.of(nodes.grpcAddress(node)), TIMEOUT)) {
                if (one.status().join().getNodeId().equals(nodeId)) {
                    return node;
                }
            }
        }
        throw new AssertionError("no node " + nodeId);
    }
}
