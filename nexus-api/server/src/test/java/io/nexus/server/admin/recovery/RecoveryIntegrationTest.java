package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryResult;
import io.nexus.api.v1.RecoveryServiceGrpc;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.api.v1.SegmentSurvey;
import io.nexus.api.v1.SurveyedCopy;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes are gone with their disks: what a survivor had seen is still there, and nobody shares. */
final class RecoveryIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final List<Integer> LOST = List.of(0, 1, 2);
    private static final List<Integer> WIPED = List.of(0, 1);
    /** Its disk turns up again when the others have gone on without it. */
    private static final int FOUND_AGAIN = 2;

    private static final List<Integer> SURVIVORS = List.of(3, 4);
    private static final int POOLS = 6;
    private static final int SUBSCRIBERS = 120;

    @TempDir
    Path dir;

    @Test
    void threeOfFiveNodes_goneWithTheirDisks() throws IOException {
        try (LocalNodes nodes = new LocalNodes(5, 5, dir, Map.of("NEXUS_REPLICATION", "3"))) {
            Map<String, String> given = new ConcurrentHashMap<>();
            try (NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
                createPools(client);
                allocate(client, given, 0, SUBSCRIBERS);
            }
            nodes.stop(LOST);
            for (int node : WIPED) {
                wipe(dir.resolve("node-" + node));
            }
            Files.move(dir.resolve("node-" + FOUND_AGAIN), dir.resolve("found-again"));
            Map<String, String> seen = seen(nodes, given);
            assertThat(seen).isNotEmpty();

            List<SegmentSurvey> surveys = surveys(nodes, RecoverRequest.getDefaultInstance());
            assertThat(surveys)
                    .allMatch(
                            survey -> hasMajority(survey) || survey.getVerdict().equals("LOST"));
            assertThat(surveys.get(0).getVerdict()).as("the meta group").isEqualTo("LOST");
            assertThatThrownBy(() -> recover(
                            nodes, RecoverRequest.newBuilder().setExecute(true).build()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refusal ->
                                    assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT));

            List<RecoveryResult> results =
                    recover(
                                    nodes,
                                    RecoverRequest.newBuilder()
                                            .setExecute(true)
                                            .setAcceptDataLoss(true)
                                            .build())
                            .stream()
                            .filter(RecoverEvent::hasResult)
                            .map(RecoverEvent::getResult)
                            .toList();
            assertThat(results).hasSize((int) surveys.stream()
                    .filter(survey -> survey.getVerdict().equals("LOST"))
                    .count());
            for (RecoveryResult result : results) {
                // A replayed log tail takes an incarnation number of its own.
                int first = result.getSegment() == 0 ? 2 : (results.get(0).getIncarnation() - 1 << 16) + 1;
                assertThat(result.getIncarnation()).isBetween(first, first + 1);
                assertThat(Path.of(result.getReport())).exists();
            }

            assertGoesOn(nodes, seen);
            assertThat(surveys(nodes, RecoverRequest.getDefaultInstance()))
                    .extracting(SegmentSurvey::getVerdict)
                    .containsOnly("HEALTHY");
            assertRestart(nodes, seen);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** Two of three decided while the third was away, and are lost; it goes on alone, and then one of them is found again. */
    @Test
    void whatOnlyADiskKnowsThatIsFoundAgain_isItsOwnersAgain() throws IOException {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            Map<String, String> given = new HashMap<>();
            Allocation renewed;
            try (NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
                createPools(client);
                client.allocate(AllocateRequest.newBuilder()
                                .setPoolId("p0")
                                .setSubscriberId("renews")
                                .setTtlSeconds(3_600)
                                .build())
                        .join();
                Awaitility.await("all know it").atMost(TIMEOUT).until(nodes::level);
                nodes.stop(2);
                allocate(client, given, 0, SUBSCRIBERS / 4);
                renewed = client.renew(RenewRequest.newBuilder()
                                .setPoolId("p0")
                                .setSubscriberId("renews")
                                .setTtlSeconds(86_400)
                                .build())
                        .join()
                        .getAllocation();
            }
            nodes.stop(List.of(0, 1));
            nodes.start(2);
            Awaitility.await("the one that is left noticed")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> recover(nodes, 2, RecoverRequest.getDefaultInstance()).stream()
                            .allMatch(event -> event.getSurvey().getVerdict().equals("LOST")));
            RecoverRequest execute = RecoverRequest.newBuilder()
                    .setExecute(true)
                    .setAcceptDataLoss(true)
                    .build();
            assertThat(recover(nodes, 2, execute)).anyMatch(RecoverEvent::hasResult);
            assertThat(lookups(nodes, 2, given)).isEmpty();

            nodes.start(1);
            Awaitility.await("what it held is entered")
                    .atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> lookups(nodes, 2, given).equals(given)
                            && expiresAt(nodes, "renews") == renewed.getExpiresAt());
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** Allocations, pools and lookups work again, on the survivors alone. */
    private static void assertGoesOn(LocalNodes nodes, Map<String, String> seen) {
        List<String> survivors = SURVIVORS.stream().map(nodes::grpcAddress).toList();
        Map<String, String> after = new HashMap<>();
        try (NexusClient client = new NexusClient(survivors, TIMEOUT)) {
            assertThat(client.listPools(ListPoolsRequest.getDefaultInstance())
                            .join()
                            .getPoolsList())
                    .isNotEmpty()
                    .allSatisfy(pool -> resume(client, pool.getSpec().getId()));
            allocate(client, after, 0, 2 * SUBSCRIBERS);
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("new").setCidr("100.127.0.0/24"))
                            .build())
                    .join();
            resume(client, "new");
            assertThat(allocate(client, "new", "s-new").getIp()).startsWith("100.127.0.");
        }
        assertThat(after).containsAllEntriesOf(seen);
        assertThat(after.values()).doesNotHaveDuplicates();
    }

    /** The survivors find the new groups again, the lost ones come back as new nodes, one with its old disk. */
    private void assertRestart(LocalNodes nodes, Map<String, String> seen) throws IOException {
        nodes.stop(SURVIVORS);
        SURVIVORS.forEach(nodes::start);
        nodes.awaitReady();
        SURVIVORS.forEach(node -> assertThat(lookups(nodes, node, seen)).isEqualTo(seen));
        // A blank node enters a cluster that the majority of those whom it is told of are in.
        WIPED.forEach(node -> nodes.start(node, List.of(node, 3, 4)));
        Files.move(dir.resolve("found-again"), dir.resolve("node-" + FOUND_AGAIN));
        nodes.start(FOUND_AGAIN);
        Awaitility.await("everything is there on every node")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> Stream.concat(LOST.stream(), SURVIVORS.stream())
                                .allMatch(node -> lookups(nodes, node, seen).equals(seen))
                        && nodes.level());
    }

    private static boolean hasMajority(SegmentSurvey survey) {
        long members =
                survey.getCopiesList().stream().filter(SurveyedCopy::getMember).count();
        long there = survey.getCopiesList().stream()
                .filter(copy -> copy.getMember() && copy.getReachable())
                .count();
        return 2 * there > members;
    }

    static void createPools(NexusClient client) {
        for (int pool = 0; pool < POOLS; pool++) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("p" + pool).setCidr("100.64." + pool + ".0/24"))
                            .build())
                    .join();
        }
    }

    private static void allocate(NexusClient client, Map<String, String> into, int from, int to) {
        for (int i = from; i < to; i++) {
            into.put("s" + i, allocate(client, "p" + i % POOLS, "s" + i).getIp());
        }
    }

    private static AllocateResponse allocate(NexusClient client, String pool, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .build())
                .join();
    }

    /** What any survivor's own copy knows. */
    private static Map<String, String> seen(LocalNodes nodes, Map<String, String> given) {
        Map<String, String> seen = new HashMap<>();
        SURVIVORS.forEach(node -> seen.putAll(lookups(nodes, node, given)));
        return seen;
    }

    private static Map<String, String> lookups(LocalNodes nodes, int node, Map<String, String> subscribers) {
        Map<String, String> found = new HashMap<>();
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(node)), Duration.ofSeconds(2))) {
            for (String subscriber : subscribers.keySet()) {
                LookupResponse answer =
                        client.lookupBySubscriber(subscriber, ReadAt.LOCAL).join();
                if (answer.getAllocationsCount() > 0) {
                    found.put(subscriber, answer.getAllocations(0).getIp());
                }
            }
        } catch (CompletionException e) {
            assertThat(e).hasCauseInstanceOf(NexusClientException.class); // it cannot say "nobody" without the owner
        }
        return found;
    }

    private static long expiresAt(LocalNodes nodes, String subscriber) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(2)), TIMEOUT)) {
            return client.lookupBySubscriber(subscriber, ReadAt.LOCAL)
                    .join()
                    .getAllocations(0)
                    .getExpiresAt();
        }
    }

    private static List<SegmentSurvey> surveys(LocalNodes nodes, RecoverRequest request) {
        return recover(nodes, request).stream()
                .filter(RecoverEvent::hasSurvey)
                .map(RecoverEvent::getSurvey)
                .toList();
    }

    private static List<RecoverEvent> recover(LocalNodes nodes, RecoverRequest request) {
        return recover(nodes, SURVIVORS.get(0), request);
    }

    static List<RecoverEvent> recover(LocalNodes nodes, int asked, RecoverRequest request) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(asked))
                .usePlaintext()
                .build();
        try {
            List<RecoverEvent> events = new ArrayList<>();
            RecoveryServiceGrpc.newBlockingStub(channel).recover(request).forEachRemaining(events::add);
            return events;
        } finally {
            channel.shutdownNow();
        }
    }

    /** After lost writes, a pool chooses addresses for a client without a BNG only on the operator's word. */
    static void resume(NexusClient client, String pool) {
        client.ask(
                        PoolServiceGrpc.getRepairPoolMethod(),
                        RepairPoolRequest.newBuilder()
                                .setPoolId(pool)
                                .setAction("resume")
                                .build())
                .join();
    }

    private static void wipe(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
