package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Thousands of calls on streams to three real nodes, one of which goes and comes back. */
final class NexusStreamIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CALLS = 3_000;

    @TempDir
    static Path dir;

    private static LocalNodes nodes;

    @BeforeAll
    static void start() {
        nodes = new LocalNodes(3, dir);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        assertThat(nodes.fatalities()).isEmpty();
    }

    private static AllocateRequest request(int subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId("sub-" + subscriber)
                .setPoolId("homes")
                .build();
    }

    @Test
    void calls_areAnsweredOnce_whileANodeStops() {
        try (NexusClient client = new NexusClient(ClientSettings.of(nodes.grpcAddresses(), TIMEOUT));
                NexusStream stream = client.stream()) {
            Pool pool = client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/16"))
                            .build())
                    .join();
            int owner = owner(client, pool);
            Map<Integer, CompletableFuture<AllocateResponse>> given = new TreeMap<>();
            for (int i = 0; i < CALLS; i++) {
                given.put(i, stream.allocate(request(i)));
                if (i == CALLS / 2) {
                    given.get(0).join();
                    nodes.stop(owner);
                }
            }
            Map<Integer, String> addresses = new TreeMap<>();
            given.forEach((subscriber, answer) -> {
                assertThat(answer.join().getCreated()).as("sub-%d", subscriber).isTrue();
                addresses.put(subscriber, answer.join().getIp());
            });
            assertThat(new HashSet<>(addresses.values())).as("no address twice").hasSize(CALLS);

            List<CompletableFuture<LookupResponse>> found = new ArrayList<>();
            for (int i = 0; i < CALLS; i++) {
                found.add(stream.lookupBySubscriber(
                        LookupRequest.newBuilder().setSubscriberId("sub-" + i).build()));
            }
            for (int i = 0; i < CALLS; i++) {
                assertThat(found.get(i).join().getAllocations(0).getIp()).isEqualTo(addresses.get(i));
            }
            nodes.start(owner);
            nodes.awaitReady();
        }
    }

    @Test
    void refusals_areThoseOfSingleCalls() {
        try (NexusClient client = new NexusClient(ClientSettings.of(nodes.grpcAddresses(), TIMEOUT));
                NexusStream stream = client.stream()) {
            Outcome<AllocateResponse> noPool = Outcome.of(stream.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId("a")
                            .setPoolId("none")
                            .build()))
                    .join();
            assertThat(noPool)
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            refused -> assertThat(refused.reason()).isEqualTo("NO_SUCH_POOL"));
            Set<String> reasons = new HashSet<>();
            stream.release(ReleaseRequest.newBuilder().setSubscriberId("a").build())
                    .handle((answer, thrown) -> reasons.add(((NexusClientException) thrown).reason()))
                    .join();
            assertThat(reasons).containsExactly("INVALID_FIELD");
        }
    }

    private static int owner(NexusClient client, Pool pool) {
        for (int node = 0; node < 3; node++) {
            try (NexusClient one = new NexusClient(List.of(nodes.grpcAddress(node)), TIMEOUT)) {
                if (one.status().join().getNodeId().equals(pool.getOwner())) {
                    return node;
                }
            }
        }
        throw new AssertionError(
                "no node owns " + pool + " of " + client.status().join());
    }
}
