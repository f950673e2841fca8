package io.nexus.api.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.DeleteRecordRequest;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.PutSubscriberRequest;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.RecordServiceGrpc.RecordServiceBlockingStub;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.WatchRequest;
import io.nexus.server.local.LocalNodes;
import io.nexus.server.local.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes, and a watcher of their records whose wires to them are cut one after the other. */
final class RecordWatchIntegrationTest {
    private static final int NODES = 3;

    @TempDir
    static Path dir;

    @Test
    void watchOfRecords_goesOnAtAnyNode_withWhatItMissed() {
        try (LocalNodes nodes = new LocalNodes(NODES, dir)) {
            List<Wire> wires = IntStream.range(0, NODES)
                    .mapToObj(node -> new Wire(nodes.grpcPort(node)))
                    .toList();
            ClientSettings settings = ClientSettings.of(
                            wires.stream().map(Wire::address).toList(), Duration.ofSeconds(3))
                    .withoutLearningNodes();
            Heard heard = new Heard();
            WatchRequest filter =
                    WatchRequest.newBuilder().addPrefixes("/nexus/subscribers").build();
            put(nodes, 0, "s0");
            try (NexusClient client = new NexusClient(settings);
                    WatchFeed feed = client.watch(filter, heard)) {
                await(heard, Set.of("s0"));
                // With the end of the snapshot comes the token from which it goes on.
                Awaitility.await().atMost(60, TimeUnit.SECONDS).untilTrue(heard.complete);
                for (int round = 1; round <= NODES; round++) {
                    wires.forEach(Wire::cut);
                    put(nodes, round % NODES, "s" + round);
                    delete(nodes, (round + 1) % NODES, "s" + (round - 1));
                    wires.get((round + 2) % NODES).mend();
                    await(heard, Set.of("s" + round));
                }
                assertThat(feed).isNotNull();
            }
            assertThat(heard.snapshots).as("snapshots in all").hasValue(1);
            wires.forEach(Wire::close);
        }
    }

    @Test
    void watchOfASubscriber_tellsOfHisRecordsToo() {
        try (LocalNodes nodes = new LocalNodes(1, dir.resolve("alone"));
                NexusClient client =
                        new NexusClient(ClientSettings.of(List.of(nodes.grpcAddress(0)), Duration.ofSeconds(3)))) {
            Heard heard = new Heard();
            put(nodes, 0, "other");
            put(nodes, 0, "ann");
            WatchRequest filter =
                    WatchRequest.newBuilder().addSubscribers("ann").build();
            try (WatchFeed feed = client.watch(filter, heard)) {
                await(heard, Set.of("ann"));
                delete(nodes, 0, "ann");
                await(heard, Set.of());
                assertThat(feed).isNotNull();
            }
        }
    }

    private static void await(Heard heard, Set<String> subscribers) {
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(heard.keys)
                        .containsExactlyElementsOf(subscribers.stream()
                                .map(id -> "/nexus/subscribers/" + id + "/config")
                                .toList()));
    }

    private static void put(LocalNodes nodes, int node, String id) {
        SubscriberConfig config = SubscriberConfig.newBuilder().setId(id).build();
        at(
                nodes,
                node,
                stub -> stub.putSubscriber(
                        PutSubscriberRequest.newBuilder().setSubscriber(config).build()));
    }

    /** At a node that may not have heard of it yet. */
    private static void delete(LocalNodes nodes, int node, String id) {
        DeleteRecordRequest request = DeleteRecordRequest.newBuilder().setId(id).build();
        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .ignoreExceptions()
                .untilAsserted(() -> at(nodes, node, stub -> stub.deleteSubscriber(request)));
    }

    private static void at(LocalNodes nodes, int node, Consumer<RecordServiceBlockingStub> call) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(node))
                .usePlaintext()
                .build();
        try {
            call.accept(RecordServiceGrpc.newBlockingStub(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    private static final class Heard implements WatchListener {
        private final Set<String> keys = new ConcurrentSkipListSet<>();
        private final AtomicInteger snapshots = new AtomicInteger();
        private final AtomicBoolean complete = new AtomicBoolean();

        @Override
        public void snapshotBegins() {
            snapshots.incrementAndGet();
        }

        @Override
        public void snapshotEnds() {
            complete.set(true);
        }

        @Override
        public void put(KeyValue entry, @Nullable KeyValue previous) {
            keys.add(entry.getKey());
        }

        @Override
        public void delete(String key, @Nullable KeyValue previous) {
            keys.remove(key);
        }

        @Override
        public void progress(long stalenessMillis) {}

        @Override
        public void interrupted(String why) {}
    }
}
