package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.stream.NodeStream;
import io.nexus.api.client.stream.ReplySink;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What becomes of calls that a stream does not serve. */
final class NexusStreamTest extends ClientFixture {
    @Test
    void streamThatBreaks_andThenNoLeader_isUnknownToo() {
        one.always(ScriptedNode.fails(Problem.of(Reason.NO_LEADER, "no owner")));
        NexusClient client = keep(new NexusClient(ClientSettings.only(List.of(one.address()), Duration.ofSeconds(1))));
        NexusStream stream = keep(client.stream());
        assertThat(outcome(stream.allocate(WALTER))).isInstanceOf(Outcome.Unknown.class);
        assertThat(one.allocates).as("it was asked as a call of its own").isNotEmpty();
    }

    @Test
    void overloadedOnAStream_isNotAskedAgainBeforeItsTime() {
        var busy = StatusProto.fromThrowable(GrpcErrors.of(busy(3_600_000)));
        one.streamed((batch, replies) -> replies.onNext(ReplyBatch.newBuilder()
                .addReplies(Reply.newBuilder().setId(batch.getCalls(0).getId()).setError(busy))
                .build()));
        Outcome<AllocateResponse> outcome = outcome(keep(client(one).stream()).allocate(WALTER));
        assertThat(outcome).isEqualTo(new Outcome.NotDone<>("OVERLOADED", "busy", Optional.of(Duration.ofHours(1))));
        assertThat(one.allocates).isEmpty();
    }

    @Test
    void lookupOnAStream_isNeverUnknown() {
        one.streamed((batch, replies) -> {});
        NexusClient client = keep(new NexusClient(List.of(one.address()), Duration.ofMillis(200)));
        LookupRequest walter =
                LookupRequest.newBuilder().setSubscriberId("walter").build();
        assertThat(outcome(keep(client.stream()).lookupBySubscriber(walter))).isInstanceOf(Outcome.NotDone.class);
    }

    @Test
    void callsOnAStream_countTowardsTheLimit_untilTheyAreAnswered() {
        CompletableFuture<Runnable> answering = new CompletableFuture<>();
        one.streamed((batch, replies) -> answering.complete(() -> replies.onNext(ReplyBatch.newBuilder()
                .addReplies(Reply.newBuilder()
                        .setId(batch.getCalls(0).getId())
                        .setAllocated(AllocateResponse.getDefaultInstance()))
                .build())));
        NexusClient client = keep(new NexusClient(settings(one).withUnderWayMax(1)));
        NexusStream stream = keep(client.stream());
        CompletableFuture<AllocateResponse> first = stream.allocate(WALTER);
        assertThat(((Outcome.NotDone<?>) outcome(stream.allocate(WALTER))).reason())
                .isEqualTo(Failure.CLIENT_BUSY);
        assertThat(((Outcome.NotDone<?>) outcome(client.allocate(WALTER))).reason())
                .isEqualTo(Failure.CLIENT_BUSY);

        answering.join().run();
        assertThat(outcome(first)).isInstanceOf(Outcome.Success.class);
        assertThat(client.stats().underWay()).isZero();
    }

    @Test
    void callThatWasGivenUp_isNotAskedAgain_whenItsStreamBreaks() {
        CompletableFuture<StreamObserver<ReplyBatch>> came = new CompletableFuture<>();
        one.streamed((batch, replies) -> came.complete(replies));
        two.streamed((batch, replies) -> came.complete(replies));
        NexusClient client = client(one, two); // the other one would be asked at once
        CompletableFuture<AllocateResponse> call = keep(client.stream()).allocate(WALTER);
        StreamObserver<ReplyBatch> replies = came.join();
        call.cancel(false);
        replies.onError(Status.UNAVAILABLE.asRuntimeException());
        Awaitility.await().until(() -> client.stats().underWay() == 0);
        assertThat(client.stats().calls().attempts()).isZero();
    }

    @Test
    void closeWhileACallIsBeingSent_throwsNothing_andTheCallIsLost() {
        CompletableFuture<CallBatch> first = new CompletableFuture<>();
        one.streamed((batch, replies) -> first.complete(batch));
        ManagedChannel channel = ManagedChannelBuilder.forTarget(one.address())
                .usePlaintext()
                .directExecutor()
                .build();
        keep((AutoCloseable) channel::shutdownNow);
        AtomicReference<NodeStream> closing = new AtomicReference<>();
        NodeStream stream = new NodeStream(
                ClientInterceptors.intercept(channel, new BeforeEachMessage(() -> {
                    if (first.isDone()) {
                        closing.get().close();
                    }
                })),
                10);
        closing.set(stream);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        stream.call(Call.newBuilder(), new Lost(new CompletableFuture<>()), deadline);
        first.join();

        CompletableFuture<Throwable> lost = new CompletableFuture<>();
        assertThat(stream.call(Call.newBuilder(), new Lost(lost), deadline)).isTrue();
        assertThat(lost).succeedsWithin(TIMEOUT);
    }

    private record Lost(CompletableFuture<Throwable> why) implements ReplySink {
        @Override
        public void onReply(Reply reply) {}

        @Override
        public void onFailure(Throwable thrown, boolean sent) {
            why.complete(thrown);
        }
    }

    private record BeforeEachMessage(Runnable task) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q message) {
                    task.run();
                    super.sendMessage(message);
                }
            };
        }
    }
}
