package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.IdentityFile;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in this JVM; the disk of one is put back from a copy of the same term. */
final class OldImageIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final int VICTIM = 2;

    @TempDir
    Path dir;

    @Test
    void oldImage_isRefusedWhoeverStartsFirst_andTakenInAnewWhenEmptied() throws IOException {
        Path disk = dir.resolve("node-" + VICTIM);
        Path image = dir.resolve("image");
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            createPool(nodes);
            allocate(nodes, "before");
            nodes.stop(VICTIM);
            copy(disk, image);
            nodes.start(VICTIM);
            nodes.awaitReady();
            String later = allocate(nodes, "after");
            Awaitility.await("the others have it on their disks")
                    .atMost(LONG)
                    .until(() -> remembered(0, VICTIM) > runs(image) && remembered(1, VICTIM) > runs(image));

            nodes.stop(VICTIM);
            assertThat(nodes.fatalities()).as("its own disk is good").isEmpty();
            putBack(image, disk);
            nodes.start(VICTIM);
            awaitRefusal(nodes, 1);
            nodes.stop(List.of(0, 1, VICTIM));

            // Nobody is there who could tell it, and those who come remember it by their disks alone.
            putBack(image, disk);
            nodes.start(VICTIM);
            Awaitility.await("it runs").atMost(LONG).until(() -> runs(disk) > runs(image));
            assertThat(nodes.fatalities()).hasSize(1);
            nodes.start(1);
            awaitRefusal(nodes, 2);

            nodes.stop(VICTIM);
            delete(disk);
            nodes.start(0);
            nodes.start(VICTIM);
            nodes.awaitReady();
            assertThat(allocate(nodes, "after")).isEqualTo(later);
            Awaitility.await("it has everything again").atMost(LONG).until(nodes::level);
            assertThat(nodes.fatalities()).hasSize(2);
        }
    }

    /** While one node is down nobody knows better than two old disks, and they have the majority: what they gave must stay. */
    @Test
    void oldImagesOfMost_serveOn_andWhoRemembersMoreStaysOut() throws IOException {
        List<Integer> most = List.of(0, 1);
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            createPool(nodes);
            nodes.stop(most);
            for (int node : most) {
                copy(disk(node), dir.resolve("image-" + node));
            }
            most.forEach(nodes::start);
            nodes.awaitReady();
            Awaitility.await("the third has it on its disk")
                    .atMost(LONG)
                    .until(() -> most.stream()
                            .allMatch(node -> remembered(VICTIM, node) > runs(dir.resolve("image-" + node))));
            nodes.stop(List.of(0, 1, VICTIM));

            for (int node : most) {
                putBack(dir.resolve("image-" + node), disk(node));
            }
            most.forEach(nodes::start);
            nodes.awaitReady();
            String since = allocate(nodes, "since");
            nodes.start(VICTIM);
            Awaitility.await("it stays out")
                    .atMost(LONG)
                    .until(() -> !nodes.fatalities().isEmpty());
            nodes.stop(VICTIM);
            Awaitility.await("the pool knows of its loss")
                    .atMost(LONG)
                    .until(() -> lostWrites(nodes).contains("disks of most nodes"));
            assertThat(allocate(nodes, "since")).isEqualTo(since);

            delete(disk(VICTIM));
            nodes.start(VICTIM);
            nodes.awaitReady();
            Awaitility.await("it has everything").atMost(LONG).until(nodes::level);
            assertThat(allocate(nodes, "since")).isEqualTo(since);
            assertThat(nodes.fatalities())
                    .singleElement()
                    .asString()
                    .startsWith("node " + VICTIM)
                    .contains("This node refuses to run", "node-0, node-1", "docs/operations/disaster-recovery.md");
        }
    }

    @Test
    void oldImageOfTheOnlyNode_learnsFromTheTokenOfALostWrite() throws IOException {
        Path image = dir.resolve("image");
        try (LocalNodes nodes = new LocalNodes(1, dir)) {
            createPool(nodes);
            allocate(nodes, "before");
            nodes.stop(0);
            copy(disk(0), image);
            nodes.start(0);
            nodes.awaitReady();
            String token = "";
            for (int i = 0; i < 20; i++) {
                token = allocation(nodes, "lost" + i).getToken();
            }
            nodes.stop(0);
            putBack(image, disk(0));
            nodes.start(0);
            nodes.awaitReady();
            LookupRequest lookup = LookupRequest.newBuilder()
                    .setSubscriberId("lost19")
                    .setConsistency(Consistency.newBuilder().setToken(token))
                    .build();

            try (NexusClient client = new NexusClient(nodes.grpcAddresses(), Duration.ofSeconds(30))) {
                assertThatThrownBy(() -> client.lookupBySubscriber(lookup).join())
                        .hasMessageContaining("has only reached write");
            }

            assertThat(lostWrites(nodes)).contains("consistency token");
        }
    }

    private static String lostWrites(LocalNodes nodes) {
        try (NexusClient client = new NexusClient(nodes.grpcAddresses(), Duration.ofSeconds(30))) {
            return client.listPools(ListPoolsRequest.getDefaultInstance())
                    .join()
                    .getPools(0)
                    .getLearning()
                    .getSummary();
        }
    }

    private Path disk(int node) {
        return dir.resolve("node-" + node);
    }

    /** How many processes ran on that disk. */
    private static int runs(Path disk) {
        return DiskMarks.open(disk.resolve("marks"), nodeId(disk)).last().getRun();
    }

    /** The last process of the other node of which that node's disk knows. */
    private int remembered(int node, int other) {
        return DiskMarks.open(disk(node).resolve("marks"), "")
                .peerMark(nodeId(disk(other)))
                .getRun();
    }

    private static String nodeId(Path disk) {
        return new IdentityFile(disk, "node.json").read().orElseThrow().nodeId();
    }

    private static void awaitRefusal(LocalNodes nodes, int count) {
        Awaitility.await("the old copy is recognised")
                .atMost(LONG)
                .until(() -> nodes.fatalities().size() >= count);
        assertThat(nodes.fatalities())
                .hasSize(count)
                .allSatisfy(text -> assertThat(text)
                        .startsWith("node " + VICTIM)
                        .contains("The data directory was rolled back", "lacks that mark", "empty the data"));
    }

    private static void createPool(LocalNodes nodes) {
        try (NexusClient client = new NexusClient(nodes.grpcAddresses(), Duration.ofSeconds(30))) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("10.7.0.0/24"))
                            .build())
                    .join();
        }
    }

    private static String allocate(LocalNodes nodes, String subscriber) {
        return allocation(nodes, subscriber).getIp();
    }

    private static AllocateResponse allocation(LocalNodes nodes, String subscriber) {
        try (NexusClient client = new NexusClient(nodes.grpcAddresses(), Duration.ofSeconds(30))) {
            return client.allocate(AllocateRequest.newBuilder()
                            .setPoolId("homes")
                            .setSubscriberId(subscriber)
                            .build())
                    .join();
        }
    }

    private static void putBack(Path image, Path disk) throws IOException {
        delete(disk);
        copy(image, disk);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
