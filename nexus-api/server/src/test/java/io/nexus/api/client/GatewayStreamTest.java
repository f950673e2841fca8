package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.GatewaySettings;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayStreamTest {
    private static final AllocateRequest JANE = AllocateRequest.newBuilder()
            .setSubscriberId("jane")
            .setPoolId("homes")
            .build();

    private final ScriptedNode node = new ScriptedNode("10.0.0.2");
    private final NexusClient client = new NexusClient(List.of(node.address()), Duration.ofSeconds(20));

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void gateway_sendsItsCallsOnTheStream() {
        List<Call.RequestCase> streamed = new CopyOnWriteArrayList<>();
        node.streamed((batch, replies) -> batch.getCallsList().forEach(call -> {
            streamed.add(call.getRequestCase());
            ReplyBatch.Builder reply = ReplyBatch.newBuilder();
            reply.addRepliesBuilder()
                    .setId(call.getId())
                    .setError(GrpcErrors.status(Problem.of(Reason.POOL_EXHAUSTED, "full")));
            replies.onNext(reply.build());
        }));

        try (Gateway gateway = new Gateway(client, GatewaySettings.of(List.of("homes")), "bng-1")) {
            gateway.allocate(JANE).join();
            gateway.release(ReleaseRequest.newBuilder()
                            .setSubscriberId("jane")
                            .setPoolId("homes")
                            .build())
                    .join();
        }

        assertThat(streamed).containsExactly(Call.RequestCase.ALLOCATE, Call.RequestCase.RELEASE);
        assertThat(node.allocates).isEmpty();
    }

    /** A stream that breaks may have delivered the call, so the retry states its age. A proxy without streams has delivered none. */
    @ParameterizedTest
    @CsvSource({"UNIMPLEMENTED, false", "RESOURCE_EXHAUSTED, true", "UNAVAILABLE, true"})
    void failedStream_continuesWithAUnaryCall(Status.Code code, boolean isRetry) {
        node.streamed((batch, replies) -> replies.onError(code.toStatus().asRuntimeException()));

        try (Gateway gateway = new Gateway(client, GatewaySettings.of(List.of("homes")))) {
            gateway.allocate(JANE).join();
        }

        assertThat(node.allocates).singleElement().matches(request -> (request.getRetryAgeMs() > 0) == isRetry);
    }

    @Test
    void nodeAtItsStreamLimit_getsUnaryCallsWithoutARetry() {
        AtomicInteger refusals = new AtomicInteger();
        node.streamed((batch, replies) -> {
            refusals.incrementAndGet();
            replies.onError(GrpcErrors.of(Problem.of(Reason.OVERLOADED, "too many streams")));
        });

        try (NexusStream stream = client.stream()) {
            stream.allocate(JANE).join();
            stream.allocate(JANE).join();
        }

        assertThat(refusals).hasValue(1);
        assertThat(node.allocates)
                .extracting(AllocateRequest::getRetryAgeMs)
                .allMatch(age -> age == 0)
                .hasSize(2);
    }

    @Test
    void queuedRequest_growsOlderThroughItsStreamedAttempt() {
        node.streamed((batch, replies) -> replies.onError(GrpcErrors.of(Problem.of(Reason.NODE_STARTING, "wait"))));

        try (NexusStream stream = client.stream()) {
            stream.allocate(JANE.toBuilder().setRetryAgeMs(5_000).build()).join();
        }

        assertThat(node.allocates.get(0).getRetryAgeMs()).isGreaterThan(5_000);
    }
}
