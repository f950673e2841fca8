package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.HistoryServiceGrpc;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.AuditLog;
import io.nexus.server.access.RemoteAccessAdvice;
import io.nexus.server.access.TestAccess;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit lines of calls that their service does not close. */
final class AuditedCallsTest {
    private final TestAccess credentials = new TestAccess();
    private Path file;
    private AuditLog log;
    private GrpcServer server;
    private ManagedChannel channel;

    private static final class FailingHistory extends HistoryServiceGrpc.HistoryServiceImplBase {
        @Override
        public void whoHad(WhoHadRequest request, StreamObserver<WhoHadResponse> observer) {
            throw new IllegalStateException("A simulated defect.");
        }
    }

    private final class RevokingWatch extends WatchServiceGrpc.WatchServiceImplBase {
        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
            credentials.revoke("noc");
            observer.onNext(WatchResponse.getDefaultInstance());
        }
    }

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        file = dir.resolve("audit.log");
        Meters meters = new Meters(MetricNames.base());
        log = AuditLog.open(new SecurityConfig.AuditLog(file, 1 << 20, 1), "n1", InstantSource.system(), meters);
        AccessControl access = new AccessControl(
                new SecurityConfig(
                        null,
                        SecurityConfig.Authentication.REQUIRE,
                        List.of(),
                        List.of(),
                        0,
                        Duration.ofHours(1),
                        null),
                new AccessControl.Dependencies(
                        credentials,
                        limits -> Scope.ALL,
                        TestAccess.withoutPools(),
                        chain -> true,
                        InstantSource.system(),
                        log,
                        meters,
                        new RemoteAccessAdvice(new HostPort("", 9000))));
        Duration deadline = Duration.ofSeconds(30);
        server = new GrpcServer(
                new GrpcServer.Settings(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10, deadline, deadline, null),
                List.of(new FailingHistory(), new RevokingWatch()),
                access,
                meters);
        server.start();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER),
                credentials.key("noc", Role.READER, Limits.NONE));
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", server.port(), InsecureChannelCredentials.create())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        log.close();
    }

    @Test
    void callWhoseServiceThrows_isRecorded() {
        assertThatThrownBy(() -> HistoryServiceGrpc.newBlockingStub(channel)
                        .whoHad(WhoHadRequest.newBuilder().setIp("10.0.0.2").build()))
                .hasMessageStartingWith("UNKNOWN");

        await().untilAsserted(() -> assertThat(file).content().contains("/WhoHad", "OUTCOME_UNKNOWN", "10.0.0.2"));
    }

    @Test
    void streamThatARevocationEnds_isRecorded() {
        assertThatThrownBy(() -> WatchServiceGrpc.newBlockingStub(channel)
                        .watch(WatchRequest.getDefaultInstance())
                        .next())
                .hasMessageStartingWith("UNAUTHENTICATED");

        await().untilAsserted(() -> assertThat(file).content().contains("/Watch", "UNAUTHENTICATED"));
    }
}
