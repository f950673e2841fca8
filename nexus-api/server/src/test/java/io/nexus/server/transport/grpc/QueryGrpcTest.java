package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.api.client.NexusCatalogue;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.GatewayServiceGrpc;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.RenewAllRequest;
import io.nexus.crdt.Token;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists, streams and the release of a gateway over gRPC. */
final class QueryGrpcTest {
    private static final int HELD = 1_200;

    private final LocalCluster cluster = new LocalCluster();
    private GrpcServer server;
    private NexusClient client;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = LoopbackGrpc.serve(
                cluster,
                new AllocationEndpoint(cluster.allocations, cluster.lookupService),
                new PoolEndpoint(cluster.pools, cluster.lookupService),
                new QueryEndpoint(cluster.queries),
                new GatewayEndpoint(cluster.gateways),
                new GroupEndpoint(cluster.catalogue.groups(), cluster.pools),
                new IspEndpoint(cluster.catalogue.isps()));
        server.reportServing(() -> true);
        client = new NexusClient(List.of("127.0.0.1:" + server.port()), Duration.ofSeconds(10));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        PoolSpec spec = PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/20").build();
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
        List<CompletableFuture<?>> given = new ArrayList<>();
        for (int i = 0; i < HELD; i++) {
            given.add(client.allocate(AllocateRequest.newBuilder()
                    .setSubscriberId("s" + i)
                    .setPoolId("p")
                    .setGatewayId(i % 3 == 0 ? "bng-1" : "bng-2")
                    .setTtlSeconds(600 + i)
                    .build()));
        }
        CompletableFuture.allOf(given.toArray(CompletableFuture[]::new)).join();
    }

    @AfterEach
    void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        client.close();
        server.close();
        cluster.close();
    }

    @Test
    void list_isReadPageByPage() {
        Set<String> told = new HashSet<>();
        ListAllocationsRequest.Builder request = ListAllocationsRequest.newBuilder()
                .setPoolId("p")
                .setExpiringWithinSeconds(1_000)
                .setPageSize(100);
        String token = "";
        do {
            ListAllocationsResponse page = client.ask(
                            QueryServiceGrpc.getListAllocationsMethod(),
                            request.setPageToken(token).build())
                    .join();
            for (Allocation one : page.getAllocationsList()) {
                assertThat(told.add(one.getSubscriberId())).isTrue();
            }
            assertThat(page.getAsOfCount()).isEqualTo(1);
            token = page.getNextPageToken();
        } while (!token.isEmpty());

        assertThat(told).hasSize(401);
    }

    @Test
    void stream_isReadAsFastAsTheCallerTakesIt() throws Exception {
        OneByOne reader = new OneByOne();
        QueryServiceGrpc.newStub(channel)
                .streamAllocations(
                        ListAllocationsRequest.newBuilder()
                                .setGatewayId("bng-2")
                                .build(),
                        reader);

        reader.done.get(20, TimeUnit.SECONDS);

        assertThat(reader.told).hasSize(HELD * 2 / 3).doesNotHaveDuplicates();
        assertThat(reader.pages).isGreaterThan(1);
    }

    @Test
    void stream_thatIsCancelled_givesItsPlaceBack() throws Exception {
        for (int i = 0; i < 3 * io.nexus.server.service.query.AllocationQueryService.STREAMS_MAX; i++) {
            OneByOne reader = new OneByOne();
            reader.cancelsAfterFirst = true;
            QueryServiceGrpc.newStub(channel).streamAllocations(ListAllocationsRequest.getDefaultInstance(), reader);
            reader.done.handle((all, thrown) -> thrown).get(20, TimeUnit.SECONDS);
        }

        stream_isReadAsFastAsTheCallerTakesIt();
    }

    @Test
    void release_ofAGateway_answersHowMany() {
        var released = client.ask(
                        GatewayServiceGrpc.getReleaseGatewayMethod(),
                        ReleaseGatewayRequest.newBuilder()
                                .setGatewayId("bng-1")
                                .setRequestId("r1")
                                .build())
                .join();

        assertThat(released.getReleased()).isEqualTo(HELD / 3);
        assertThat(released.getPools(0).getPoolId()).isEqualTo("p");
        assertThat(released.getPools(0).getToken()).isNotEmpty();
    }

    @Test
    void freshness_isDemandedOfListsAndPools() {
        PoolSpec spec =
                PoolSpec.newBuilder().setId("young").setCidr("10.7.0.0/24").build();
        String token = client.createPool(
                        CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join()
                .getToken();
        ListAllocationsRequest list = ListAllocationsRequest.newBuilder()
                .setPoolId("young")
                .setConsistency(new ReadAt(token, 1, true).consistency())
                .build();
        client.ask(QueryServiceGrpc.getListAllocationsMethod(), list).join();
        assertDemanded(token, 1);
        QueryServiceGrpc.newBlockingStub(channel)
                .streamAllocations(list.toBuilder()
                        .setConsistency(new ReadAt(token, 2, true).consistency())
                        .build())
                .forEachRemaining(page -> assertThat(page.getAllocationsCount()).isZero());
        assertDemanded(token, 2);
        client.getPool(GetPoolRequest.newBuilder()
                        .setId("young")
                        .setConsistency(new ReadAt(token, 3, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 3);
        client.listPools(ListPoolsRequest.newBuilder()
                        .setConsistency(new ReadAt(token, 4, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 4);
    }

    @Test
    void freshness_isDemandedOfGroupsAndIsps() {
        NexusCatalogue catalogue = client.catalogue();
        catalogue.createGroup("all", List.of("p")).join();
        Isp acme = Isp.newBuilder().setId("acme").addPools("all").build();
        String token = catalogue
                .putIsp(PutIspRequest.newBuilder().setIsp(acme).build())
                .join()
                .getToken();
        catalogue
                .getGroup(GetGroupRequest.newBuilder()
                        .setId("all")
                        .setConsistency(new ReadAt(token, 1, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 1);
        catalogue
                .listGroups(ListGroupsRequest.newBuilder()
                        .setConsistency(new ReadAt(token, 2, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 2);
        catalogue
                .getIsp(GetIspRequest.newBuilder()
                        .setId("acme")
                        .setConsistency(new ReadAt(token, 3, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 3);
        catalogue
                .listIsps(ListIspsRequest.newBuilder()
                        .setConsistency(new ReadAt(token, 4, true).consistency())
                        .build())
                .join();
        assertDemanded(token, 4);
    }

    private void assertDemanded(String token, long maxStalenessMillis) {
        assertThat(cluster.lookups.lastDemand())
                .isEqualTo(new ReadConsistency(Token.decode(token).orElseThrow(), maxStalenessMillis, true));
    }

    @Test
    void allOfASubscriber_isRenewed_andReleased() {
        PoolSpec spec = PoolSpec.newBuilder().setId("q").setCidr("10.1.0.0/24").build();
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
        for (String duid : List.of("", "0001", "0002")) {
            client.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId("s1")
                            .setPoolId("q")
                            .setDuid(duid)
                            .setTtlSeconds(60)
                            .build())
                    .join();
        }

        RenewAllRequest renewal = RenewAllRequest.newBuilder()
                .setSubscriberId("s1")
                .setTtlSeconds(5_000)
                .build();
        assertThat(client.bulk().renewSubscriber(renewal).join().getRenewedList())
                .hasSize(4)
                .allMatch(one -> one.getAllocation().getExpiresAt()
                        == one.getAllocation().getLastRenewed() + 5_000);
        assertThat(client.bulk().releaseSubscriber("s1", "q").join().getReleasedList())
                .hasSize(3);
        assertThat(client.bulk()
                        .releaseSubscriber("s1", "")
                        .join()
                        .getReleased(0)
                        .getPoolId())
                .isEqualTo("p");
        assertThat(Outcome.of(client.bulk().releaseSubscriber("s1", "")).join())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo("NO_SUCH_ALLOCATION"));
    }

    /** Takes a message when it has handled the last one. */
    private static final class OneByOne
            implements ClientResponseObserver<ListAllocationsRequest, ListAllocationsResponse> {
        final List<String> told = new ArrayList<>();
        final CompletableFuture<Void> done = new CompletableFuture<>();
        int pages;
        boolean cancelsAfterFirst;
        private ClientCallStreamObserver<ListAllocationsRequest> call;

        @Override
        public void beforeStart(ClientCallStreamObserver<ListAllocationsRequest> request) {
            call = request;
            request.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(ListAllocationsResponse page) {
            pages++;
            page.getAllocationsList().forEach(one -> told.add(one.getSubscriberId()));
            if (cancelsAfterFirst) {
                call.cancel("enough", null);
            } else {
                call.request(1);
            }
        }

        @Override
        public void onError(Throwable thrown) {
            done.completeExceptionally(thrown);
        }

        @Override
        public void onCompleted() {
            done.complete(null);
        }
    }
}
