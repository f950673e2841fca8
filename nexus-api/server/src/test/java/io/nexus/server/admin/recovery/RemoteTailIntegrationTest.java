package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LogTail;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.SegmentSurvey;
import io.nexus.api.v1.SurveyedCopy;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recovery runs on a read replica, while another survivor has the log tail and the findings of an earlier recovery. */
class RemoteTailIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NODES = 4;
    private static final int SEGMENT = 1;

    @TempDir
    Path dir;

    @Test
    void tailAndFindingsOfAnotherSurvivor_areRecovered() throws IOException {
        try (LocalNodes nodes = new LocalNodes(NODES, NODES, dir, Map.of("NEXUS_SEGMENTS", "1"))) {
            List<SurveyedCopy> copies = survey(nodes, 0).getCopiesList();
            int replica = firstNode(copies, false);
            int member = firstNode(copies, true);
            Path store = dir.resolve("node-" + member).resolve("store");
            Map<String, String> acknowledged = new HashMap<>();
            int pool;
            try (NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
                pool = client.createPool(CreatePoolRequest.newBuilder()
                                .setSpec(PoolSpec.newBuilder().setId("p").setCidr("100.64.0.0/24"))
                                .build())
                        .join()
                        .getInstance();
                Awaitility.await().atMost(TIMEOUT).until(nodes::level);
                nodes.stop(replica);
                nodes.stop(member);
                copyTree(store, dir.resolve("old-store"));
                nodes.start(member);
                for (int i = 0; i < 5; i++) {
                    acknowledged.put(
                            "s" + i,
                            client.allocate(AllocateRequest.newBuilder()
                                            .setPoolId("p")
                                            .setSubscriberId("s" + i)
                                            .build())
                                    .join()
                                    .getIp());
                }
                Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(nodes::level);
            }
            nodes.stop(IntStream.range(0, NODES)
                    .filter(node -> node != replica)
                    .boxed()
                    .toList());
            Directories.delete(store);
            Files.move(dir.resolve("old-store"), store);
            keepFinding(dir.resolve("node-" + member), pool, 99, "anna");
            acknowledged.put("anna", "100.64.0.99");
            nodes.start(member);
            nodes.start(replica);

            Awaitility.await()
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(survey(nodes, replica).getTailsList())
                            .extracting(LogTail::getName)
                            .containsExactly("node-" + member));
            RecoveryIntegrationTest.recover(
                    nodes,
                    replica,
                    RecoverRequest.newBuilder()
                            .setExecute(true)
                            .setAcceptDataLoss(true)
                            .build());

            try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(member)), TIMEOUT)) {
                acknowledged.forEach((subscriber, ip) -> assertThat(client.lookupBySubscriber(subscriber, ReadAt.OWNER)
                                .join()
                                .getAllocationsList())
                        .extracting(Allocation::getIp)
                        .containsExactly(ip));
            }
            Awaitility.await("equal digests").atMost(TIMEOUT).until(nodes::level);
            Awaitility.await("the retired log is deleted")
                    .atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(dir.resolve("node-" + member).resolve("recovery/retired-logs"))
                                    .isEmptyDirectory());
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static SegmentSurvey survey(LocalNodes nodes, int node) {
        return RecoveryIntegrationTest.recover(
                        nodes,
                        node,
                        RecoverRequest.newBuilder().addSegments(SEGMENT).build())
                .get(0)
                .getSurvey();
    }

    private static int firstNode(List<SurveyedCopy> copies, boolean member) {
        return copies.stream()
                .filter(copy -> copy.getMember() == member)
                .map(copy -> Integer.parseInt(copy.getName().substring("node-".length())))
                .findFirst()
                .orElseThrow();
    }

    /** Left by a recovery that no surviving catalogue records. */
    private static void keepFinding(Path data, int pool, long unit, String subscriber) {
        Identity holder = Identity.of(subscriber);
        AllocationRow row =
                new AllocationRowBuilder(AllocType.PERMANENT, 1, 1, 50, 7, holder, new byte[0], 10, 10, 0).build();
        OrphanSearch.Candidate found = new OrphanSearch.Candidate(new Orphan(pool, unit, row.encode()), holder);
        Incarnation forgotten = new Incarnation(SEGMENT, 2, 77, Position.start(SEGMENT, 1, 9), List.of("gone"), true);
        PendingOrphanStore.toPages(forgotten, Map.of(found, ReplicaReport.unreachable("", "gone")))
                .forEach(page -> PendingOrphanStore.save(new RecoveryFiles(data.resolve("recovery")), page));
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
