package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cluster.peer.RefusedMessageLogs;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Sends requests that the server cannot read, and checks the status and the log. */
final class UnreadableMessageTest extends GrpcFixture {
    /** Field 1 announces 100 bytes, and none follow. */
    private static final byte[] TRUNCATED = {10, 100};

    private static final MethodDescriptor.Marshaller<InputStream> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream bytes) {
            return bytes;
        }

        @Override
        public InputStream parse(InputStream bytes) {
            return bytes;
        }
    };

    private final Logger nexusLog = (Logger) LoggerFactory.getLogger("io.nexus.cluster.peer");
    private final java.util.logging.Logger grpcLog = java.util.logging.Logger.getLogger("io.grpc");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<Throwable> stackTraces = new CopyOnWriteArrayList<>();

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            if (entry.getThrown() != null) {
                stackTraces.add(entry.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void captureLogs() {
        RefusedMessageLogs.resetLimit();
        appender.start();
        nexusLog.addAppender(appender);
        grpcLog.addHandler(handler);
    }

    @AfterEach
    void releaseLogs() {
        nexusLog.detachAppender(appender);
        grpcLog.removeHandler(handler);
    }

    @Test
    void aMalformedMessageIsAnInvalidArgumentOfEveryKindOfCall() {
        for (MethodDescriptor<?, ?> method : List.<MethodDescriptor<?, ?>>of(
                AllocationServiceGrpc.getAllocateMethod(),
                WatchServiceGrpc.getWatchMethod(),
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                HealthGrpc.getCheckMethod())) {
            Status status = send(method, TRUNCATED, CallOptions.DEFAULT);
            assertThat(status.getCode()).as(method.getFullMethodName()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(status.getDescription()).contains("malformed");
            assertOneLine("malformed");
        }
    }

    @Test
    void anOversizedMessageNamesTheLimit() {
        byte[] large = new byte[70_000];
        large[0] = 10; // field 1, with a length of 69,996 bytes
        large[1] = (byte) 0xec;
        large[2] = (byte) 0xa2;
        large[3] = 4;
        for (CallOptions options : List.of(CallOptions.DEFAULT, CallOptions.DEFAULT.withCompression("gzip"))) {
            Status status = send(AllocationServiceGrpc.getAllocateMethod(), large, options);
            assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(status.getDescription()).contains("65536");
            assertOneLine("65536");
        }
    }

    private Status send(MethodDescriptor<?, ?> method, byte[] message, CallOptions options) {
        StatusRuntimeException error = error(() -> ClientCalls.blockingUnaryCall(
                channel,
                method.toBuilder(RAW, RAW).build(),
                options.withDeadlineAfter(20, TimeUnit.SECONDS),
                new ByteArrayInputStream(message)));
        return error.getStatus();
    }

    private void assertOneLine(String cause) {
        assertThat(lookup("still-works").getFound()).isFalse();
        assertThat(stackTraces).isEmpty();
        await().untilAsserted(() -> assertThat(lines).singleElement().asString().contains(cause));
        lines.clear();
    }
}
