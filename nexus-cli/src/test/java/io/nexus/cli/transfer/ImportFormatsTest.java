package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.EmbeddedNode;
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
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Imports a file of each format with the command, and checks what the cluster holds afterwards. */
final class ImportFormatsTest {
    @SuppressWarnings("TimeInStaticInitializer") // The leases only need to end days after the test.
    private static final LocalDate EARLY = LocalDate.now(ZoneOffset.UTC).plusDays(10);

    private static final LocalDate LATE = EARLY.plusDays(20);

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NexusClient client;
    private static int networks;

    private record Run(int code, String text) {
        List<String> commands() {
            return text.lines()
                    .filter(line -> line.startsWith("  nexus "))
                    .map(String::strip)
                    .toList();
        }
    }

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

    private static Run execute(String commandLine) {
        StringWriter text = new StringWriter();
        int code = NexusCommand.commandLine(commandLine.split(" ", -1)[1])
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(commandLine.substring("nexus ".length()).split(" +"));
        return new Run(code, text.toString());
    }

    private static void succeed(String commandLine) {
        Run run = execute(commandLine);
        assertThat(run.code()).as(commandLine + "\n" + run.text()).isZero();
    }

    private static void createPool(String arguments) {
        succeed("nexus pool create " + arguments + " --server " + node.grpc());
    }

    private static Run importText(String text, String options) throws IOException {
        Path file = Files.writeString(Files.createTempFile(dir, "leases", ""), withDates(text));
        return execute("nexus import " + file + " --server " + node.grpc() + " " + options);
    }

    private static String withDates(String text) {
        return text.replace("{early}", EARLY.toString())
                .replace("{late}", LATE.toString())
                .replace("{late-compact}", LATE.toString().replace("-", ""))
                .replace("{early-unix}", noon(EARLY))
                .replace("{late-unix}", noon(LATE));
    }

    private static String noon(LocalDate day) {
        return Long.toString(day.atTime(12, 0).toEpochSecond(ZoneOffset.UTC));
    }

    /** Returns the last octet, the holder and the end of each allocation. */
    private static List<String> held(String pool) {
        List<String> held = new ArrayList<>();
        new AllocationPages(client)
                .forEach(ListAllocationsRequest.newBuilder().setPoolId(pool).build(), 0, row -> {
                    LocalDate day = LocalDate.ofInstant(Instant.ofEpochSecond(row.getExpiresAt()), ZoneOffset.UTC);
                    String end = row.getExpiresAt() == 0 ? "permanent" : day.equals(LATE) ? "late" : day.toString();
                    held.add(row.getIp().substring(row.getIp().lastIndexOf('.') + 1) + " " + row.getSubscriberId() + " "
                            + end);
                });
        return held;
    }

    static Stream<Arguments> files() {
        return Stream.of(
                Arguments.of(
                        "Kea",
                        "",
                        """
                        address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context,pool_id
                        NET.5,02:00:00:00:01:05,,3000000,{early-unix},4,0,0,,0,,0
                        NET.6,02:00:00:00:01:06,,3000000,{early-unix},4,0,0,,0,,0
                        NET.5,02:00:00:00:01:05,,3000000,{late-unix},4,0,0,,0,,0
                        NET.6,02:00:00:00:01:06,,0,1700000000,4,0,0,,0,,0
                        NET.7,02:00:00:00:01:07,,4294967295,5994967295,4,0,0,,0,,0
                        """,
                        "5 rows: 2 new, 1 free, 2 superseded",
                        List.of("5 02:00:00:00:01:05 late", "7 02:00:00:00:01:07 permanent")),
                Arguments.of(
                        "dhcpd", "", """
                        lease NET.5 { ends epoch {late-unix}; binding state active; hardware ethernet 02:00:00:00:02:05; }
                        lease NET.6 { ends never; binding state active; hardware ethernet 02:00:00:00:02:06; }
                        lease NET.6 { binding state free; }
                        """, "3 rows: 1 new, 1 free, 1 superseded", List.of("5 02:00:00:00:02:05 late")),
                Arguments.of(
                        "FreeRADIUS",
                        "--zone UTC",
                        """
                        id,pool_name,address,owner,gateway,expiry_time,status,counter
                        1,main,NET.5,anna,,2020-01-01 00:00:00,static,0
                        2,main,NET.6,ben,,{late} 12:00:00,declined,0
                        3,main,NET.7,cleo,,{late} 12:00:00,dynamic,0
                        """,
                        "3 rows: 2 new, 1 withheld",
                        List.of("5 anna permanent", "7 cleo late")),
                Arguments.of(
                        "FreeRADIUS",
                        "--zone UTC",
                        """
                        id\tpool_name\tframedipaddress\tnasipaddress\texpiry_time\tusername\tpool_key
                        1\tmain\tNET.5\t192.0.2.1\t{late} 12:00:00\tanna\t1
                        2\tmain\tNET.6\t192.0.2.1\t{late} 12:00:00\tanna\t2
                        3\tmain\tNET.7\t\tNULL\t\t0
                        """,
                        "3 rows: 2 new, 1 free",
                        List.of("5 anna late", "6 anna late")),
                Arguments.of("NetBox", "", """
                        IP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID
                        NET.5/24,Global,Active,,bakery,,,,9
                        """, "1 row: 1 new", List.of("5 bakery permanent")),
                Arguments.of("RouterOS", "", """
                        /ip dhcp-server lease
                        add address=NET.5 mac-address=02:00:00:00:03:05 server=lan
                        """, "1 new", List.of("5 02:00:00:00:03:05 permanent")),
                Arguments.of("JSON", "", """
                        [{"subscriber_id": "anna", "ip": "NET.5", "expires_at": {late-unix}}]
                        """, "1 row: 1 new", List.of("5 anna late")),
                Arguments.of(
                        "CSV",
                        "--zone UTC",
                        """
                        Customers;;
                        ;;
                        Subscriber ID;IP Address;Expires At
                        anna;NET.5;{early} 12:00
                        anna;NET.5;{late} 12:00
                        ben;NET.6;{late-compact}
                        cleo;NET.7;2020-01-01
                        """,
                        "6 rows: 2 new, 1 ended, 1 repeated, 1 skipped (title row), 1 skipped (empty row)",
                        List.of("5 anna late", "6 ben late")));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("files")
    void fileIsDetectedCountedAndImported(
            String format, String options, String template, String counts, List<String> expected) throws IOException {
        String network = "10.20." + ++networks;
        createPool(network + " --cidr " + network + ".0/24 --ttl 3600");
        String text = template.replace("NET", network);

        Run dryRun = importText(text, options);
        assertThat(dryRun.text()).containsPattern("Format: .*" + format).contains(counts + ".");
        assertThat(held(network)).isEmpty();

        Run applied = importText(text, options + " --apply");
        assertThat(applied.code()).as(applied.text()).isZero();
        assertThat(applied.text()).contains(counts.replace("new", "imported") + ".");
        assertThat(held(network)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void printedCommandsCreatePoolsThatTakeTheWholeFile() throws IOException {
        createPool("middle --range 10.30.5.100-10.30.5.120");
        String text = """
                subscriber_id,ip,expires_at,space
                a,10.30.0.9,{late-unix},
                b,10.30.1.255,never,
                c,10.31.0.1,never,
                d,10.32.0.0,never,
                e,10.30.5.99,never,
                f,10.30.5.110,never,
                g,10.30.5.121,never,
                h,10.33.2.9/22,never,
                i,2001:db8:30:100::/56,{late-unix},
                j,2001:db8:30:ff00::/56,never,
                k,2001:db8:31::/128,never,
                l,2001:db8:31::1:5,never,
                m,2001:db8:32:0:1234:5678:9abc:def0,never,
                n,2001:db8:33:110::,never,
                o,10.30.0.9,never,$(Shop VRF)
                p,10.99.0.9,1600000000,
                """;

        Run refused = importText(text, "--apply");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(held("middle")).isEmpty();
        assertThat(refused.commands())
                .filteredOn(command -> command.startsWith("nexus pool create"))
                .hasSize(10)
                .allMatch(command -> command.contains("--ttl 3600"));
        assertThat(refused.text())
                .contains(
                        "--range 10.30.0.9-10.30.0.9 --on-request 10.30.0.9 --space=Shop-VRF",
                        "--cidr 10.33.0.0/22 --range 10.33.2.9-10.33.2.9",
                        "--range 2001:db8:33:110::-2001:db8:33:11f:ffff:ffff:ffff:ffff --on-request 2001:db8:33:110::/60 --prefix-length 60");
        refused.commands().forEach(ImportFormatsTest::succeed);

        Run applied = importText(text, "--apply --space default");
        assertThat(applied.text()).contains("16 rows: 15 imported, 1 ended.");
        assertThat(applied.code()).isZero();
    }

    @Test
    void proposedPoolsTakeTheNamesOfTheOtherSystem() throws IOException {
        Run refused = importText("""
                id,pool_name,address,owner,gateway,expiry_time,status,counter
                1,north side,10.40.0.10,anna,,{late} 12:00:00,dynamic,0
                2,north side,10.40.0.90,ben,,{late} 12:00:00,dynamic,0
                3,south,10.40.0.100,cleo,,{late} 12:00:00,dynamic,0
                4,west,10.40.1.100,dan,,{late} 12:00:00,static,0
                """, "--zone UTC");

        assertThat(refused.commands())
                .extracting(command -> command.replaceAll("nexus pool create | --meta .*", ""))
                .containsExactly(
                        "north-side --range 10.40.0.10-10.40.0.90 --exclude 10.40.0.11-10.40.0.89 --ttl 3600",
                        "south --range 10.40.0.100-10.40.0.100 --ttl 3600",
                        "west --range 10.40.1.100-10.40.1.100 --ttl 3600");
    }

    @Test
    void createPoolsCreatesThePrintedPoolsOnce() throws IOException {
        String text = """
                subscriber_id,ip,expires_at,status
                anna,10.60.0.9,{late-unix},
                ,10.60.0.10,,declined
                ben,10.61.0.9,never,
                """;
        List<String> printed = importText(text, "").commands();
        assertThat(printed).hasSize(2).first().asString().contains("--range 10.60.0.9-10.60.0.9");

        Run invalid = importText(text + "cleo,10.61.0.9,never,\n", "--create-pools --apply");
        assertThat(invalid.text()).contains("line 5", "nothing was imported");
        Run dry = importText(text, "--create-pools");
        assertThat(dry.code()).isZero();
        assertThat(dry.text()).contains("Read 3 rows: 2 new, 1 withheld.");
        assertThat(dry.commands()).isEqualTo(printed);

        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(withDates(text).getBytes(StandardCharsets.UTF_8)));
        try {
            Run applied = execute("nexus import - --server " + node.grpc() + " --create-pools --apply");
            assertThat(applied.commands()).isEqualTo(printed);
        } finally {
            System.setIn(before);
        }
        assertThat(held("pool-10-60-0-0")).containsExactly("9 anna late");
        assertThat(client.getPool("pool-10-60-0-0").join().getSize()).isOne();

        Run again = importText(text, "--create-pools --apply");
        assertThat(again.text()).contains("2 unchanged").doesNotContain("Warning");
        assertThat(again.commands()).isEmpty();
    }

    @Test
    void printedCommandExcludesWithheldAddressesAndKeepsTheExclusions() throws IOException {
        createPool("withheld --cidr 10.50.0.0/24 --exclude 10.50.0.200-10.50.0.210");
        String text = """
                subscriber_id,ip,status
                ,10.50.0.5,declined
                ,10.50.0.6,abandoned
                ,10.50.0.201,declined
                ,10.51.0.5,declined
                """;

        importText(text, "").commands().forEach(ImportFormatsTest::succeed);

        assertThat(client.getPool("withheld").join().getSpec().getExclusionsList())
                .containsExactlyInAnyOrder("10.50.0.200-10.50.0.210", "10.50.0.5-10.50.0.6");
        assertThat(importText(text, "").text()).contains("4 withheld").doesNotContain("Warning");
    }

    @Test
    void emptyFileSucceedsAndSaysSo() throws IOException {
        for (String text : List.of("", "\n \n", "subscriber_id,ip\n")) {
            Run run = importText(text, "--apply");
            assertThat(run.text()).contains("The file is empty");
            assertThat(run.code()).isZero();
        }
    }

    @Test
    void controlCharactersOfTheFileNeverReachTheTerminal() throws IOException {
        Run run = importText("subscriber_id,ip,iaid,\u001b[2Jnote\nanna,10.60.0.5,\u001b[31m,\n,\u001b[1m,,\n", "");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.text()).contains("Columns ignored").doesNotContain("\u001b");
    }
}
