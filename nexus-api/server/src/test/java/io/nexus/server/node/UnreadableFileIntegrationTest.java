package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts real nodes with a file that can be opened but not read. */
@EnabledOnOs(OS.LINUX)
final class UnreadableFileIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> ONE_SEGMENT = Map.of("NEXUS_SEGMENTS", "1");

    @TempDir
    Path dir;

    @Test
    void writeAheadLogOfTheOnlyNode_isReplacedFromTheRaftLog() throws IOException {
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT)) {
            List<String> taken = fillPool(nodes);
            Path crashed = Files.createDirectory(dir.resolve("crashed"));
            for (String name : List.of("store", "raft")) {
                copy(data().resolve(name), crashed.resolve(name)); // an orderly stop would empty the write-ahead log
            }
            nodes.stop(0);
            for (String name : List.of("store", "raft")) {
                Directories.delete(data().resolve(name));
                Files.move(crashed.resolve(name), data().resolve(name));
            }
            makeUnreadable(newest("store/*.log"));

            nodes.start(0);
            nodes.awaitReady();

            assertThat(data().resolve("store.corrupt-1")).exists();
            assertAllocationsKept(nodes, taken);
        }
    }

    @Test
    void storesOfANodeWithPeers_areFetchedAgain() throws IOException {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, ONE_SEGMENT)) {
            List<String> taken = fillPool(nodes);
            nodes.stop(0);
            makeUnreadable(newest("store/MANIFEST-*"));
            makeUnreadable(newest("records/CURRENT"));

            nodes.start(0);
            nodes.awaitReady();

            assertThat(data().resolve("store.corrupt-1")).exists();
            assertThat(data().resolve("records.corrupt-1")).exists();
            await().atMost(TIMEOUT).until(nodes::level);
            assertAllocationsKept(nodes, taken);
        }
    }

    @Test
    void filesWithoutData_doNotCostTheStore() throws IOException {
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT)) {
            List<String> taken = fillPool(nodes);
            nodes.stop(0);
            for (String file : List.of("store/IDENTITY", "store/OPTIONS-*", "records/IDENTITY")) {
                makeUnreadable(newest(file));
            }

            nodes.start(0);
            nodes.awaitReady();

            assertThat(data().resolve("store.corrupt-1")).doesNotExist();
            assertAllocationsKept(nodes, taken);
        }
    }

    @Test
    void fileThatTheOnlyNodeCannotReplace_namesTheRemedy_andNothingIsLost() throws IOException {
        Map<String, String> remedies = Map.of(
                "store/CURRENT", "nexus restore BACKUP",
                "store/MANIFEST-*", "nexus restore BACKUP",
                "records/*.log", "--lost-records",
                "node.json", "Restore it from a backup");
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT)) {
            List<String> taken = fillPool(nodes);
            nodes.stop(0);
            for (Map.Entry<String, String> remedy : remedies.entrySet()) {
                Path file = newest(remedy.getKey());
                byte[] content = Files.readAllBytes(file);
                makeUnreadable(file);

                assertThatThrownBy(() -> nodes.start(0))
                        .isInstanceOf(DataDirectoryException.class)
                        .hasMessageContainingAll(file.toString(), remedy.getValue());

                Files.delete(file);
                Files.write(file, content);
            }

            nodes.start(0);
            nodes.awaitReady();
            assertAllocationsKept(nodes, taken);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "raft/*/current/log_*, it will join the cluster as a new node",
        "raft/*/current/raft-meta, must not vote again"
    })
    void raftFile_stopsTheNodeWithAdvice_andStays(String glob, String advice) throws IOException {
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT)) {
            nodes.stop(0);
            Path file = newest(glob);
            makeUnreadable(file);

            nodes.start(0);

            await().atMost(TIMEOUT).until(() -> !nodes.fatalities().isEmpty());
            assertThat(nodes.fatalities().get(0)).contains(file.toString(), advice);
            assertThat(file).exists();
        }
    }

    private Path data() {
        return dir.resolve("node-0");
    }

    /** Returns the file of the first node that matches and has the highest name. */
    private Path newest(String glob) throws IOException {
        try (Stream<Path> files = Files.walk(data())) {
            return files.filter(dir.getFileSystem().getPathMatcher("glob:" + data() + "/" + glob)::matches)
                    .max(Comparator.naturalOrder())
                    .orElseGet(() -> data().resolve(glob));
        }
    }

    /**
     * No process maps the address 0, so Linux fails a read at the start of {@code /proc/self/mem} with EIO. That file has the
     * size 0, however, and the node does not read an empty Raft log. A directory stands in there, because it too can be opened
     * but not read.
     */
    private static void makeUnreadable(Path file) throws IOException {
        Files.deleteIfExists(file);
        if (file.getFileName().toString().startsWith("log_")) {
            Files.createDirectories(file.resolve("entry"));
        } else {
            Files.createSymbolicLink(file, Path.of("/proc/self/mem"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static List<String> fillPool(LocalNodes nodes) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), TIMEOUT)) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("10.0.0.0/24"))
                            .build())
                    .join();
            return allocateAll(client);
        }
    }

    private static void assertAllocationsKept(LocalNodes nodes, List<String> taken) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), TIMEOUT)) {
            assertThat(allocate(client, "newcomer")).isNotIn(taken);
            assertThat(allocateAll(client)).isEqualTo(taken);
        }
    }

    private static List<String> allocateAll(NexusClient client) {
        return IntStream.range(0, 5).mapToObj(i -> allocate(client, "s" + i)).toList();
    }

    private static String allocate(NexusClient client, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId("homes")
                        .setSubscriberId(subscriber)
                        .build())
                .join()
                .getIp();
    }
}
