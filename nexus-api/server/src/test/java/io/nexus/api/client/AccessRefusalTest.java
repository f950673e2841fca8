package io.nexus.api.client;

import static io.nexus.api.client.ScriptedNode.fails;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.node.NodeStats;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How calls and streams react when a node refuses their credentials or limits their rate. */
final class AccessRefusalTest extends ClientFixture {
    private static final Problem REVOKED = Problem.of(Reason.UNAUTHENTICATED, "revoked");

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "PERMISSION_DENIED"})
    void refusal_isDefiniteAfterOneAttempt(Reason reason) {
        one.always(fails(Problem.of(reason, "no")));
        two.always(fails(Problem.of(reason, "no")));
        NexusClient client = client(one, two);

        assertThat(outcome(client.allocate(WALTER))).isEqualTo(new Outcome.Rejected<>(reason.name(), "", "no"));
        assertThat(one.allocates.size() + two.allocates.size()).isOne();
        assertHealthy(client);
    }

    @Test
    void refusal_afterAnUnknownOutcome_staysUnknown() {
        one.then(fails(Status.UNAVAILABLE.asRuntimeException())).always(fails(REVOKED));

        assertThat(outcome(client(one).allocate(WALTER))).isInstanceOf(Outcome.Unknown.class);
        assertThat(one.allocates).hasSize(2);
    }

    @Test
    void rateLimit_isRetried_unlessTheDelayExceedsTheTimeout() {
        NexusClient client = client(one);
        one.then(fails(limited(Duration.ofMillis(1))));
        assertThat(outcome(client.allocate(WALTER)).value().getIp()).isEqualTo("one");

        one.then(fails(limited(Duration.ofHours(1))));
        assertThat(outcome(client.allocate(WALTER)))
                .isEqualTo(new Outcome.NotDone<>("RATE_LIMITED", "slow down", Optional.of(Duration.ofHours(1))));
        assertHealthy(client);
    }

    @Test
    void rateLimit_ofAStreamedCall_isRetried() {
        one.streamed((batch, replies) -> refuse(batch, replies, limited(Duration.ofMillis(1))));

        assertThat(outcome(keep(client(one).stream()).allocate(WALTER)).value().getIp())
                .isEqualTo("one");
    }

    @Test
    void refusedStream_isDefinite() {
        one.always(fails(REVOKED)).streamed((batch, replies) -> replies.onError(GrpcErrors.of(REVOKED)));
        NexusClient client = client(one);

        assertThat(outcome(keep(client.stream()).allocate(WALTER))).isInstanceOf(Outcome.Rejected.class);
        assertHealthy(client);
    }

    @Test
    void streamThatIsRefusedWhileInUse_leavesItsCallsUnknown() {
        NexusStream stream = keep(client(one).stream());
        one.streamed((batch, replies) -> replies.onNext(ReplyBatch.newBuilder()
                .addReplies(Reply.newBuilder()
                        .setId(batch.getCalls(0).getId())
                        .setAllocated(AllocateResponse.getDefaultInstance()))
                .build()));
        outcome(stream.allocate(WALTER)).value();

        one.always(fails(REVOKED)).streamed((batch, replies) -> replies.onError(GrpcErrors.of(REVOKED)));

        assertThat(outcome(stream.allocate(WALTER))).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void streamWithAnOutdatedKey_isReplaced() {
        Set<StreamObserver<ReplyBatch>> streams = ConcurrentHashMap.newKeySet();
        one.streamed((batch, replies) -> {
            streams.add(replies);
            refuse(batch, replies, REVOKED);
        });
        NexusClient client = client(one);
        NexusStream stream = keep(client.stream());

        assertThat(outcome(stream.allocate(WALTER)).value().getIp()).isEqualTo("one");
        assertThat(outcome(stream.allocate(WALTER)).value().getIp()).isEqualTo("one");

        assertThat(streams).hasSize(2);
        assertHealthy(client);
    }

    private static Problem limited(Duration delay) {
        return Problem.retry(Reason.RATE_LIMITED, delay, "slow down");
    }

    private static void refuse(CallBatch batch, StreamObserver<ReplyBatch> replies, Problem problem) {
        ReplyBatch.Builder refusals = ReplyBatch.newBuilder();
        batch.getCallsList()
                .forEach(call -> refusals.addReplies(Reply.newBuilder()
                        .setId(call.getId())
                        .setError(StatusProto.fromThrowable(GrpcErrors.of(problem)))));
        replies.onNext(refusals.build());
    }

    private static void assertHealthy(NexusClient client) {
        assertThat(client.stats().nodes()).extracting(NodeStats::failures).containsOnly(0L);
    }
}
