package io.nexus.cluster.replication.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.crdt.Position;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter has applied the same log as the others, but has another seq. Nobody writes to the segment until that is found. */
final class IdleDivergenceIntegrationTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int VICTIM = 2;

    /** More than the later commands add, so that the repair has to go back to a lower seq. */
    private static final int SURPLUS = 10;

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void voterThatSkippedOrAddedAChange_isRepaired(boolean skips) {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            nodes.awaitReady();
            int segment = createPoolAndAllocate(nodes);
            await().atMost(LIMIT).until(nodes::level);
            if (skips) {
                nodes.stop(VICTIM);
                allocate(nodes, "bob");
                nodes.stop(List.of(0, 1));
                skipToTheOthers(segment);
            } else {
                nodes.stop(List.of(0, 1, VICTIM));
                raiseSeq(segment);
            }

            List.of(0, 1, VICTIM).forEach(nodes::start);

            await().atMost(LIMIT).until(() -> nodes.metric(VICTIM, "nexus_clset_divergence_total") == 1);
            // The repair begins with the next log entry, and a tick would take up to a minute.
            allocate(nodes, "carl");
            nodes.awaitReady();
            await().atMost(LIMIT).until(nodes::level);
            assertThat(nodes.metric(0, "nexus_clset_divergence_total")
                            + nodes.metric(1, "nexus_clset_divergence_total"))
                    .as("repairs of the correct replicas")
                    .isZero();
            try (NexusClient client = new NexusClient(ClientSettings.only(List.of(nodes.grpcAddress(VICTIM)), LIMIT))) {
                LookupRequest last = LookupRequest.newBuilder()
                        .setSubscriberId(skips ? "bob" : "ann")
                        .build();
                assertThat(client.lookupBySubscriber(last).join().getFound()).isTrue();
            }
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private void skipToTheOthers(int segment) {
        Position head = Stream.of(0, 1)
                .map(node -> position(node, segment))
                .max(Comparator.comparingLong(Position::index))
                .orElseThrow();
        try (RocksNodeStore store = open(VICTIM)) {
            SegmentStore replica = store.segment(segment);
            replica.advance(head.term(), head.index(), head.clockMillis());
            store.flush();
        }
    }

    private void raiseSeq(int segment) {
        try (RocksNodeStore store = open(VICTIM)) {
            SegmentStore replica = store.segment(segment);
            Position own = Objects.requireNonNull(replica.position());
            try (SegmentStore.Install install = replica.install()) {
                replica.scan(new byte[0], (key, value) -> {
                    install.put(key.clone(), value.clone());
                });
                install.finish(new Position(
                        segment,
                        own.incarnation(),
                        own.nonce(),
                        own.seq() + SURPLUS,
                        own.term(),
                        own.index(),
                        own.clockMillis(),
                        own.digest(),
                        own.live()));
            }
        }
    }

    private Position position(int node, int segment) {
        try (RocksNodeStore store = open(node)) {
            SegmentStore replica = store.segment(segment);
            return Objects.requireNonNull(replica.position());
        }
    }

    private RocksNodeStore open(int node) {
        return RocksNodeStore.open(
                dir.resolve("node-" + node).resolve("store"), new NexusIndexRule(), StoreOptions.DEFAULT);
    }

    private static int createPoolAndAllocate(LocalNodes nodes) {
        try (NexusClient client = new NexusClient(nodes.grpcAddresses(), LIMIT)) {
            Pool pool = client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24"))
                            .build())
                    .join();
            allocate(nodes, "ann");
            return pool.getSegment();
        }
    }

    private static void allocate(LocalNodes nodes, String subscriber) {
        try (NexusClient client =
                new NexusClient(ClientSettings.only(nodes.grpcAddresses().subList(0, VICTIM), LIMIT))) {
            client.allocate(AllocateRequest.newBuilder()
                            .setPoolId("p")
                            .setSubscriberId(subscriber)
                            .build())
                    .join();
        }
    }
}
