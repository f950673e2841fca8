package io.nexus.api.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexus.api.client.call.Failure.Kind;
import org.junit.jupiter.api.Test;

final class FailureTest {
    /** It closes the connection under all calls, whoever of them was too much: they go on elsewhere. */
    @Test
    void connectionThatANodeCloses_isNoAnswer() {
        Throwable closed = Status.RESOURCE_EXHAUSTED
                .withDescription("Connection closed after GOAWAY. HTTP/2 error code: ENHANCE_YOUR_CALM")
                .asRuntimeException();
        assertThat(Failure.of(closed, true).kind()).isEqualTo(Kind.UNKNOWN);
        assertThat(Failure.of(closed, true).isRetryable()).isTrue();
        assertThat(Failure.of(closed, false).kind()).isEqualTo(Kind.NOT_DONE);
    }

    @Test
    void whatIsTooLarge_isRejected() {
        Throwable large = Status.RESOURCE_EXHAUSTED
                .withDescription("gRPC message exceeds maximum size 65536: 70000")
                .asRuntimeException();
        assertThat(Failure.of(large, true).kind()).isEqualTo(Kind.REJECTED);
    }

    @Test
    void timeout_hasAPlainMessage() {
        Throwable timeout = Status.DEADLINE_EXCEEDED
                .withDescription("CallOptions deadline exceeded after 9.9s. [closed=[], open=[]]")
                .asRuntimeException();

        assertThat(Failure.of(timeout, true).message()).isEqualTo("The node did not respond in time.");
        assertThat(Failure.of(timeout, true).kind()).isEqualTo(Kind.UNKNOWN);
    }
}
