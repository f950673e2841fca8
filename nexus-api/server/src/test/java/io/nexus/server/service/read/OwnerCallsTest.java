package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.OwnerLookupsReply;
import io.nexus.cluster.peer.v1.OwnerLookupsRequest;
import io.nexus.cluster.peer.v1.OwnerQuestion;
import io.nexus.cluster.peer.v1.OwnerReadServiceGrpc;
import io.nexus.cluster.peer.v1.OwnerReply;
import io.nexus.cluster.peer.v1.TermReport;
import io.nexus.server.service.read.LeaderReadBatcher.Result;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerCallsTest {
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(20);

    private final BlockingQueue<Arrived> arrived = new LinkedBlockingQueue<>();
    private final AtomicLong term = new AtomicLong(1);
    private final LeaderReadBatcher calls = new LeaderReadBatcher(
            new OneNode(),
            () -> "cluster",
            segments -> TermReport.newBuilder()
                    .putTerms(segments.get(0), term.get())
                    .build(),
            ForkJoinPool.commonPool());
    private Server server;
    private ManagedChannel channel;

    private record Arrived(OwnerLookupsRequest request, StreamObserver<OwnerLookupsReply> responses) {
        /** Each reply names the subscriber as its refusal, but for those called "known". */
        void answer() {
            OwnerLookupsReply.Builder reply = OwnerLookupsReply.newBuilder();
            for (OwnerQuestion question : request.getQuestionsList()) {
                String name = question.getSubscriber();
                reply.addReplies(OwnerReply.newBuilder().setRefusal(name.equals("known") ? "" : name));
            }
            responses.onNext(reply.build());
            responses.onCompleted();
        }
    }

    /** Knows the node "b" only. */
    private final class OneNode implements Peers {
        @Override
        public String selfId() {
            return "a";
        }

        @Override
        public List<NodeEntry> others() {
            return List.of();
        }

        @Override
        public @Nullable Channel live(String nodeId) {
            return nodeId.equals("b") ? channel : null;
        }

        @Override
        public @Nullable Channel bulk(String nodeId) {
            return live(nodeId);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new OwnerReadServiceGrpc.OwnerReadServiceImplBase() {
                    @Override
                    public void ownerLookups(OwnerLookupsRequest request, StreamObserver<OwnerLookupsReply> responses) {
                        arrived.add(new Arrived(request, responses));
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()))
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private CompletableFuture<Result> ask(String subscriber, int segment, long nanos) {
        OwnerQuestion question = OwnerQuestion.newBuilder()
                .addSegments(segment)
                .setSubscriber(subscriber)
                .build();
        return calls.send("b", question, nanos);
    }

    private Arrived next() throws InterruptedException {
        Arrived next = arrived.poll(20, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @Test
    void whatComesUpMeanwhile_travelsTogether_andEachHearsItsOwnAnswer() throws Exception {
        List<CompletableFuture<Result>> heard = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            heard.add(ask("sub-" + i, 1, PATIENCE));
        }
        heard.add(ask("known", 1, PATIENCE));
        List<Arrived> first = List.of(next(), next(), next(), next());
        assertThat(first).allMatch(call -> call.request.getQuestionsCount() == 1);
        assertThat(arrived).isEmpty();
        term.set(2);
        first.get(2).answer();
        Arrived rest = next();
        assertThat(rest.request.getSenderTerms().getTermsMap())
                .as("the term when the call starts")
                .isEqualTo(Map.of(1, 2L));
        assertThat(rest.request.getQuestionsCount()).isEqualTo(47);
        rest.answer();
        List.of(first.get(0), first.get(1), first.get(3)).forEach(Arrived::answer);
        for (int i = 0; i < 50; i++) {
            Result answer = heard.get(i).get(20, TimeUnit.SECONDS);
            assertThat(answer.isPermanent()).isTrue();
            assertThat(answer.failure()).endsWith("rejected the read: sub-" + i);
        }
        assertThat(heard.get(50).get(20, TimeUnit.SECONDS).reply()).isNotNull();
    }

    @Test
    void aSegmentWithoutAnAnswer_delaysNoOther_andIsGivenUpInTime() throws Exception {
        List<CompletableFuture<Result>> silent = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            silent.add(ask("sub-" + i, 1, TimeUnit.MILLISECONDS.toNanos(300)));
        }
        for (int i = 0; i < 4; i++) {
            Arrived unanswered = next();
            assertThat(unanswered.request.getQuestionsCount()).isEqualTo(1);
        }
        CompletableFuture<Result> other = ask("known", 2, PATIENCE);
        next().answer();
        assertThat(other.get(20, TimeUnit.SECONDS).reply()).isNotNull();
        for (CompletableFuture<Result> one : silent) {
            Result answer = one.get(20, TimeUnit.SECONDS);
            assertThat(answer.reply()).isNull();
            assertThat(answer.isPermanent()).isFalse();
            assertThat(answer.failure()).contains("did not answer");
        }
        CompletableFuture<Result> later = ask("known", 1, PATIENCE);
        await().until(() -> {
            Arrived one = arrived.poll();
            if (one != null) {
                one.answer();
            }
            return later.isDone();
        });
        assertThat(later.join().reply()).isNotNull();
    }

    @Test
    void aNodeThatLeft_orIsGone_isNoAnswer() throws Exception {
        CompletableFuture<Result> left =
                calls.send("c", OwnerQuestion.newBuilder().addSegments(1).build(), PATIENCE);
        assertThat(left.get(20, TimeUnit.SECONDS).failure()).isEqualTo("node c left the cluster");
        CompletableFuture<Result> cut = ask("sub", 1, PATIENCE);
        next();
        server.shutdownNow();
        Result heard = cut.get(20, TimeUnit.SECONDS);
        assertThat(heard.reply()).isNull();
        assertThat(heard.isPermanent()).isFalse();
    }
}
