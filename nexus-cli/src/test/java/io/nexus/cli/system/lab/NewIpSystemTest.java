package io.nexus.cli.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.cli.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host vanishes without a TCP reset, and its node returns with its disk under the same name at a new IP address. */
class NewIpSystemTest {
    private static final Duration STARTUP = Duration.ofMinutes(2);
    private static final Duration CALL = Duration.ofSeconds(30);
    /** Generous for a busy machine. TCP alone keeps a silent connection for about a quarter of an hour. */
    private static final Duration RECONNECT = Duration.ofSeconds(20);

    private static final List<String> REPLICATED_POOLS = List.of("a", "b", "c");

    @Test
    void nodeReturnsAtNewIp_replicatesForwardsAndVotesAgain(@TempDir Path dir) throws Exception {
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        try (Lab lab = Lab.withHostNames(dir, new Lab.Setup(3, 0, launcher, 1, Map.of("NEXUS_SEGMENTS", "3")))) {
            assumeTrue(lab.machine().can(Ability.NAMESPACES), "needs root for network namespaces");
            LabNode first = lab.node(0);
            LabNode second = lab.node(1);
            LabNode moved = lab.node(2);
            LocalCluster cluster = lab.cluster();
            cluster.start();
            cluster.awaitReady(STARTUP, progress -> {});
            for (int i = 0; i < REPLICATED_POOLS.size(); i++) {
                createPool(first, REPLICATED_POOLS.get(i), "10.1." + i + ".0/24", "");
            }
            createPool(first, "on-first", "10.2.0.0/24", first.name());
            createPool(first, "on-moved", "10.2.1.0/24", moved.name());
            allocate(first, REPLICATED_POOLS, "before");
            assertThat(cluster.awaitConvergence(STARTUP))
                    .as("replicas are equal")
                    .isTrue();

            lab.namedNetwork().removeAddress(moved.number());
            moved.process().kill();
            allocate(first, REPLICATED_POOLS, "while-away");
            allocate(first, List.of("on-first"), "while-away");
            putRecord(first, "while-away");

            lab.namedNetwork().assignNewAddress(moved.number());
            moved.process().start();
            await("the node has started its Raft groups")
                    .atMost(STARTUP)
                    .ignoreException(CompletionException.class)
                    .until(() -> LocalCluster.status(moved.process()).getSegmentsList().stream()
                            .anyMatch(segment -> segment.getTerm() > 0));
            long started = System.nanoTime();
            assertThat(cluster.awaitConvergence(RECONNECT))
                    .as("the node has received the Raft logs and the feed")
                    .isTrue();
            System.out.println("[new IP] caught up after " + (System.nanoTime() - started) / 1_000_000 + " ms");

            allocate(first, List.of("on-moved"), "forwarded");
            putRecord(moved, "returned");
            awaitRecord(moved, "while-away");
            awaitRecord(first, "returned");
            assertThat(cluster.awaitConvergence(RECONNECT))
                    .as("the other nodes follow the feed of the node")
                    .isTrue();

            // Every election and every commit now needs the node that moved.
            first.process().kill();
            allocate(second, REPLICATED_POOLS, "quorum-with-moved");
        }
    }

    /** @param onlyOn the node of a single-replica pool; empty for a replicated pool */
    private static void createPool(LabNode via, String id, String cidr, String onlyOn) {
        try (NexusClient client = client(via)) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(id)
                                    .setCidr(cidr)
                                    .setReplicas(onlyOn.isEmpty() ? 0 : 1))
                            .setNode(onlyOn)
                            .build())
                    .join();
        }
    }

    private static void allocate(LabNode via, List<String> pools, String subscriber) {
        try (NexusClient client = client(via)) {
            for (String pool : pools) {
                client.allocate(AllocateRequest.newBuilder()
                                .setPoolId(pool)
                                .setSubscriberId(subscriber)
                                .build())
                        .join();
            }
        }
    }

    private static void putRecord(LabNode via, String id) {
        try (NexusClient client = client(via)) {
            client.records()
                    .putSubscriber(SubscriberConfig.newBuilder().setId(id).build(), "")
                    .join();
        }
    }

    private static void awaitRecord(LabNode node, String id) {
        try (NexusClient client = client(node)) {
            await(node.name() + " has record " + id)
                    .atMost(RECONNECT)
                    .ignoreException(CompletionException.class)
                    .until(() ->
                            client.records().getSubscriber(id).join().getId().equals(id));
        }
    }

    private static NexusClient client(LabNode node) {
        return new NexusClient(List.of(node.grpcAddress()), CALL);
    }
}
