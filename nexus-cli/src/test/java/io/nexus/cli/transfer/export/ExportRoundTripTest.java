package io.nexus.cli.transfer.export;

import static org.assertj.core.api.Assertions.assertThat;

import de.siegmar.fastcsv.reader.CsvReader;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.AllocationPages;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports seeded awkward text from one node and imports it into another, in every format. */
final class ExportRoundTripTest {
    private static final long SEED = Long.getLong("nexus.seed", 1);
    private static final int ROWS = 100;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final long END_SLACK_SECONDS = 60;
    private static final List<String> FRAGMENTS = List.of(
            " ",
            "\u00a0",
            "\u3000",
            "\u2028",
            "\ufeff",
            "\"",
            "'",
            ",",
            ";",
            "|",
            "\\",
            "=",
            "+",
            "-",
            "@",
            "#",
            "%",
            "{",
            "}",
            "=1+1",
            "'=1+1",
            "\uff1d",
            "NULL",
            "\\\\",
            "\\\"",
            "null",
            "\\N",
            "0",
            "007",
            "true",
            "=2C",
            "%41",
            "&#x2c",
            "a",
            "k\u00f6ln",
            "\u5317\u4eac",
            "\ud83d\ude00");

    @TempDir
    static Path dir;

    private static EmbeddedNode sourceNode;
    private static EmbeddedNode targetNode;
    private static NexusClient source;
    private static NexusClient target;

    private final Random random = new Random(SEED);
    private final Set<String> names = new HashSet<>();

    @BeforeAll
    static void start() throws IOException {
        sourceNode = new EmbeddedNode(dir.resolve("source"));
        targetNode = new EmbeddedNode(dir.resolve("target"));
        source = new NexusClient(List.of(sourceNode.grpc()), Duration.ofSeconds(20));
        target = new NexusClient(List.of(targetNode.grpc()), Duration.ofSeconds(20));
    }

    @AfterAll
    static void stop() {
        source.close();
        target.close();
        sourceNode.close();
        targetNode.close();
    }

    @ParameterizedTest
    @CsvSource({"csv, 1", "jsonl, 2"})
    void ownFormats_restoreEveryText(String format, int network) throws IOException {
        String id = "-@" + format;
        PoolSpec.Builder spec = pool(id, "10.0." + network + ".0/24")
                .setSpace("@" + format)
                .addAllDns(List.of("192.0.2.53", "192.0.2.54"))
                .addAllExclusions(List.of("10.0." + network + ".250", "10.0." + network + ".252/31"));
        while (spec.getMetadataCount() < 32) {
            spec.putMetadata(text(), random.nextInt(8) == 0 ? "" : text());
        }
        create(source, spec);
        for (int i = 0; i < ROWS; i++) {
            source.reservations()
                    .reserve(ReserveRequest.newBuilder()
                            .setPoolId(id)
                            .setIp("10.0." + network + "." + (2 + i))
                            .setSubscriberId(name())
                            .setStaticOrigin(List.of("", "reply", "file", "file_allocation")
                                    .get(i % 4))
                            .build())
                    .join();
        }
        allocate(id, request -> request);

        for (String kind : format.equals("csv") ? List.of(" --pools-only", " --reservations-only", "") : List.of("")) {
            transfer(id, "--format " + format + kind, kind.contains("reservations") ? " --reservations" : "");
        }

        assertThat(spec(target, id)).isEqualTo(spec(source, id));
        assertThat(reservations(target, id)).hasSize(ROWS).isEqualTo(reservations(source, id));
        assertSameAllocations(id, row -> row);
    }

    @ParameterizedTest
    @CsvSource({"kea4, 10.0.3.0/24, 32", "kea6, 2001:db8::/48, 56"})
    void keaFormats_restoreHoldersAndEnds(String format, String cidr, int length) throws IOException {
        create(source, pool(format, cidr).setPrefixLength(length));
        create(target, pool(format, cidr).setPrefixLength(length));
        allocate(
                format,
                request -> length == 32 || random.nextBoolean()
                        ? request
                        : request.setDuid("00030001020000000001").setIaid(random.nextInt()));

        transfer(format, "--format " + format, "");

        assertSameAllocations(format, row -> row);
    }

    @Test
    void radippool_restoresHoldersAndEnds() throws IOException {
        create(source, pool("ppp", "10.0.4.0/24"));
        create(target, pool("ppp", "10.0.4.0/24"));
        allocate("ppp", request -> request.setGatewayId("192.0.2.1"));

        transfer("ppp", "--format radippool --zone Asia/Tokyo --mac-format AA-BB-CC-DD-EE-FF", " --zone Asia/Tokyo");

        assertSameAllocations("ppp", Allocation.Builder::clearCircuitId);
    }

    /** An Accounting-On makes the addresses of ann and bob suspect. Another line of bob then starts a session. */
    @ParameterizedTest
    @CsvSource({
        "jsonl,     10.1.1.,      24",
        "csv,       10.1.2.,      24",
        "radippool, 10.1.3.,      24",
        "kea4,      10.1.4.,      24",
        "kea6,      2001:db8:1::, 120"
    })
    void suspectAddresses_stayLeased(String format, String network, int length) throws Exception {
        String id = "suspect-" + format;
        PoolSpec.Builder spec = pool(id, network + "0/" + length).setPrefixLength(length + 8);
        create(source, spec);
        create(target, spec);
        startSession(id, "ann", network, 2, 20);
        startSession(id, "bob", network, 3, 20);
        report(Map.of("Acct-Status-Type", "Accounting-On", "NAS-Identifier", id, "Acct-Delay-Time", "0"));
        startSession(id + "-other", "bob", network, 4, 0);
        String zone = format.equals("radippool") ? " --zone UTC" : "";

        transfer(id, "--omit-suspect --format " + format + zone, zone);
        assertThat(allocations(target, id)).map(Allocation::getIp).containsExactly(network + 4);

        transfer(id, "--format " + format + zone, zone);
        List<Allocation> imported = allocations(target, id);
        assertThat(imported).map(Allocation::getIp).containsExactly(network + 2, network + 3, network + 4);
        assertThat(imported).map(Allocation::getSubscriberId).containsExactly("ann", "suspect-" + network + 3, "bob");
        assertThat(imported.subList(0, 2))
                .allMatch(row -> row.getExpiresAt() - row.getAllocatedAt()
                        > Duration.ofDays(6).toSeconds());
    }

    @Test
    void reservedAddressThatAnotherLineUses_isNotExportedToItsOwner() throws Exception {
        PoolSpec.Builder spec = pool("quarantine", "10.1.9.0/24");
        create(source, spec);
        create(target, spec);
        source.reservations()
                .reserve(ReserveRequest.newBuilder()
                        .setPoolId("quarantine")
                        .setIp("10.1.9.2")
                        .setSubscriberId("ann")
                        .build())
                .join();
        report(
                Map.of(
                        "Acct-Status-Type",
                        "Start",
                        "Acct-Session-Id",
                        "1",
                        "NAS-Identifier",
                        "quarantine",
                        "User-Name",
                        "cid",
                        "Framed-IP-Address",
                        "10.1.9.2"),
                409);

        transfer("quarantine", "--format kea4", "");
        assertThat(allocations(target, "quarantine"))
                .map(Allocation::getSubscriberId)
                .containsExactly("suspect-10.1.9.2");

        source.reservations().unreserve("quarantine", "10.1.9.2").join();
        Path file = dir.resolve("quarantine.jsonl");
        run(sourceNode, "export --pool quarantine --to " + file);
        assertThat(file).content().contains("suspect-10.1.9.2");
    }

    private static void startSession(String bng, String user, String network, int host, int delaySeconds)
            throws Exception {
        report(Map.ofEntries(
                Map.entry("Acct-Status-Type", "Start"),
                Map.entry("Acct-Session-Id", network + host),
                Map.entry("Acct-Delay-Time", Integer.toString(delaySeconds)),
                Map.entry("NAS-Identifier", bng),
                Map.entry("User-Name", user),
                Map.entry("Calling-Station-Id", "02:00:00:00:00:0" + host),
                Map.entry(network.contains(":") ? "Framed-IPv6-Address" : "Framed-IP-Address", network + host)));
    }

    /** Sends an Accounting-Request to the source node, as rlm_rest does. */
    private static void report(Map<String, String> attributes) throws Exception {
        report(attributes, 204);
    }

    private static void report(Map<String, String> attributes, int status) throws Exception {
        StringJoiner body = new StringJoiner(",", "{", "}");
        attributes.forEach((name, value) -> body.add("\"%s\":{\"value\":[\"%s\"]}".formatted(name, value)));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + sourceNode.http() + "/api/v1/radius/accounting"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
            text.append(FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
        }
        return text.toString();
    }

    /** Uses each fragment alone before it combines them. */
    private String name() {
        String name = names.size() < FRAGMENTS.size() ? FRAGMENTS.get(names.size()) : text();
        return names.add(name) ? name : name();
    }

    private void allocate(String poolId, UnaryOperator<AllocateRequest.Builder> change) {
        for (int i = 0; i < ROWS; i++) {
            boolean isPermanent = random.nextInt(4) == 0;
            AllocateRequest.Builder request = AllocateRequest.newBuilder()
                    .setPoolId(poolId)
                    .setSubscriberId(name())
                    .setGatewayId(text())
                    .setCircuitId(text())
                    .setMac(random.nextBoolean() ? "" : "02:ab:00:00:00:%02x".formatted(i))
                    .setAllocType(isPermanent ? AllocType.ALLOC_TYPE_PERMANENT : AllocType.ALLOC_TYPE_SESSION)
                    .setTtlSeconds(isPermanent ? 0 : 7200 + random.nextInt(100_000));
            source.allocate(change.apply(request).build()).join();
        }
    }

    private static void transfer(String poolId, String exportOptions, String importOptions) throws IOException {
        Path file = Files.createTempFile(dir, "export", "");
        run(sourceNode, "export --pool=" + poolId + " --to " + file + " " + exportOptions);
        if (!exportOptions.contains("jsonl")) {
            CsvReader.builder()
                    .ofCsvRecord(Files.readString(file))
                    .forEach(row ->
                            assertThat(row.getFields()).noneMatch(cell -> cell.matches("(?s)\\s*[=+@\uff1d-].*")));
        }
        run(targetNode, "import " + file + " --apply" + importOptions);
    }

    private static void assertSameAllocations(String poolId, UnaryOperator<Allocation.Builder> exported) {
        List<Allocation> expected = allocations(source, poolId);
        List<Allocation> actual = allocations(target, poolId);
        assertThat(actual).hasSize(ROWS);
        for (int i = 0; i < ROWS; i++) {
            long end = expected.get(i).getExpiresAt();
            assertThat(withoutTimes(actual.get(i).toBuilder()))
                    .as("seed %d", SEED)
                    .isEqualTo(withoutTimes(exported.apply(expected.get(i).toBuilder())));
            assertThat(actual.get(i).getExpiresAt()).isBetween(end, end + END_SLACK_SECONDS);
        }
    }

    private static Allocation withoutTimes(Allocation.Builder row) {
        return row.clearAllocatedAt().clearLastRenewed().clearExpiresAt().build();
    }

    private static List<Allocation> allocations(NexusClient client, String poolId) {
        List<Allocation> rows = new ArrayList<>();
        new AllocationPages(client)
                .forEach(ListAllocationsRequest.newBuilder().setPoolId(poolId).build(), 0, rows::add);
        return rows;
    }

    private static List<Reservation> reservations(NexusClient client, String poolId) {
        return client.reservations().list(poolId).join().getReservationsList();
    }

    private static PoolSpec spec(NexusClient client, String poolId) {
        return client.listPools("").join().getPoolsList().stream()
                .map(Pool::getSpec)
                .filter(spec -> spec.getId().equals(poolId))
                .findFirst()
                .orElseThrow();
    }

    private static PoolSpec.Builder pool(String id, String cidr) {
        return PoolSpec.newBuilder().setId(id).setCidr(cidr).setDefaultTtlSeconds(3600);
    }

    private static void create(NexusClient client, PoolSpec.Builder spec) {
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    private static void run(EmbeddedNode node, String command) {
        StringWriter text = new StringWriter();
        int exitCode = NexusCommand.commandLine(command.split(" ", -1))
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute((command + " --server " + node.grpc()).split(" ", -1));
        assertThat(exitCode).as("seed %d: nexus %s%n%s", SEED, command, text).isZero();
    }
}
