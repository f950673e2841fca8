package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.GatewayServiceGrpc;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.IspServiceGrpc;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.api.v1.ReleaseAllRequest;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.RenewAllRequest;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Subscriber jane has an allocation through the same BNG in the pools red and blue. The caller is limited to red. */
final class TenantIsolationGrpcTest {
    private final LocalCluster cluster = new LocalCluster();
    private final StreamEndpoint streams = new StreamEndpoint(
            cluster.allocations,
            cluster.lookupService,
            new StreamEndpoint.Limits(Duration.ofSeconds(5), Duration.ofSeconds(60)),
            cluster.meters);
    private GrpcServer server;
    private ManagedChannel unlimited;
    private Channel red;

    @BeforeEach
    void start() throws IOException {
        server = LoopbackGrpc.serve(
                cluster,
                streams,
                new AllocationEndpoint(cluster.allocations, cluster.lookupService),
                new PoolEndpoint(cluster.pools, cluster.lookupService),
                new QueryEndpoint(cluster.queries),
                new GatewayEndpoint(cluster.gateways),
                new IspEndpoint(cluster.catalogue.isps()),
                new GroupEndpoint(cluster.catalogue.groups(), cluster.pools));
        server.reportServing(() -> true);
        unlimited = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        String key =
                cluster.access.key("red", Role.BNG, new Limits(List.of("red"), List.of(), List.of(), Grants.NONE, ""));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
        red = ClientInterceptors.intercept(unlimited, MetadataUtils.newAttachHeadersInterceptor(headers));
        for (String id : List.of("red", "blue")) {
            PoolSpec.Builder spec = PoolSpec.newBuilder().setId(id).setSpace(id).setCidr("10.0.0.0/24");
            PoolServiceGrpc.newBlockingStub(unlimited)
                    .createPool(CreatePoolRequest.newBuilder().setSpec(spec).build());
            GroupServiceGrpc.newBlockingStub(unlimited)
                    .createGroup(CreateGroupRequest.newBuilder()
                            .setId(id + "-group")
                            .addPools(id)
                            .build());
            AllocationServiceGrpc.newBlockingStub(unlimited).allocate(allocate(id));
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        unlimited.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        streams.close();
        server.close();
        cluster.close();
    }

    @Test
    void unaryCallsSeeAndChangeOnlyTheCallersPools() {
        var allocations = AllocationServiceGrpc.newBlockingStub(red);
        assertThatThrownBy(() -> allocations.allocate(allocate("blue")))
                .hasMessageStartingWith("PERMISSION_DENIED: Pool blue");
        List<Object> pages = new ArrayList<>();
        QueryServiceGrpc.newBlockingStub(red)
                .streamAllocations(ListAllocationsRequest.getDefaultInstance())
                .forEachRemaining(pages::add);

        assertThat(List.<Object>of(
                        pages,
                        allocations.lookupBySubscriber(lookup()),
                        allocations.renewAll(RenewAllRequest.newBuilder()
                                .setSubscriberId("jane")
                                .build()),
                        QueryServiceGrpc.newBlockingStub(red)
                                .listAllocations(ListAllocationsRequest.getDefaultInstance()),
                        PoolServiceGrpc.newBlockingStub(red).listPools(ListPoolsRequest.getDefaultInstance()),
                        GroupServiceGrpc.newBlockingStub(red)
                                .getGroup(GetGroupRequest.newBuilder()
                                        .setId("red-group")
                                        .build()),
                        allocations.releaseAll(ReleaseAllRequest.newBuilder()
                                .setSubscriberId("jane")
                                .build()),
                        allocations.allocate(allocate("red-group")),
                        GatewayServiceGrpc.newBlockingStub(red)
                                .releaseGateway(ReleaseGatewayRequest.newBuilder()
                                        .setGatewayId("bng")
                                        .build())))
                .allSatisfy(response ->
                        assertThat(response.toString()).contains("\"red\"").doesNotContain("blue"));
        assertThat(AllocationServiceGrpc.newBlockingStub(unlimited)
                        .lookupBySubscriber(lookup())
                        .toString())
                .contains("\"blue\"")
                .doesNotContain("\"red\"");
    }

    @Test
    void streamedCallsApplyTheScope() throws Exception {
        IspServiceGrpc.newBlockingStub(unlimited)
                .putIsp(PutIspRequest.newBuilder()
                        .setIsp(Isp.newBuilder()
                                .setId("blue")
                                .setRealm("blue.example")
                                .addPools("blue"))
                        .build());
        Map<Long, Reply> replies = new TreeMap<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        StreamObserver<CallBatch> calls = StreamServiceGrpc.newStub(red).calls(new StreamObserver<>() {
            @Override
            public void onNext(ReplyBatch batch) {
                batch.getRepliesList().forEach(reply -> replies.put(reply.getId(), reply));
            }

            @Override
            public void onError(Throwable cause) {
                ended.completeExceptionally(cause);
            }

            @Override
            public void onCompleted() {
                ended.complete(true);
            }
        });
        calls.onNext(CallBatch.newBuilder()
                .addCalls(Call.newBuilder().setId(1).setAllocate(allocate("blue")))
                .addCalls(Call.newBuilder().setId(2).setLookupBySubscriber(lookup()))
                .addCalls(Call.newBuilder()
                        .setId(3)
                        .setAllocate(allocate("red").toBuilder().setSubscriberId("zoe@blue.example")))
                .build());
        calls.onCompleted();
        ended.get(30, TimeUnit.SECONDS);

        assertThat(replies.get(1L).getError().getMessage()).contains("outside the scope");
        assertThat(replies.get(3L).getError().getMessage()).contains("Realm blue.example is outside the scope");
        assertThat(replies.get(2L).toString()).contains("\"red\"").doesNotContain("blue");
    }

    private static AllocateRequest allocate(String pool) {
        return AllocateRequest.newBuilder()
                .setSubscriberId("jane")
                .setPoolId(pool)
                .setGatewayId("bng")
                .setTtlSeconds(600)
                .build();
    }

    private static LookupRequest lookup() {
        return LookupRequest.newBuilder().setSubscriberId("jane").build();
    }
}
