package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.api.v1.TablePage;
import io.nexus.api.v1.TablePageResult;
import io.nexus.api.v1.UnplacedSession;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests races between a gateway's calls, with a server that answers each call when the test says so. */
@Timeout(60)
final class SyncingGatewayTest {
    private static final AllocateRequest DIAL = AllocateRequest.newBuilder()
            .setSubscriberId("ann")
            .setPoolId("homes")
            .setRequestId("reused")
            .build();
    private static final Allocation ANN = Allocation.newBuilder()
            .setSubscriberId("ann")
            .setPoolId("homes")
            .setIp("10.0.0.2")
            .setGeneration(3)
            .build();

    private final BlockingQueue<Exchange<SyncGatewayRequest, SyncGatewayResponse>> syncs = new LinkedBlockingQueue<>();
    private final BlockingQueue<Exchange<AllocateRequest, AllocateResponse>> allocates = new LinkedBlockingQueue<>();
    private final BlockingQueue<Exchange<ReleaseRequest, ReleaseResponse>> releases = new LinkedBlockingQueue<>();
    private final List<SessionLease> ended = new CopyOnWriteArrayList<>();
    private Server server;
    private NexusClient client;
    private SyncingGateway gateway;
    private Exchange<SyncGatewayRequest, SyncGatewayResponse> firstCall;

    private record Exchange<Q, R>(Q request, StreamObserver<R> observer) {
        void answer(R response) {
            observer.onNext(response);
            observer.onCompleted();
        }
    }

    @BeforeEach
    void start() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(SyncServiceGrpc.SERVICE_NAME)
                        .addMethod(SyncServiceGrpc.getSyncGatewayMethod(), into(syncs))
                        .build())
                .addService(ServerServiceDefinition.builder(AllocationServiceGrpc.SERVICE_NAME)
                        .addMethod(AllocationServiceGrpc.getAllocateMethod(), into(allocates))
                        .addMethod(AllocationServiceGrpc.getReleaseMethod(), into(releases))
                        .build())
                .build()
                .start();
        client = new NexusClient(List.of("127.0.0.1:" + server.getPort()), Duration.ofMinutes(1));
        gateway = Gateway.synchronizing(client, "bng-1", List.of(), (lease, reason) -> {
            ended.add(lease);
            throw new IllegalStateException("A failing listener must not stop the gateway.");
        });
        firstCall = syncs.take();
    }

    @AfterEach
    void stop() {
        gateway.close();
        client.close();
        server.shutdownNow();
    }

    @Test
    void table_isReadAfterTheToken_andListsValidPendingSubscribers() throws Exception {
        dial("t1");
        var unused = gateway.allocate(DIAL.toBuilder().setSubscriberId("bob").build());
        var unusedInvalid =
                gateway.allocate(DIAL.toBuilder().setSubscriberId("\n").build());
        firstCall.answer(response().setTableWanted(true).build());

        assertThat(syncs.take().request.getTable())
                .isEqualTo(TablePage.newBuilder()
                        .setToken("table")
                        .setLast(true)
                        .addSessions(ANN)
                        .addPending("bob")
                        .build());
        AllocateRequest sent = allocates.take().request;
        assertThat(sent.getSynchronizes()).isTrue();
        assertThat(sent.getRequestId()).isNotEqualTo("reused");
    }

    @Test
    void upgradeThatIsNotFinalized_isRetried_andEndsNoSession() throws Exception {
        SessionLease ann = dial("t1");
        var bob = gateway.allocate(DIAL.toBuilder().setSubscriberId("bob").build());
        Problem refusal = Problem.of(Reason.UPGRADE_NOT_FINALIZED, "Run `nexus upgrade finalize`.");

        firstCall.observer.onError(GrpcErrors.of(refusal));
        allocates.take().observer.onError(GrpcErrors.of(refusal));

        assertThat(syncs.take().request).isEqualTo(firstCall.request);
        assertThat(allocates.take().request.getSubscriberId()).isEqualTo("bob");
        assertThat(bob).isNotDone();
        assertThat(ended).isEmpty();
        assertThat(gateway.leases()).containsExactly(ann);
        assertThat(Failure.of(GrpcErrors.of(refusal), true).kind()).isEqualTo(Failure.Kind.NOT_DONE);
    }

    @Test
    void unplacedSessions_areLogged() throws Exception {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        Logger logger = Logger.getLogger(SyncingGateway.class.getName());
        logger.setFilter(entry -> messages.add(entry.getMessage()));
        try {
            firstCall.answer(response().setTableWanted(true).build());
            syncs.take()
                    .answer(response()
                            .setResult(TablePageResult.newBuilder()
                                    .setUnplaced(2)
                                    .addUnplacedSessions(UnplacedSession.newBuilder()
                                            .setIp("10.0.0.2")
                                            .setReason("NO_POOL")))
                            .build());

            assertThat(messages.take()).contains("could not place 2 ", "10.0.0.2 (NO_POOL)");
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void answer_coversOnlyTheAskedAddresses() throws Exception {
        dial("t1");
        firstCall.answer(response().addAsked("10.0.0.9").build());

        assertThat(syncs.take().request.getTable())
                .isEqualTo(TablePage.newBuilder()
                        .setToken("table")
                        .setLast(true)
                        .addAsked("10.0.0.9")
                        .build());
    }

    @Test
    void end_sparesASessionThatStartedDuringTheCall() throws Exception {
        SessionLease ann = dial("t1");
        SyncGatewayResponse order = response()
                .addEnd(SessionEnd.newBuilder()
                        .setSubscriberId("ann")
                        .setPoolId("homes")
                        .setIp(ANN.getIp()))
                .build();
        var next = gateway.syncNow();
        firstCall.answer(order);
        var secondCall = syncs.take();
        assertThat(ended).isEmpty();

        secondCall.answer(order);
        assertThat(next.get()).isInstanceOf(Outcome.Success.class);
        assertThat(ended).containsExactly(ann);
    }

    @Test
    void grantOfAGivenUpRequest_isReleased() throws Exception {
        gateway.allocate(DIAL).cancel(false);
        allocates.take().answer(grant("t1"));

        assertThat(releases.take().request)
                .extracting(ReleaseRequest::getGatewayId, ReleaseRequest::getGeneration, ReleaseRequest::getToken)
                .containsExactly("bng-1", 3L, "t1");
        assertThat(gateway.leases()).isEmpty();
    }

    @Test
    void release_sparesAnEarlierGrantWhoseAnswerIsLate() throws Exception {
        var slow = gateway.allocate(DIAL);
        var slowCall = allocates.take();
        var release = gateway.release(dial("t2"));
        slowCall.answer(grant("t1"));

        assertThat(release.get().value().getReleasedList()).isEmpty();
        assertThat(releases).isEmpty();
        assertThat(gateway.leases()).containsExactly(slow.get().value());
    }

    @Test
    void olderCluster_startsNoSession() throws Exception {
        var early = gateway.allocate(DIAL);
        allocates
                .take()
                .answer(AllocateResponse.newBuilder()
                        .setAllocation(ANN.toBuilder().setExpiresAt(1))
                        .build());
        firstCall.observer.onError(Status.UNIMPLEMENTED.asException());
        WiredGateway.await("the failure", () -> gateway.problem().isPresent());

        assertThat(gateway.problem().orElseThrow()).contains("UPGRADE_REQUIRED", "nexus upgrade finalize");
        assertThat(List.of(early.get(), gateway.allocate(DIAL).get()))
                .extracting("reason")
                .containsOnly("UPGRADE_REQUIRED");
        assertThat(gateway.leases()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 256})
    void pages_areBoundedByCountAndBytes(int idLength) {
        String id = "a".repeat(idLength);
        TablePages reading = new TablePages(
                "table",
                Collections.nCopies(4_001, ANN.toBuilder().setSubscriberId(id).build()),
                Collections.nCopies(2_001, id));
        List<TablePage> pages = Stream.iterate(
                        reading.next(), Objects::nonNull, page -> page.getLast() ? null : reading.next())
                .toList();

        assertThat(pages)
                .allMatch(page -> page.getSerializedSize() < 330_000
                        && Math.max(page.getSessionsCount(), page.getPendingCount()) <= 2_000);
        assertThat(pages).flatMap(TablePage::getSessionsList).hasSize(4_001);
        assertThat(pages).flatMap(TablePage::getPendingList).hasSize(2_001);
    }

    private SessionLease dial(String token) throws Exception {
        var outcome = gateway.allocate(DIAL);
        allocates.take().answer(grant(token));
        return outcome.get().value();
    }

    private static AllocateResponse grant(String token) {
        return AllocateResponse.newBuilder().setAllocation(ANN).setToken(token).build();
    }

    private static SyncGatewayResponse.Builder response() {
        return SyncGatewayResponse.newBuilder().setTableToken("table").setNextCallMs(3_330_000);
    }

    private static <Q, R> ServerCallHandler<Q, R> into(Queue<Exchange<Q, R>> calls) {
        return ServerCalls.asyncUnaryCall((request, observer) -> calls.add(new Exchange<>(request, observer)));
    }
}
