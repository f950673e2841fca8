package io.nexus.cli.transfer.reader.dhcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeaReaderTest {
    private static final String V4 =
            "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context,pool_id\n";
    private static final String V6 = "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,"
            + "prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";
    private static final String MAC = "02:00:00:00:0a:01";
    private static final String END = "2033-05-18T03:33:20Z";
    private static final Map<String, String> FIRST =
            Map.of("ip", "10.0.0.1", "subscriber_id", MAC, "mac", MAC, "expires_at", END);

    @TempDir
    Path directory;

    @Test
    void lease4_isAJournalWhoseHolderIsTheMac() throws IOException {
        RecordingSink sink = read(V4 + row(1));

        assertThat(sink.cells()).containsExactly(FIRST);
        assertThat(sink.layouts.get(0).traits()).contains(Trait.JOURNAL, Trait.SEVERAL_PER_SUBSCRIBER);
        assertThat(sink.layouts.get(0).ignoredColumns()).contains("pool_id", "subnet_id");
        assertThat(sink.notes).singleElement().asString().contains("FILE.2", "stream");
    }

    @Test
    void statesAndLifetimes_decideWhoHolds() throws IOException {
        RecordingSink sink = read(V4 + """
                10.0.0.1,02:00:00:00:0a:01,,0,1700000000,1,0,0,,0,,0
                10.0.0.2,,,86400,2000000000,1,0,0,,1,,0
                10.0.0.3,02:00:00:00:0a:03,,60,2000000000,1,0,0,,2,,0
                10.0.0.4,02:00:00:00:0a:04,,60,2000000000,1,0,0,,3,,0
                10.0.0.5,02:00:00:00:0a:05,,4294967295,1699999999,1,0,0,,0,,0
                10.0.0.6,02:00:00:00:0a:06,,60,2000000000,1,0,0,,9,,0
                10.0.0.7,02:00:00:00:0a:07,,4.29E+09,2000000000,1,0,0,,0,,0
                10.0.0.8,02:00:00:00:0a:08,,60,,1,0,0,,0,,0
                """);

        assertThat(sink.vacant)
                .containsExactly(
                        "line 2: 10.0.0.1 FREE",
                        "line 3: 10.0.0.2 WITHHELD",
                        "line 4: 10.0.0.3 FREE",
                        "line 5: 10.0.0.4 FREE");
        assertThat(sink.cells().get(0)).containsEntry("alloc_type", "permanent").doesNotContainKey("expires_at");
        assertThat(sink.invalid)
                .extracting(message -> message.substring(0, message.indexOf(':')))
                .containsExactly("line 7, state", "line 8, valid_lifetime", "line 9, expire");
    }

    @Test
    void withoutAMac_theHolderIsTheClientIdOrAPlaceholder() throws IOException {
        RecordingSink sink = read(V4 + """
                10.0.0.1,,FF:00:01,60,2000000000,1,0,0,,0,,0
                10.0.0.2,0a:0b,,60,2000000000,1,0,0,,0,,0
                10.0.0.3,00:00:00:00:00:00,,60,2000000000,1,0,0,,0,,0
                """);

        assertThat(column(sink, "subscriber_id")).containsExactly("ff:00:01", "0a:0b", "unknown-10.0.0.3");
        assertThat(column(sink, "mac")).containsOnly("");
    }

    @Test
    void lease6_hasAddressesAndPrefixes() throws IOException {
        RecordingSink sink = read(V6 + """
                2001:db8::5,00:01:0a,60,2000000000,1,30,0,7,128,0,0,,,4,,,,0
                2001:db8:0:100::,00:01:0a,60,2000000000,1,30,2,-2,56,0,0,,02:00:00:00:0a:01,0,,1,2,0
                2001:db8:0:200::,00:01:0a,0,2000000000,1,0,2,7,56,0,0,,,0,,,,0
                """);

        assertThat(column(sink, "ip")).containsExactly("2001:db8::5", "2001:db8:0:100::/56");
        assertThat(column(sink, "subscriber_id")).containsExactly("00:01:0a", MAC);
        assertThat(column(sink, "duid")).containsOnly("00:01:0a");
        assertThat(column(sink, "iaid")).containsExactly("7", "4294967294");
        assertThat(sink.vacant).containsExactly("line 4: 2001:db8:0:200::/56 FREE");
    }

    @Test
    void relayAgentInfo_givesTheCircuitAndAMappableRemoteId() throws IOException {
        String lease = "10.0.0.1," + MAC + ",,60,2000000000,1,0,0,,0,{ \"ISC\": { \"relay-agent-info\": %s } },0\n";
        String text = V4
                + lease.formatted("\"0x0202616201036F6C74\"")
                + lease.formatted("{ \"remote-id\": \"63\"&#x2c \"sub-options\": \"0x01020004020163\" }")
                + lease.formatted("{ \"x\": 1, \"sub-options\": \"0x01C8" + "61".repeat(200) + "\" }");

        RecordingSink sink = read(text, Map.of("subscriber_id", "agent.remote-id"));

        assertThat(column(sink, "subscriber_id")).containsExactly("ab", "c", MAC);
        assertThat(column(sink, "circuit_id")).startsWith("olt", "0x0004");
        assertThat(column(sink, "circuit_id").get(2)).matches("a{103}~\\p{XDigit}{24}");
    }

    @Test
    void contextOfAnExport_countsOnlyForTheClientThatItNames() throws IOException {
        String context = "{ \"nexus\": { \"circuit_id\": \"K%C3%B6ln%201\"&#x2c \"client\": \"" + MAC
                + "\"&#x2c \"subscriber_id\": \"%2Bann@isp\" } },0\n";

        RecordingSink sink = read(V4 + row(1).replace(",0\n", "") + context + row(2).replace(",0\n", "") + context);

        assertThat(column(sink, "subscriber_id")).containsExactly("+ann@isp", "02:00:00:00:0a:02");
        assertThat(column(sink, "circuit_id")).containsExactly("Köln 1", "");
    }

    @Test
    void map_takesAnotherHolderAndRefusesAnUnknownColumn() throws IOException {
        String text = V4 + row(1).replace(",,0,,0", ",\"a&#x2cb&#x26#x2c,0,,0");

        assertThat(column(read(text, Map.of("subscriber_id", "Hostname")), "subscriber_id"))
                .containsExactly("\"a,b&#x2c");
        assertThat(read(text, Map.of("subscriber_id", "hwaddr", "ip", "address", "expires_at", "expire"))
                        .cells())
                .containsExactly(FIRST);
        assertThatThrownBy(() -> read(text, Map.of("subscriber_id", "hwadr")))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining("no column hwadr");
        assertThatThrownBy(() -> read(text, Map.of("holder", "hwaddr"))).hasMessageContaining("field holder");
    }

    @Test
    void reservationsOption_changesTheKind() throws IOException {
        RecordingSink sink = RecordingSink.read(new KeaReader(), V4 + row(1), new ReadOptions(Map.of(), true));

        assertThat(sink.rows.get(0).kind()).isEqualTo(RowKind.RESERVATION);
    }

    @Test
    void fileSavedByASpreadsheet_isStillAJournal() throws IOException {
        String text = "\uFEFFLeases;;\r\n\"Address\";HWADDR;Valid Lifetime;Expire;hostname;State\r\n;;;;;\r\n"
                + "\"10.0.0.1\";02-00-00-00-0A-01;60.0;2000000000.0;\"a;\"\"b\"\"\";0.0\r\nTotal;;60;1;;0\r\n";

        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.KEA);
        assertThat(read(text).cells()).containsExactly(FIRST);
    }

    @Test
    void oldDump_hasNamesBareHexAndLocalTimes() throws IOException {
        RecordingSink sink = read(V4 + """
                10.0.0.1,020000000A01,,60,2033-05-18 03:33:20,1,0,0,,default,,0
                10.0.0.2,,,60,2033-05-18 03:33:20,1,0,0,,expired-reclaimed,,0
                """);

        assertThat(sink.cells().get(0)).containsEntry("mac", MAC).containsEntry("expires_at", "2033-05-18 03:33:20");
        assertThat(sink.vacant).containsExactly("line 3: 10.0.0.2 FREE");
    }

    @Test
    void repeatedHeader_mayChangeTheColumns() throws IOException {
        RecordingSink sink =
                read("address,hwaddr,valid_lifetime,expire\n10.0.0.1," + MAC + ",60,2000000000\n" + V4 + row(1));

        assertThat(sink.cells()).containsExactly(FIRST, FIRST);
        assertThat(sink.skipped).containsExactly("line 3: repeated header");
    }

    @Test
    void shortRow_isToleratedOnlyAtTheEnd() throws IOException {
        String cut = "10.0.0.2,02:00:00:00:0a:02,,60,2000";

        RecordingSink sink = read(V4 + cut + "\n" + row(1) + row(3).strip() + ",extra\n" + cut);

        assertThat(sink.cells()).containsExactly(FIRST);
        assertThat(sink.invalid)
                .containsExactly(
                        "line 2: The row has fewer cells than the header.",
                        "line 4: The row has more cells than the header.");
        assertThat(sink.skipped).containsExactly("line 5: incomplete last row");
        assertThat(sink.notes).anyMatch(note -> note.contains("line 5"));
    }

    @Test
    void missingHeaderAndLongLine_areRefused() {
        assertThatThrownBy(() -> read(row(1) + V4))
                .hasMessageContaining("line 1: A Kea lease file begins with a header");
        assertThatThrownBy(() -> read("")).hasMessageContaining("empty");
        assertThatThrownBy(() -> read(V4 + "x".repeat(SourceLimits.ROW_CHARS_MAX + 1)))
                .hasMessageContaining("line 2: The line is longer");
    }

    @Test
    void rotatedFiles_areReadInKeasOrder() throws IOException {
        Files.writeString(directory.resolve("leases.csv.2"), V4 + row(2));
        Files.writeString(directory.resolve("leases.csv.1"), V4 + row(1));
        Files.writeString(directory.resolve("leases.csv"), V4 + row(9));

        RecordingSink sink = readFile("leases.csv");
        assertThat(column(sink, "ip")).containsExactly("10.0.0.2", "10.0.0.1", "10.0.0.9");
        assertThat(sink.rows.get(0).position()).hasToString("leases.csv.2, line 2");
        assertThat(sink.notes).singleElement().asString().startsWith("Read leases.csv.2, leases.csv.1 and leases.csv");

        RecordingSink alone = readFile("leases.csv.1");
        assertThat(column(alone, "ip")).containsExactly("10.0.0.1");
        assertThat(alone.notes).singleElement().asString().contains("Name leases.csv to read all");

        Files.writeString(directory.resolve("leases.csv.completed"), V4 + row(3));
        Files.writeString(directory.resolve("leases.csv"), "");
        assertThat(column(readFile("leases.csv"), "ip")).containsExactly("10.0.0.3");
    }

    @Test
    void emptyFile_isRecognisedByItsRotatedFiles() throws IOException {
        try (SourceFile file = SourceFile.open(Files.writeString(directory.resolve("leases.csv"), ""))) {
            Files.writeString(directory.resolve("leases.csv.1"), "ip,subscriber_id\n");
            assertThat(new KeaReader().recognizesRotatedFiles(file)).isFalse();

            Files.writeString(directory.resolve("leases.csv.2"), V4 + row(2));
            assertThat(new KeaReader().recognizesRotatedFiles(file)).isTrue();
        }
    }

    @Test
    void otherTables_areNotClaimed() {
        assertThat(new KeaReader().recognizes("address,hwaddr,expire\n")).isFalse();
        assertThat(new KeaReader().recognizes("pool_id,subscriber_id,ip,duid,expires_at\n"))
                .isFalse();
    }

    private static String row(int host) {
        return "10.0.0." + host + ",02:00:00:00:0a:0" + host + ",,60,2000000000,1,0,0,,0,,0\n";
    }

    static List<String> column(RecordingSink sink, String field) {
        return sink.cells().stream().map(cells -> cells.getOrDefault(field, "")).toList();
    }

    private static RecordingSink read(String text) throws IOException {
        return read(text, Map.of());
    }

    private static RecordingSink read(String text, Map<String, String> columns) throws IOException {
        return RecordingSink.read(new KeaReader(), text, new ReadOptions(columns, false));
    }

    private RecordingSink readFile(String name) throws IOException {
        RecordingSink sink = new RecordingSink();
        try (SourceFile file = SourceFile.open(directory.resolve(name))) {
            new KeaReader().read(file, ReadOptions.DEFAULTS, sink);
        }
        return sink;
    }
}
