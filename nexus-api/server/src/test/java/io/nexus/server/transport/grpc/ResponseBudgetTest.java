package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.transport.ResponseMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends 200 calls with responses of 500 KB each, whose client does not read them. */
final class ResponseBudgetTest {
    private static final int CALLS = 200;
    private static final ListPoolsResponse LARGE = ListPoolsResponse.newBuilder()
            .addPools(Pool.newBuilder().setSpec(PoolSpec.newBuilder().setId("p".repeat(500_000))))
            .build();
    private static final int FITTING = ResponseMemory.BYTES_MAX / LARGE.getSerializedSize();

    private final LocalCluster cluster = new LocalCluster();
    private final Queue<String> results = new ConcurrentLinkedQueue<>();
    private GrpcServer server;
    private ManagedChannel channel;

    private void start(Duration sendingTimeMax) throws IOException {
        server = LoopbackGrpc.serve(
                cluster, Duration.ofSeconds(5), sendingTimeMax, new PoolServiceGrpc.PoolServiceImplBase() {
                    @Override
                    public void listPools(ListPoolsRequest request, StreamObserver<ListPoolsResponse> observer) {
                        observer.onNext(request.getSpace().isEmpty() ? LARGE : ListPoolsResponse.getDefaultInstance());
                        observer.onCompleted();
                    }
                });
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        server.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void responsesBeyondTheBudget_areRefused_untilTheOthersAreReadOrCancelled(boolean cancels) throws IOException {
        start(Duration.ofMinutes(5));
        List<ClientCall<?, ?>> calls =
                Stream.<ClientCall<?, ?>>generate(() -> call("")).limit(CALLS).toList();
        awaitResults(CALLS - FITTING);
        assertThat(results).containsOnly("OVERLOADED");

        call("small").request(1);
        calls.forEach(call -> {
            if (cancels) {
                call.cancel("The client gives up.", null);
            } else {
                call.request(1);
            }
        });
        awaitResults(CALLS + 1);
        assertThat(Collections.frequency(results, "OK")).isEqualTo(cancels ? 1 : FITTING + 1);

        results.clear();
        Stream.generate(() -> call("")).limit(FITTING / 2).toList().forEach(call -> call.request(1));
        awaitResults(FITTING / 2);
        assertThat(results).containsOnly("OK");
    }

    @Test
    void clientThatNeverReads_losesItsResponses_andTheirShareIsFreeAgain() throws IOException {
        start(Duration.ofMillis(500));
        IntStream.range(0, CALLS).forEach(each -> call(""));

        await().atMost(Duration.ofMinutes(1))
                .ignoreException(StatusRuntimeException.class)
                .until(() -> PoolServiceGrpc.newBlockingStub(channel)
                        .listPools(ListPoolsRequest.getDefaultInstance())
                        .equals(LARGE));
    }

    private void awaitResults(int count) {
        await().atMost(Duration.ofMinutes(1)).until(() -> results.size() >= count);
    }

    private ClientCall<ListPoolsRequest, ListPoolsResponse> call(String space) {
        ClientCall<ListPoolsRequest, ListPoolsResponse> call =
                channel.newCall(PoolServiceGrpc.getListPoolsMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        String reason = GrpcErrors.reason(status, trailers);
                        results.add(reason == null ? status.getCode().name() : reason);
                    }
                },
                new Metadata());
        call.sendMessage(ListPoolsRequest.newBuilder().setSpace(space).build());
        call.halfClose();
        return call;
    }
}
