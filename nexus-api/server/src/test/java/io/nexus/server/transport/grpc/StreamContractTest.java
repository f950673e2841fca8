package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.local.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a caller of a stream of calls meets, over a real connection. */
final class StreamContractTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LocalCluster cluster = new LocalCluster();
    private StreamEndpoint endpoint;
    private GrpcServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        endpoint = new StreamEndpoint(
                cluster.allocations,
                cluster.lookupService,
                new StreamEndpoint.Limits(2, 8, 16, TIMEOUT, Duration.ofSeconds(60)),
                cluster.meters);
        server = new GrpcServer(
                new GrpcServer.Settings(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        1_000,
                        TIMEOUT,
                        Duration.ofSeconds(60),
                        null),
                List.of(endpoint, new PoolEndpoint(cluster.pools, cluster.lookupService)),
                cluster.accessControl(),
                cluster.meters);
        server.start();
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .directExecutor()
                .build();
        var unused = PoolServiceGrpc.newBlockingStub(channel)
                .createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/24"))
                        .build());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        endpoint.close();
        cluster.close();
    }

    /** What came back on one stream. */
    private final class Answers implements StreamObserver<ReplyBatch> {
        final Map<Long, Reply> replies = new ConcurrentHashMap<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();
        final StreamObserver<CallBatch> calls =
                StreamServiceGrpc.newStub(channel).calls(this);

        @Override
        public void onNext(ReplyBatch batch) {
            batch.getRepliesList()
                    .forEach(reply -> assertThat(replies.put(reply.getId(), reply))
                            .as("second answer to call %d", reply.getId())
                            .isNull());
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }

        void send(Call.Builder... calls) {
            CallBatch.Builder batch = CallBatch.newBuilder();
            for (Call.Builder call : calls) {
                batch.addCalls(call);
            }
            this.calls.onNext(batch.build());
        }

        Reply reply(long id) {
            Awaitility.await("answer to call " + id).atMost(TIMEOUT).until(() -> replies.containsKey(id));
            return replies.get(id);
        }

        Status end() throws Exception {
            return end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        String reason(long id) {
            return Failure.of(StatusProto.toStatusRuntimeException(reply(id).getError()), true)
                    .reason();
        }
    }

    private static Call.Builder allocate(long id, String subscriber) {
        return Call.newBuilder()
                .setId(id)
                .setAllocate(
                        AllocateRequest.newBuilder().setSubscriberId(subscriber).setPoolId("homes"));
    }

    @Test
    void move_refusesTheEarlierBngsRenewal() {
        Answers stream = new Answers();
        for (int bng = 1; bng <= 2; bng++) {
            Call.Builder call = allocate(bng, "ann");
            call.getAllocateBuilder().setGatewayId("bng-" + bng);
            stream.send(call);
            assertThat(stream.reply(bng).hasAllocated()).isTrue();
        }
        RenewRequest.Builder renewal =
                RenewRequest.newBuilder().setSubscriberId("ann").setPoolId("homes");
        stream.send(
                Call.newBuilder().setId(3).setRenew(renewal.setGatewayId("bng-1")),
                Call.newBuilder().setId(4).setRenew(renewal.setGatewayId("bng-2")));

        assertThat(stream.reason(3)).isEqualTo("GENERATION_CHANGED");
        assertThat(stream.reply(4).hasRenewed()).isTrue();
    }

    @Test
    void everyKindOfCall_isAnsweredByItsId_alsoThoseThatFail() throws Exception {
        Answers stream = new Answers();
        stream.send(allocate(7, "a"));
        String ip = stream.reply(7).getAllocated().getIp();
        assertThat(ip).startsWith("100.64.0.");
        stream.send(
                allocate(8, "a"),
                Call.newBuilder()
                        .setId(9)
                        .setRenew(RenewRequest.newBuilder().setSubscriberId("a").setPoolId("homes")),
                Call.newBuilder()
                        .setId(10)
                        .setLookupBySubscriber(LookupRequest.newBuilder().setSubscriberId("a")),
                Call.newBuilder()
                        .setId(11)
                        .setLookupByIp(LookupByIPRequest.newBuilder().setIp(ip)),
                Call.newBuilder().setId(12),
                Call.newBuilder()
                        .setId(13)
                        .setAllocate(AllocateRequest.newBuilder().setSubscriberId("b")),
                Call.newBuilder()
                        .setId(14)
                        .setLookupByIp(LookupByIPRequest.newBuilder().setIp("100.64.0.999")));
        assertThat(stream.reply(8).getAllocated().getIp()).isEqualTo(ip);
        assertThat(stream.reply(8).getAllocated().getCreated()).isFalse();
        assertThat(stream.reply(9).getRenewed().getAllocation().getIp()).isEqualTo(ip);
        assertThat(stream.reply(10).getLookedUp().getAllocations(0).getIp()).isEqualTo(ip);
        assertThat(stream.reply(11).getLookedUp().getAllocations(0).getSubscriberId())
                .isEqualTo("a");
        for (long wrong : new long[] {12, 13, 14}) {
            assertThat(stream.reason(wrong)).isEqualTo("INVALID_FIELD");
        }
        stream.send(Call.newBuilder()
                .setId(15)
                .setRelease(ReleaseRequest.newBuilder().setSubscriberId("a").setPoolId("homes")));
        assertThat(stream.reply(15).getReleased().getReleased(0).getIp()).isEqualTo(ip);
        stream.calls.onCompleted();
        assertThat(stream.end().isOk()).isTrue();
        Awaitility.await().atMost(TIMEOUT).until(() -> metrics().contains("nexus_streams 0"));
        assertThat(metrics())
                .contains("nexus_stream_calls_total{code=\"OK\"} 6")
                .contains("nexus_stream_calls_total{code=\"INVALID_ARGUMENT\"} 3")
                .contains("nexus_stream_calls_open 0");
    }

    private String metrics() {
        return PrometheusText.write(cluster.meters);
    }

    @Test
    void moreCallsThanMayBeOpen_areAllAnswered() throws Exception {
        Answers stream = new Answers();
        for (int i = 0; i < 200; i += 10) {
            Call.Builder[] batch = new Call.Builder[10];
            for (int j = 0; j < 10; j++) {
                batch[j] = allocate(i + j, "sub-" + (i + j));
            }
            stream.send(batch);
        }
        stream.calls.onCompleted();
        assertThat(stream.end().isOk()).isTrue();
        Set<String> given = new HashSet<>();
        stream.replies.values().forEach(reply -> given.add(reply.getAllocated().getIp()));
        assertThat(given).hasSize(200);
    }

    @Test
    void messageThatIsNotAsDescribed_endsTheStream_afterWhatWasReadIsAnswered() throws Exception {
        Answers stream = new Answers();
        stream.send(allocate(1, "a"));
        stream.send();
        assertThat(stream.end().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(stream.reply(1).getAllocated().getIp()).isNotEmpty();
    }

    @Test
    void stopOfTheNode_andAStreamTooMany_areTold() throws Exception {
        Answers first = new Answers();
        Answers second = new Answers();
        first.send(allocate(1, "a"));
        second.send(allocate(1, "b"));
        first.reply(1);
        second.reply(1);
        Answers third = new Answers();
        assertThat(third.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        endpoint.drain();
        assertThat(first.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(second.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }
}
