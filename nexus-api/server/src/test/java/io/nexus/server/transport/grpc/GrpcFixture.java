package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.AllocationServiceGrpc.AllocationServiceBlockingStub;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolServiceGrpc.PoolServiceBlockingStub;
import io.nexus.api.v1.PoolSpec;
import io.nexus.server.local.LocalCluster;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A node in the heap behind a real gRPC server, and a connection to it. */
abstract class GrpcFixture {
    final LocalCluster cluster = new LocalCluster();
    final SyncEndpoint syncEndpoint = new SyncEndpoint(cluster.sync);
    GrpcServer server;
    ManagedChannel channel;
    AllocationServiceBlockingStub allocations;
    PoolServiceBlockingStub pools;

    @BeforeEach
    void start() throws IOException {
        server = LoopbackGrpc.serve(
                cluster,
                new AllocationEndpoint(cluster.allocations, cluster.lookupService),
                new PoolEndpoint(cluster.pools, cluster.lookupService),
                new ClusterEndpoint(cluster.cluster, cluster.membership),
                new KeyspaceEndpoint(cluster.keyspace),
                syncEndpoint,
                new WatchEndpoint(cluster.watches));
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .directExecutor()
                .build();
        allocations = AllocationServiceGrpc.newBlockingStub(channel);
        pools = PoolServiceGrpc.newBlockingStub(channel);
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        server.close();
        syncEndpoint.close();
        cluster.close();
    }

    /* --------------- steps --------------- */

    Pool createPool(PoolSpec.Builder spec) {
        return pools.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build());
    }

    Pool createPool(String id, String cidr) {
        return createPool(PoolSpec.newBuilder().setId(id).setCidr(cidr));
    }

    AllocateResponse allocate(String subscriber, String pool) {
        return allocations.allocate(AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build());
    }

    LookupResponse lookup(String subscriber) {
        return allocations.lookupBySubscriber(
                LookupRequest.newBuilder().setSubscriberId(subscriber).build());
    }

    static StatusRuntimeException error(Supplier<?> call) {
        StatusRuntimeException error = catchThrowableOfType(StatusRuntimeException.class, call::get);
        assertThat(error).as("the call must fail").isNotNull();
        return error;
    }

    static ErrorInfo assertReason(Status.Code code, String reason, Supplier<?> call) {
        StatusRuntimeException error = error(call);
        assertThat(error.getStatus().getCode()).as(error.toString()).isEqualTo(code);
        ErrorInfo info = detail(error, ErrorInfo.class);
        assertThat(info.getReason()).isEqualTo(reason);
        assertThat(info.getDomain()).isEqualTo("nexus");
        return info;
    }

    static <T extends com.google.protobuf.Message> T detail(StatusRuntimeException error, Class<T> type) {
        try {
            for (Any any : StatusProto.fromThrowable(error).getDetailsList()) {
                if (any.is(type)) {
                    return any.unpack(type);
                }
            }
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        throw new AssertionError("no " + type.getSimpleName() + " in " + error);
    }
}
