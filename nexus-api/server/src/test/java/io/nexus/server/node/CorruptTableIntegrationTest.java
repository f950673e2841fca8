package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeleteRecordRequest;
import io.nexus.api.v1.Device;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutDeviceRequest;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.storage.RocksRecordStore;
import io.nexus.statemachine.storage.StorageFailureException;
import io.nexus.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/** Flips bits in the table files of real nodes. */
final class CorruptTableIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> ONE_SEGMENT = Map.of("NEXUS_SEGMENTS", "1");

    @TempDir
    Path dir;

    @Test
    void nodeWithPeers_repairsBothStores_andKeepsWhatOnlyItHad() throws IOException {
        Path data = dir.resolve("node-0");
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, ONE_SEGMENT);
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), TIMEOUT)) {
            client.createPool(pool("homes", "10.0.0.0/22").build()).join();
            CreatePoolRequest.Builder edge = pool("edge", "10.8.0.0/24").setNode("node-0");
            edge.getSpecBuilder().setReplicas(1);
            client.createPool(edge.build()).join();
            String onEdge = allocate(client, "edge", "eve").join();
            List<String> taken = many(i -> allocate(client, "homes", "s" + i));
            assertThat(many(i -> putDevice(client, "d" + i))).isNotEmpty();
            await().untilAsserted(() ->
                    assertThat(List.of(devices(nodes, 1), devices(nodes, 2))).allMatch(ids -> ids.size() == 300));
            String nodeId = client.status().join().getNodeId();
            nodes.stop(List.of(1, 2));
            putDevice(client, "unreplicated").join();
            client.ask(
                            RecordServiceGrpc.getDeleteDeviceMethod(),
                            DeleteRecordRequest.newBuilder().setId("d99").build())
                    .join();
            nodes.stop(0);
            RocksRecordStore.open(data.resolve("records"), StoreOptions.DEFAULT).close(); // writes a table file
            flipBit(data.resolve("store"), 0);
            flipBit(data.resolve("records"), 0.6);

            nodes.start(0);
            nodes.start(1); // Node 2 stays down, so every quorum needs the repaired node.
            nodes.awaitReady();

            assertThat(allocate(client, "homes", "s7").join()).isEqualTo(taken.get(7));
            assertThat(allocate(client, "homes", "new").join()).isNotIn(taken);
            assertThat(allocate(client, "edge", "new").join()).isNotEqualTo(onEdge);
            await().until(nodes::level);
            await().untilAsserted(() -> assertThat(devices(nodes, 1))
                    .hasSize(300)
                    .contains("unreplicated")
                    .doesNotContain("d99"));
            StatusResponse status = client.status().join();
            assertThat(status.getNodeId()).isEqualTo(nodeId);
            assertThat(String.join(" ", status.getWarningsList())).contains("store.corrupt-1", "records.corrupt-1");
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    @Test
    void singleNode_namesTheRemedy_andKeepsItsFiles() throws IOException {
        Path data = dir.resolve("node-0");
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT);
                NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
            client.createPool(pool("homes", "10.0.0.0/22").build()).join();
            List<String> taken = many(i -> allocate(client, "homes", "s" + i));
            nodes.stop(0);
            RocksRecordStore.open(data.resolve("records"), StoreOptions.DEFAULT).close(); // writes a table file

            for (String store : List.of("store", "records")) {
                flipBit(data.resolve(store), 0);
                assertThatThrownBy(() -> nodes.start(0))
                        .isInstanceOf(DataDirectoryException.class)
                        .hasMessageContainingAll(store + " is corrupt", ".sst", "nexus restore BACKUP");
                flipBit(data.resolve(store), 0);
            }

            // A repair that ends between its two renames leaves this state.
            Files.move(data.resolve("store"), data.resolve("store.new"));
            nodes.start(0);
            nodes.awaitReady();
            assertThat(allocate(client, "homes", "s7").join()).isEqualTo(taken.get(7));
        }
    }

    @Test
    void singleNode_rebuildsACorruptIndex() throws IOException {
        Path data = dir.resolve("node-0");
        try (LocalNodes nodes = new LocalNodes(1, 1, dir, ONE_SEGMENT);
                NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
            client.createPool(pool("homes", "10.0.0.0/22").build()).join();
            List<String> taken = many(i -> allocate(client, "homes", "s" + i));
            nodes.stop(0);
            flipBit(data.resolve("store"), true, 0);

            nodes.start(0);
            nodes.awaitReady();

            assertThat(data.resolve("store.corrupt-1")).exists();
            assertThat(many(i -> allocate(client, "homes", "s" + i))).isEqualTo(taken);
        }
    }

    @Test
    void onlyCorruption_makesTheNextStartVerifyALargeStore() {
        DataDirectory data = new DataDirectory(dir);

        StoreOpener.noteFailure(data, failure(Status.Code.IOError));
        assertThat(data.verificationRequest()).doesNotExist();
        StoreOpener.noteFailure(data, failure(Status.Code.Corruption));
        assertThat(data.verificationRequest()).exists();
    }

    private static StorageFailureException failure(Status.Code code) {
        return new StorageFailureException(
                "cannot read", new RocksDBException(new Status(code, Status.SubCode.None, "test")));
    }

    private static void flipBit(Path store, double fraction) throws IOException {
        flipBit(store, false, fraction);
    }

    private static boolean isIndex(Path table) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            return reader.getTableProperties().getPrefixExtractorName().contains("FixedPrefix");
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }

    /** Flips one bit of the largest table file of the rows or of the subscriber index, at a fraction of its length. */
    private static void flipBit(Path store, boolean inIndex, double fraction) throws IOException {
        Path table = Directories.list(store).stream()
                .filter(file -> file.toString().endsWith(".sst") && isIndex(file) == inIndex)
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(table);
        bytes[(int) (bytes.length * fraction)] ^= 1;
        Files.write(table, bytes);
    }

    private static <T> List<T> many(IntFunction<CompletableFuture<T>> call) {
        List<CompletableFuture<T>> calls =
                IntStream.range(0, 300).mapToObj(call).toList();
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static CreatePoolRequest.Builder pool(String id, String cidr) {
        return CreatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr));
    }

    private static CompletableFuture<String> allocate(NexusClient client, String pool, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .build())
                .thenApply(response -> response.getIp());
    }

    private static CompletableFuture<String> putDevice(NexusClient client, String id) {
        Device.Builder device = Device.newBuilder()
                .setId(id)
                .setSerial(UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8))
                        .toString());
        return client.ask(
                        RecordServiceGrpc.getPutDeviceMethod(),
                        PutDeviceRequest.newBuilder().setDevice(device).build())
                .thenApply(response -> id);
    }

    private static List<String> devices(LocalNodes nodes, int node) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(node)), TIMEOUT)) {
            return client
                    .ask(
                            RecordServiceGrpc.getListDevicesMethod(),
                            ListRecordsRequest.newBuilder().setLimit(1000).build())
                    .join()
                    .getDevicesList()
                    .stream()
                    .map(Device::getId)
                    .toList();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().ignoreExceptions().atMost(TIMEOUT);
    }
}
