package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.KeyEntry;
import io.nexus.api.v1.ListKeysRequest;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RingSegment;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A fourth node adds a ring segment after a single-replica one. The tests continue what clients have begun before that. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(120)
final class RingGrowthIntegrationTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final List<Integer> ALL_NODES = List.of(0, 1, 2, 3);
    private static final String PREFIX = "/nexus/allocations/by-pool";
    private static final WatchRequest WATCH =
            WatchRequest.newBuilder().addPrefixes(PREFIX).build();
    private static final String NEW_POOL = "p4";

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Iterator<WatchResponse>> openWatches = new ArrayList<>();
    private LocalNodes nodes;
    private NexusClient client;
    private String resumeToken;
    private String tableToken;
    private String surveyToken;
    private AllocateResponse earlier;
    private AllocateResponse later;

    @BeforeAll
    void grow(@TempDir Path dir) {
        nodes = new LocalNodes(3, 4, dir, Map.of("NEXUS_SEGMENTS", "auto"));
        client = new NexusClient(ClientSettings.of(List.of(nodes.grpcAddress(0)), LIMIT));
        for (int pool = 0; pool < 3; pool++) {
            create(pool, 0);
        }
        assertThat(create(3, 1)).isEqualTo(4);
        earlier = allocate("p0", "early");
        await().atMost(LIMIT).until(nodes::level);
        for (int node = 0; node < 3; node++) {
            openWatches.add(watch(node, WATCH));
            resumeToken = openWatches.get(node).next().getResumeToken();
        }
        tableToken = sync(null).getTableToken();
        sync(TablePage.newBuilder().setToken(tableToken).addSessions(earlier.getAllocation()));
        surveyToken = client.ask(
                        BngServiceGrpc.getCompareListingMethod(),
                        listing("SURVEY").build())
                .join()
                .getToken();

        String joinToken = client.ask(
                        ClusterServiceGrpc.getCreateJoinTokenMethod(), CreateJoinTokenRequest.getDefaultInstance())
                .join()
                .getToken();
        nodes.join(3, joinToken, 0);
        await().atMost(LIMIT).until(() -> client.hashring().join().getSegmentCount() == 4);
        assertThat(create(4, 0)).isEqualTo(5);
        later = allocate(NEW_POOL, "late");
        await().atMost(LIMIT).until(nodes::level);
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        client.close();
        nodes.close();
    }

    @Test
    void openWatches_deliverTheChangesOfTheNewSegment() {
        assertThat(openWatches)
                .allSatisfy(watch -> assertThat(nextChange(watch)).isEqualTo("late"));
    }

    @Test
    void olderResumeToken_deliversTheChangesOfTheNewSegment() throws IOException, InterruptedException {
        for (int node = 0; node < 3; node++) {
            assertThat(nextChange(watch(
                            node, WATCH.toBuilder().setResumeToken(resumeToken).build())))
                    .isEqualTo("late");
        }
        URI uri = URI.create("http://127.0.0.1:" + (nodes.grpcPort(0) + 1) + "/api/v1/watch?prefix=" + PREFIX
                + "&since=" + resumeToken);
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> line.contains("\"late\"") || line.contains("resync"))
                            .findFirst())
                    .hasValueSatisfying(line -> assertThat(line).contains("\"late\""));
        }
    }

    @Test
    void consistencyTokensAndKeyTree_coverBothSegmentsOnEveryNode() {
        nodes.awaitReady();
        for (int node : ALL_NODES) {
            try (NexusClient one = new NexusClient(ClientSettings.only(List.of(nodes.grpcAddress(node)), LIMIT))) {
                for (AllocateResponse write : List.of(earlier, later)) {
                    Allocation lease = write.getAllocation();
                    assertThat(one.lookupBySubscriber(lease.getSubscriberId(), ReadAt.atLeast(write.getToken()))
                                    .join()
                                    .getAllocationsList())
                            .map(Allocation::getIp)
                            .containsExactly(lease.getIp());
                    ListKeysRequest keys = ListKeysRequest.newBuilder()
                            .setPrefix(PREFIX + "/" + lease.getPoolId())
                            .build();
                    assertThat(one.listKeys(keys).join().getEntriesList())
                            .map(KeyEntry::getKey)
                            .anyMatch(key -> key.contains(lease.getIp()));
                }
            }
        }
    }

    @Test
    void tableInProgress_isCompleted_andEndsNoSessionOfTheNewSegment() {
        SyncGatewayResponse last =
                sync(TablePage.newBuilder().setToken(tableToken).setNumber(1).setLast(true));

        assertThat(last.getEndList()).isEmpty();
        assertThat(client.lookupBySubscriber("late", ReadAt.OWNER).join().getFound())
                .isTrue();
        TablePage.Builder next = TablePage.newBuilder()
                .setToken(sync(null).getTableToken())
                .setLast(true)
                .addSessions(earlier.getAllocation())
                .addSessions(later.getAllocation());
        assertThat(sync(next).getResult().getAgreed()).isEqualTo(2);
    }

    @Test
    void olderSurveyToken_stillCompletesARunOfTheTableTimer() {
        ListingRequest.Builder countIdle = listing("COUNT_IDLE")
                .setToken(surveyToken)
                .setPeriodSeconds(600)
                .addRadiusAttributes("Framed-IP-Address");

        client.ask(BngServiceGrpc.getApplyListingMethod(), countIdle.build()).join();

        assertThat(client.ask(
                                BngServiceGrpc.getCompareListingMethod(),
                                listing("SURVEY").build())
                        .join()
                        .getOptedIn())
                .isTrue();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void clientThatKnewTheSmallerRing_sendsWritesToTheLeaderOfTheNewSegment() {
        await().atMost(LIMIT).until(() -> {
            String leader = client.getPool(NEW_POOL).join().getOwner();
            int node = client.status().join().getNodesList().stream()
                    .filter(member -> member.getNodeId().equals(leader))
                    .mapToInt(member -> Integer.parseInt(member.getName().substring("node-".length())))
                    .findFirst()
                    .orElse(0);
            long before = nodes.served(node, "nexus.v1.AllocationService/Allocate");
            IntStream.range(0, 10).forEach(call -> allocate(NEW_POOL, "late"));
            return nodes.served(node, "nexus.v1.AllocationService/Allocate") == before + 10;
        });
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void addedSegment_survivesARestartOfAllNodes() {
        channels.forEach(ManagedChannel::shutdownNow);
        nodes.stop(ALL_NODES);
        ALL_NODES.forEach(nodes::start);
        nodes.awaitReady();

        assertThat(client.hashring().join().getSegmentsList())
                .filteredOn(RingSegment::getSingleReplica)
                .map(RingSegment::getSegment)
                .containsExactly(4);
        assertThat(allocate(NEW_POOL, "bob").getIp()).isNotEqualTo(later.getIp());
        assertThat(allocate(NEW_POOL, "late").getIp()).isEqualTo(later.getIp());
        assertThat(nodes.fatalities()).isEmpty();
    }

    /** Returns the new pool's segment. */
    private int create(int number, int replicas) {
        PoolSpec.Builder spec = PoolSpec.newBuilder()
                .setId("p" + number)
                .setCidr("10.0." + number + ".0/24")
                .setReplicas(replicas);
        return client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join()
                .getSegment();
    }

    private AllocateResponse allocate(String pool, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .setGatewayId("bng")
                        .build())
                .join();
    }

    private SyncGatewayResponse sync(TablePage.@Nullable Builder page) {
        SyncGatewayRequest.Builder request =
                SyncGatewayRequest.newBuilder().setGatewayId("bng").setProcessId("1");
        return client.syncGateway((page == null ? request : request.setTable(page)).build())
                .join();
    }

    private static ListingRequest.Builder listing(String step) {
        return ListingRequest.newBuilder().setBng("radius-bng").setStep(step);
    }

    private Iterator<WatchResponse> watch(int node, WatchRequest request) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(node))
                .usePlaintext()
                .build();
        channels.add(channel);
        return WatchServiceGrpc.newBlockingStub(channel).watch(request);
    }

    /** Returns the subscriber of the next change that is not about the earlier lease. */
    private static String nextChange(Iterator<WatchResponse> watch) {
        while (true) {
            WatchResponse event = watch.next();
            assertThat(event.hasResync()).as("%s", event).isFalse();
            for (Change change : event.getChanges().getChangesList()) {
                String subscriber = change.getEntry().getAllocation().getSubscriberId();
                if (!subscriber.equals("early")) {
                    return subscriber;
                }
            }
        }
    }
}
