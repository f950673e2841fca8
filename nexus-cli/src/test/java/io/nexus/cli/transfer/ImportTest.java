package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files against a real node, which has the last word. */
class ImportTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NexusClient client;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static PoolSpec pool(String id, String cidr) {
        return PoolSpec.newBuilder().setId(id).setCidr(cidr).build();
    }

    private static void create(PoolSpec spec) {
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    private static int run(String... args) {
        StringWriter text = new StringWriter();
        return NexusCommand.commandLine(args)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(args);
    }

    @Test
    void fileThatIsNotUtf8_isRefused_alsoFromStandardInput() throws IOException {
        byte[] bytes = "subscriber_id,pool_id,ip\nM\u00fcller,cafes,10.2.7.5\n".getBytes(StandardCharsets.ISO_8859_1);
        Path file = Files.write(dir.resolve("latin.csv"), bytes);
        assertThat(run("import", file.toString(), "--server", node.grpc())).isEqualTo(ExitCode.USAGE.code());
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(bytes));
        try {
            assertThat(run("import", "-", "--server", node.grpc())).isEqualTo(ExitCode.USAGE.code());
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void pool_thatWasOpenedSinceTheExport_staysOpen_unlessDrainingIsAskedFor() throws IOException {
        create(pool("leaving", "10.2.0.0/28"));
        Path file = Files.writeString(dir.resolve("leaving.jsonl"), """
                {"pool": {"id": "leaving", "cidr": "10.2.0.0/28", "draining": true}}
                {"allocation": {"pool_id": "leaving", "subscriber_id": "a", "ip": "10.2.0.5"}}
                """);
        String[] command = {"import", file.toString(), "--server", node.grpc(), "--apply", "--drain"};

        assertThat(run(command[0], command[1], command[2], command[3])).isEqualTo(ExitCode.REFUSED.code());
        assertThat(run(Arrays.copyOf(command, 5))).isEqualTo(ExitCode.REFUSED.code());
        Pool after = client.getPool("leaving").join();
        assertThat(after.getSpec().getDraining()).isFalse();
        assertThat(after.getAllocated()).isEqualTo(1);

        assertThat(run(command)).isZero();
        assertThat(client.getPool("leaving").join().getSpec().getDraining()).isTrue();
    }

    /** A long import would leave the last subscribers their addresses for minutes longer than the file says. */
    @Test
    void lease_isGivenWhatItHasLeft_whenItsTurnComes() throws IOException {
        create(pool("leased", "10.3.0.0/28"));
        Instant start = Instant.now();
        long end = start.getEpochSecond() + 600;
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "leased", false, false, null, null, "", List.of(), false),
                Map.of("leased", pool("leased", "10.3.0.0/28")),
                "ip,subscriber_id,expires_at\n10.3.0.4,first," + end + "\n10.3.0.5,second," + end);
        AtomicLong rows = new AtomicLong();
        InstantSource clock = () -> start.plusSeconds(100 * rows.getAndIncrement());

        new ImportRun(client, clock, 1, allocation -> false, (sent, allocation, isUnused) -> {})
                .run(file.rows(), done -> {});

        assertThat(expiry("first") - expiry("second")).isBetween(90L, 110L);
    }

    @Test
    void radippool_isImported_onceItsZoneIsNamed() throws IOException {
        create(pool("radius", "10.5.0.0/28"));
        LocalDateTime end = LocalDateTime.now(ZoneId.of("Asia/Tokyo")).plusHours(1);
        Path file = Files.writeString(
                dir.resolve("radippool.csv"),
                "id,pool_name,framedipaddress,nasipaddress,pool_key,calledstationid,callingstationid,expiry_time,username\n"
                        + "1,radius,10.5.0.5,192.0.2.1,7,\"\",\"\","
                        + end.toString().replace('T', ' ') + ",hana\n"
                        + "2,radius,10.5.0.6,\"\",0,\"\",\"\",2025-06-01 09:59:59,\"\"\n"
                        + "3,radius,10.5.0.7,192.0.2.1,8,\"\",\"\",infinity,office\n");
        String[] command = {
            "import", file.toString(), "--server", node.grpc(), "--skip-free", "--apply", "--zone", "Asia/Tokyo"
        };

        assertThat(run(Arrays.copyOf(command, 6))).isEqualTo(ExitCode.USAGE.code());
        assertThat(run(command)).isZero();

        assertThat(expiry("hana") - Instant.now().getEpochSecond()).isBetween(3_500L, 3_602L);
        assertThat(expiry("office")).isZero();
    }

    @Test
    void import_thatWasInterrupted_isGoneOnWith_andWithoutApplyNothingIsGiven() throws IOException {
        create(pool("many", "10.4.0.0/24"));
        String rows = IntStream.range(2, 202)
                .mapToObj(host -> "10.4.0." + host + ",many-" + host)
                .collect(Collectors.joining("\n", "ip,subscriber_id\n", "\n"));
        Path file = Files.writeString(dir.resolve("many.csv"), rows);
        String[] command = {"import", file.toString(), "--server", node.grpc(), "--pool", "many", "--apply"};
        assertThat(run(Arrays.copyOf(command, 6))).isZero();
        assertThat(allocated("many")).isZero();

        ImportFile begun = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "many", false, false, null, null, "", List.of(), false),
                Map.of("many", pool("many", "10.4.0.0/24")),
                rows);
        assertThatThrownBy(() -> new ImportRun(
                                client,
                                InstantSource.system(),
                                8,
                                allocation -> false,
                                (sent, allocation, isUnused) -> {})
                        .run(begun.rows(), done -> {
                            if (done >= 50) {
                                throw new CancellationException("interrupted");
                            }
                        }))
                .isInstanceOf(CancellationException.class);
        assertThat(allocated("many")).isBetween(50L, 100L);

        assertThat(run(command)).isZero();
        assertThat(allocated("many")).isEqualTo(200);
        assertThat(client.lookupByIp("10.4.0.201", ReadAt.OWNER)
                        .join()
                        .getAllocations(0)
                        .getSubscriberId())
                .isEqualTo("many-201");
    }

    private static long allocated(String pool) {
        return client.getPool(pool).join().getAllocated();
    }

    private static long expiry(String subscriber) {
        return client.lookupBySubscriber(subscriber, ReadAt.OWNER)
                .join()
                .getAllocations(0)
                .getExpiresAt();
    }

    @Test
    void reservation_thatTheClusterCallsInvalid_conflicts_andTheRestIsEntered() throws IOException {
        create(pool("shrank", "10.1.0.0/25"));
        PoolSpec before = pool("shrank", "10.1.0.0/24"); // as the import saw it
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "shrank", false, true, null, null, "", List.of(), false),
                Map.of("shrank", before),
                "ip,subscriber_id\n10.1.0.200,late\n10.1.0.5,vip\n");
        assertThat(file.problems()).isEmpty();

        ReservationPlan plan = file.reservations();
        plan.apply(client);

        assertThat(plan.newCount()).isEqualTo(1);
        assertThat(plan.conflicts()).singleElement().asString().contains("line 2", "10.1.0.200");
    }
}
