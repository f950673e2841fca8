package io.nexus.server.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.LocalRouter;
import io.nexus.server.local.Wire;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single retry scenarios through the gRPC endpoints and the client library. */
final class RetryCasesTest {
    private static final String S_IN_G = "subscriber_id: 's' pool_id: 'g' ";
    private static final String STATIC_OF_S = "pool_id: 'b' ip: '10.0.1.2' subscriber_id: 's' static_origin: 'file'";
    private static final String CREATE_Z = "spec { id: 'z' cidr: '10.9.0.0/24' } ";

    private final RetryCluster nexus = new RetryCluster();
    private final LocalCluster cluster = nexus.cluster;

    @AfterEach
    void close() {
        nexus.close();
    }

    /** Group g of pools a and b in different segments; a is full. Returns the group's home. */
    private int groupWithAFullHome() {
        Pool a = (Pool) nexus.succeed("CreatePool", "spec { id: 'a' cidr: '10.0.0.0/30' }");
        Pool b = (Pool) nexus.succeed("CreatePool", "spec { id: 'b' cidr: '10.0.1.0/30' }");
        assertThat(a.getSegment()).isNotEqualTo(b.getSegment());
        nexus.succeed("CreateGroup", "id: 'g' pools: ['a', 'b']");
        nexus.succeed("Allocate", "subscriber_id: 'first' pool_id: 'a'");
        return a.getSegment();
    }

    private List<Allocation> held(String subscriber) {
        return ((LookupResponse) nexus.succeed("LookupBySubscriber", "subscriber_id: '" + subscriber + "'"))
                .getAllocationsList();
    }

    @Test
    void confirmRetriedThroughAGroup_doesNotMoveTheSubscriberBack() {
        groupWithAFullHome();
        nexus.succeed("Offer", S_IN_G + "gateway_id: 'bng-1'");
        nexus.succeed("Confirm", S_IN_G + "gateway_id: 'bng-1' request_id: 'c1'");
        nexus.succeed("Renew", S_IN_G + "gateway_id: 'bng-2' request_id: 'r1'");

        nexus.succeed("Confirm", S_IN_G + "gateway_id: 'bng-1' request_id: 'c1'");
        nexus.succeed("ReleaseGateway", "gateway_id: 'bng-1'");

        assertThat(held("s")).extracting(Allocation::getGatewayId).containsExactly("bng-2");
        assertThat(nexus.call("Allocate", "subscriber_id: 't' pool_id: 'g'").reason())
                .isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void createPoolRetriedByTheClient_leavesADeletedPoolDeleted() throws Exception {
        List<Command> applied = new CopyOnWriteArrayList<>();
        cluster.router.log(entry -> applied.add(entry.envelope().command()));

        assertThat(createAndDeleteBeforeTheRetry()).isInstanceOf(Outcome.Success.class);

        assertThat(applied).as("the retry states its age").hasAtLeastOneElementOfType(DedupCommand.Retry.class);
    }

    /** A TCP relay loses the answer to the first attempt, and stays down until the pool is deleted. */
    private Outcome<Pool> createAndDeleteBeforeTheRetry() throws Exception {
        try (Wire wire = new Wire(nexus.port());
                NexusClient client = new NexusClient(List.of(wire.address()), Duration.ofSeconds(30))) {
            CountDownLatch decide = new CountDownLatch(1);
            cluster.router.hold(decide);
            CompletableFuture<Pool> answer =
                    client.createPool((CreatePoolRequest) nexus.request("CreatePool", CREATE_Z));
            awaitSubmitted(Command.CreatePool.class);
            wire.cut();
            decide.countDown();
            Awaitility.await()
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> cluster.directory.byId("z") != null
                            && cluster.directory.usage(
                                            cluster.directory.byId("z").instance())
                                    != null);
            nexus.succeed("DeletePool", "id: 'z'");
            wire.mend();

            Outcome<Pool> outcome = Outcome.of(answer).get(30, TimeUnit.SECONDS);

            assertThat(nexus.call("GetPool", "id: 'z'").reason()).isEqualTo("NO_SUCH_POOL");
            nexus.succeed("CreatePool", CREATE_Z + "request_id: 'another'");
            return outcome;
        }
    }

    private void awaitSubmitted(Class<?> type) {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> cluster.router.drainSubmitted().stream().anyMatch(type::isInstance));
    }

    @Test
    void retryBeyondTheWindow_endsAsUnknown_andTheClientDoesNotSendItAgain() {
        nexus.succeed("CreatePool", CREATE_Z);
        AllocateRequest late = (AllocateRequest)
                nexus.request("Allocate", "subscriber_id: 's' pool_id: 'z' request_id: 'x' retry_age_ms: 600000");
        try (NexusClient client = new NexusClient(List.of("127.0.0.1:" + nexus.port()), Duration.ofSeconds(30))) {
            Outcome<AllocateResponse> outcome =
                    Outcome.of(client.allocate(late)).join();

            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Unknown.class,
                            unknown -> assertThat(unknown.reason()).isEqualTo("RETRY_EXPIRED"));
            assertThat(client.stats().calls().retries()).isZero();
        }
        assertThat(held("s")).isEmpty();
    }

    @Test
    void allocateRetriedBeyondTheWindow_getsItsAddressWhileThatIsHeld() {
        nexus.succeed("CreatePool", CREATE_Z);
        String request = "subscriber_id: 's' pool_id: 'z' request_id: 'x' ";
        AllocateResponse first = (AllocateResponse) nexus.succeed("Allocate", request);
        cluster.passSeconds(3_600);

        AllocateResponse retry = (AllocateResponse) nexus.succeed("Allocate", request + "retry_age_ms: 3600000");

        assertThat(retry.getAllocation()).isEqualTo(first.getAllocation());
    }

    @Test
    void groupsHomeIsDown_aClaimedAddressIsStillRenewed_butARetryWaitsForTheHome() {
        int home = groupWithAFullHome();
        nexus.succeed("Allocate", S_IN_G + "ttl_seconds: 60 request_id: '1'");
        cluster.router.leaderless(home, true);

        nexus.succeed("Renew", S_IN_G + "ttl_seconds: 600 request_id: '2'");
        nexus.succeed("Allocate", S_IN_G + "ttl_seconds: 600 request_id: '3'");

        assertThat(nexus.call("Renew", S_IN_G + "request_id: '2' retry_age_ms: 5")
                        .reason())
                .isEqualTo("NO_LEADER");
    }

    @Test
    void firstAllocate_withARequestId_isOneUnwrappedCommand_andStoresNoReceipt() {
        nexus.succeed("CreatePool", CREATE_Z);
        List<LocalRouter.LogEntry> log = new CopyOnWriteArrayList<>();
        cluster.router.log(log::add);

        nexus.succeed("Allocate", "subscriber_id: 's' pool_id: 'z' request_id: 'x'");

        assertThat(log).hasSize(1);
        assertThat(log.get(0).envelope().command()).isInstanceOf(Command.Allocate.class);
        assertThat(log.get(0).applied().updates())
                .extracting(update -> RowKeys.kind(update.key()))
                .containsExactlyInAnyOrder(RowKeys.COUNTERS, RowKeys.ALLOCATION);
    }

    @Test
    void allocateThatSkippedAClaimOutsideTheGroup_retriedAfterThePoolIsBack_changesNothing() {
        groupWithAFullHome();
        nexus.succeed("Allocate", S_IN_G + "gateway_id: 'bng-1'");
        nexus.succeed("Release", "subscriber_id: 'first' pool_id: 'a'");
        nexus.succeed("UpdateGroup", "id: 'g' pools: ['a']");
        String request = S_IN_G + "gateway_id: 'bng-2' request_id: 'x'";
        AllocateResponse first = (AllocateResponse) nexus.succeed("Allocate", request);
        nexus.succeed("UpdateGroup", "id: 'g' pools: ['a', 'b']");
        Map<String, String> before = nexus.state();

        AllocateResponse retry = (AllocateResponse) nexus.succeed("Allocate", request);

        assertThat(retry.getAllocation()).isEqualTo(first.getAllocation());
        assertThat(nexus.state()).isEqualTo(before);
    }

    @Test
    void releaseThatSkippedAClaimOutsideTheGroup_retriedAfterThePoolIsBack_freesNothing() {
        groupWithAFullHome();
        nexus.succeed("Allocate", S_IN_G);
        nexus.succeed("UpdateGroup", "id: 'g' pools: ['a']");
        assertThat(nexus.call("Release", S_IN_G + "request_id: 'x'").reason()).isEqualTo("NO_SUCH_ALLOCATION");
        nexus.succeed("UpdateGroup", "id: 'g' pools: ['a', 'b']");

        assertThat(nexus.call("Release", S_IN_G + "request_id: 'x'").reason()).isEqualTo("NO_SUCH_ALLOCATION");

        assertThat(held("s")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"Release, b", "Release, g", "ReleaseAll, ''", "ReleaseAll, g"})
    void releaseRetried_keepsALaterStaticAddress(String rpc, String poolId) {
        groupWithAFullHome();
        String release = "subscriber_id: 's' pool_id: '" + poolId + "' request_id: ";
        assertThat(nexus.call(rpc, release + "'none'").reason()).isEqualTo("NO_SUCH_ALLOCATION");
        nexus.succeed("Allocate", S_IN_G);
        nexus.succeed(rpc, release + "'lease'");
        nexus.succeed("Reserve", STATIC_OF_S);
        nexus.succeed(rpc, release + "'static'");
        assertThat(cluster.directory.staticsOf("s")).isEmpty();
        nexus.succeed("Reserve", STATIC_OF_S);

        for (String id : List.of("'none'", "'lease'", "'static'")) {
            nexus.call(rpc, release + id);
            assertThat(cluster.directory.staticsOf("s")).as(id).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"Release, b", "Release, g", "ReleaseAll, ''"})
    void releaseThatFailedAtItsStaticAddress_isFinishedByItsRetry(String rpc, String poolId) {
        groupWithAFullHome();
        nexus.succeed("Reserve", STATIC_OF_S);
        String release = "subscriber_id: 's' pool_id: '" + poolId + "' request_id: 'x' ";
        cluster.router.fail(command -> command instanceof DedupCommand.Pin || command instanceof StaticCommand.End);
        assertThat(nexus.call(rpc, release).isSuccess()).isFalse();
        cluster.router.fail(command -> DedupCommand.unwrap(command) instanceof StaticCommand.End);
        assertThat(nexus.call(rpc, release).isSuccess()).isFalse();
        cluster.router.fail(command -> false);

        nexus.succeed(rpc, release + "retry_age_ms: 5");

        assertThat(cluster.directory.staticsOf("s")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Release, b", "Release, g", "ReleaseAll, ''"})
    void releaseThatFailedAtItsStaticAddress_keepsALaterReservationOfThatAddress(String rpc, String poolId) {
        groupWithAFullHome();
        nexus.succeed("Reserve", STATIC_OF_S);
        String release = "subscriber_id: 's' pool_id: '" + poolId + "' request_id: ";
        cluster.router.fail(command -> command instanceof StaticCommand.End);
        assertThat(nexus.call(rpc, release + "'x'").isSuccess()).isFalse();
        cluster.router.fail(command -> false);
        List<Command> applied = new CopyOnWriteArrayList<>();
        cluster.router.listen((command, outcome) -> {
            cluster.directory.learn(command, outcome);
            applied.add(command);
        });
        nexus.succeed(rpc, release + "'y'");
        cluster.passSeconds(1);
        nexus.succeed("Reserve", STATIC_OF_S);

        nexus.call(rpc, release + "'x' retry_age_ms: 1000");
        // A node whose replica still shows the first reservation sends the same command as before.
        Command stale = applied.stream()
                .filter(StaticCommand.End.class::isInstance)
                .findFirst()
                .orElseThrow();
        cluster.router
                .submit(cluster.directory.byId("b").segment(), 1, stale, LocalCluster.deadlineNanos())
                .join();

        assertThat(cluster.directory.staticsOf("s")).hasSize(1);
    }

    @Test
    void releaseAllThatRanWithoutTheMetaGroup_keepsLaterAddressesAtItsRetry() {
        groupWithAFullHome();
        nexus.succeed("Allocate", "subscriber_id: 'first' pool_id: 'b'");
        String release = "subscriber_id: 'first' request_id: 'x' ";
        cluster.router.leaderless(0, true);
        nexus.succeed("ReleaseAll", release);
        cluster.router.leaderless(0, false);
        nexus.succeed("Allocate", "subscriber_id: 'first' pool_id: 'a'");
        nexus.succeed("Reserve", STATIC_OF_S.replace("'s'", "'first'"));

        nexus.call("ReleaseAll", release + "retry_age_ms: 5");
        assertThat(held("first")).hasSize(1);
        nexus.call("ReleaseAll", release);

        assertThat(cluster.directory.staticsOf("first")).hasSize(1);
    }

    @Test
    void requestId_reusedForADifferentRequest_isRejected() {
        nexus.succeed("PutIsp", "isp { id: 'i' name: 'one' } request_id: 'x'");

        assertThat(nexus.call("PutIsp", "isp { id: 'i' name: 'two' } request_id: 'x'")
                        .reason())
                .isEqualTo("REQUEST_ID_REUSED");
    }

    @Test
    void retryAge_negativeOrWithoutARequestId_isInvalid() {
        assertThat(nexus.call("CreatePool", CREATE_Z + "retry_age_ms: 5").reason())
                .isEqualTo("INVALID_FIELD");
        assertThat(nexus.call("CreatePool", CREATE_Z + "request_id: 'x' retry_age_ms: -1")
                        .reason())
                .isEqualTo("INVALID_FIELD");
    }

    @Test
    void firstAttemptThatArrivesAfterARefusedRetry_allocatesNothing() {
        groupWithAFullHome();
        for (String target : List.of("b", "g")) {
            String request = "subscriber_id: 's' pool_id: '%s' request_id: '%s' ".formatted(target, target);
            nexus.succeed("Allocate", "subscriber_id: 'other' pool_id: 'b'");
            assertThat(nexus.call("Allocate", request + "retry_age_ms: 900").reason())
                    .isEqualTo("POOL_EXHAUSTED");
            nexus.succeed("Release", "subscriber_id: 'other' pool_id: 'b'");

            assertThat(nexus.call("Allocate", request).reason()).isEqualTo("RETRY_EXPIRED");
            assertThat(nexus.call("Allocate", request + "retry_age_ms: 500").reason())
                    .isEqualTo("RETRY_EXPIRED");
            assertThat(held("s")).isEmpty();

            nexus.succeed("Allocate", request + "retry_age_ms: 2000");
            nexus.succeed("Allocate", request);
            assertThat(held("s")).hasSize(1);
            nexus.succeed("Release", "subscriber_id: 's' pool_id: '" + target + "'");
        }
    }
}
