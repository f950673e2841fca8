package io.nexus.server.transport.grpc;

import static io.nexus.server.transport.grpc.RawGrpcConnection.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Bytes;
import com.google.rpc.RetryInfo;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.statemachine.command.SyncCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends requests that are large or unfinished, and checks that the server refuses them instead of collecting them. */
final class InboundLimitsTest extends GrpcFixture {
    private static final int PAGES_MAX = 8;
    private static final int PAGE_BYTES = 333_000;
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(100);
    private static final MethodDescriptor<?, ?> SYNC = SyncServiceGrpc.getSyncGatewayMethod();
    private static final MethodDescriptor<?, ?> CHECK = HealthGrpc.getCheckMethod();
    private static final MethodDescriptor<?, ?> REFLECTION = ServerReflectionGrpc.getServerReflectionInfoMethod();
    private static final SyncGatewayRequest PLAIN_CALL = SyncGatewayRequest.newBuilder()
            .setGatewayId("bng-1")
            .setProcessId("1")
            .build();

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeOpened() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void messageOverItsMethodsLimit_isRefusedByItsAnnouncedLength() throws Exception {
        RawGrpcConnection raw = connect(server);
        for (MethodDescriptor<?, ?> method : List.of(CHECK, REFLECTION, AllocationServiceGrpc.getAllocateMethod())) {
            assertTooLarge(raw.awaitStatus(raw.announce(method, 65_537)), "65536");
        }
        assertTooLarge(raw.awaitStatus(raw.announce(SYNC, (1 << 20) + 1)), "1048576");
        assertTooLarge(raw.awaitStatus(raw.announce(SYNC, -1)), "1048576");
    }

    @Test
    void announcedLength_isFoundAfterOtherMessagesAndAcrossFrames() throws Exception {
        RawGrpcConnection raw = connect(server);
        byte[] listServices = Bytes.concat(prefix(2), new byte[] {58, 0});
        int stream = raw.start(REFLECTION);
        raw.send(stream, Bytes.concat(listServices, prefix(0), listServices));
        for (byte each : Bytes.concat(listServices, prefix(65_537))) {
            raw.send(stream, new byte[] {each});
        }
        assertTooLarge(raw.awaitStatus(stream), "65536");
    }

    @Test
    void unfinishedRequests_timeOut_butIdleStreamsStayOpen() throws Exception {
        RawGrpcConnection raw = connect(serve(SHORT_TIMEOUT));
        int watch = raw.announce(HealthGrpc.getWatchMethod(), 0);
        raw.endRequest(watch);
        int unusedStream = raw.start(REFLECTION);
        int usedStream = raw.announce(REFLECTION, 0);
        int halfPrefix = raw.start(REFLECTION);
        raw.send(halfPrefix, new byte[2]);
        List<Integer> unfinished = List.of(
                halfPrefix,
                raw.start(CHECK),
                raw.announce(CHECK, 100),
                raw.announce(HealthGrpc.getWatchMethod(), 0),
                raw.announce(REFLECTION, 100));

        for (int stream : unfinished) {
            assertThat(raw.awaitStatus(stream).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            raw.awaitReset(stream);
        }
        assertThat(List.of(watch, unusedStream, usedStream)).allMatch(raw::isOpen);
    }

    @Test
    void streamThatTheServiceDoesNotRead_doesNotTimeOut() throws Exception {
        RawGrpcConnection raw = connect(serve(SHORT_TIMEOUT, new StreamServiceGrpc.StreamServiceImplBase() {
            @Override
            public StreamObserver<CallBatch> calls(StreamObserver<ReplyBatch> replies) {
                ((ServerCallStreamObserver<ReplyBatch>) replies).disableAutoRequest();
                return new StreamObserver<>() {
                    @Override
                    public void onNext(CallBatch batch) {}

                    @Override
                    public void onError(Throwable thrown) {}

                    @Override
                    public void onCompleted() {}
                };
            }
        }));
        int paused = raw.announce(StreamServiceGrpc.getCallsMethod(), 100);

        raw.awaitReset(raw.announce(CHECK, 100));

        assertThat(raw.isOpen(paused)).isTrue();
    }

    @Test
    void callOfAnUnknownMethod_isResetIfItsRequestDoesNotEnd() throws Exception {
        RawGrpcConnection raw = connect(server);
        int stream = raw.announce(StreamServiceGrpc.getCallsMethod(), 100);

        assertThat(raw.awaitStatus(stream).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        raw.awaitReset(stream);
    }

    @Test
    void pageBeyondTheLimit_isOverloaded_whilePlainCallsAndLoginsPass() throws Exception {
        createPool("p", "10.0.0.0/24");
        var sync = SyncServiceGrpc.newBlockingStub(channel);
        SyncGatewayRequest page = page();
        RawGrpcConnection raw = connect(server);
        int last = announceAll(raw, SYNC, PAGES_MAX, PAGE_BYTES);

        assertReason(Status.Code.UNAVAILABLE, "OVERLOADED", () -> sync.syncGateway(page));
        assertThat(detail(error(() -> sync.syncGateway(page)), RetryInfo.class).hasRetryDelay())
                .isTrue();
        assertThat(sync.syncGateway(PLAIN_CALL).getTableToken()).isNotEmpty();
        assertThat(allocate("jane", "p").getIp()).isNotEmpty();

        raw.cancel(last);
        raw.ping();
        for (int i = 0; i < 2; i++) { // the second page needs the permit of the first
            assertThat(sync.syncGateway(page).getTableToken()).isNotEmpty();
        }
    }

    @Test
    void page_keepsItsPermitUntilItIsAnswered() throws Exception {
        createPool("p", "10.0.0.0/24");
        SyncGatewayRequest page = page();
        RawGrpcConnection raw = connect(server);
        announceAll(raw, SYNC, PAGES_MAX - 1, PAGE_BYTES);
        CountDownLatch commit = new CountDownLatch(1);
        opened.add(commit::countDown);
        cluster.router.hold(commit);
        Future<SyncGatewayResponse> waiting =
                SyncServiceGrpc.newFutureStub(channel).syncGateway(page);
        await().until(() -> !cluster.router.isIdle());

        assertThat(raw.awaitStatus(raw.announce(SYNC, PAGE_BYTES)).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        commit.countDown();
        assertThat(waiting.get(20, TimeUnit.SECONDS).getTableToken()).isNotEmpty();
    }

    @Test
    void pageThatIsBeingPrepared_doesNotHoldUpItsConnection() throws Exception {
        createPool("p", "10.0.0.0/24");
        SyncGatewayRequest page = page();
        CompletableFuture<Boolean> preparing = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        opened.add(() -> resume.complete(false));
        cluster.router.fail(
                command -> // runs on the thread that submits the command
                command instanceof SyncCommand.Call && preparing.complete(true) && resume.join());
        Future<SyncGatewayResponse> waiting =
                SyncServiceGrpc.newFutureStub(channel).syncGateway(page);
        preparing.get(20, TimeUnit.SECONDS);

        allocations = allocations.withDeadlineAfter(20, TimeUnit.SECONDS);
        assertThat(allocate("jane", "p").getIp()).isNotEmpty();
        resume.complete(false);
        assertThat(waiting.get(20, TimeUnit.SECONDS).getTableToken()).isNotEmpty();
    }

    @Test
    void stalledPages_loseTheirPermits() throws Exception {
        RawGrpcConnection raw = connect(serve(SHORT_TIMEOUT, syncEndpoint));
        raw.awaitReset(announceAll(raw, SYNC, PAGES_MAX, PAGE_BYTES));

        assertThat(raw.awaitStatus(raw.announce(SYNC, PAGE_BYTES)).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void largeRequestsWithoutAKey_areLimited_whileProbesAndPagesPass() throws Exception {
        createPool("p", "10.0.0.0/24");
        RawGrpcConnection raw = connect(server);
        announceAll(raw, CHECK, 16, 60_000);

        assertThat(raw.awaitStatus(raw.announce(CHECK, 60_000)).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                .isNotNull();
        assertThat(SyncServiceGrpc.newBlockingStub(channel).syncGateway(page()).getTableToken())
                .isNotEmpty();
    }

    private SyncGatewayRequest page() {
        SyncGatewayRequest.Builder request = PLAIN_CALL.toBuilder();
        request.getTableBuilder()
                .setToken(SyncServiceGrpc.newBlockingStub(channel)
                        .syncGateway(PLAIN_CALL)
                        .getTableToken())
                .addAllPending(Collections.nCopies(500, "s".repeat(100)));
        return request.build();
    }

    /** Returns the last stream, once the server has seen all of them. */
    private static int announceAll(RawGrpcConnection raw, MethodDescriptor<?, ?> method, int count, int length)
            throws Exception {
        int stream = 0;
        for (int i = 0; i < count; i++) {
            stream = raw.announce(method, length);
        }
        raw.ping();
        return stream;
    }

    private static void assertTooLarge(Status status, String limit) {
        assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(status.getDescription()).contains(limit);
    }

    private GrpcServer serve(Duration requestTimeout, BindableService... services) throws IOException {
        GrpcServer started = LoopbackGrpc.serve(cluster, requestTimeout, services);
        opened.add(started);
        return started;
    }

    private RawGrpcConnection connect(GrpcServer to) throws IOException {
        RawGrpcConnection raw = new RawGrpcConnection(to.port());
        opened.add(raw);
        return raw;
    }
}
