package io.nexus.cli.transfer.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.source.AddressScanner;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnimportedAddressesTest {
    private static final ImportFile.Settings SETTINGS =
            new ImportFile.Settings(Map.of(), "", false, false, ZoneOffset.UTC, null, "", List.of(), false);
    private static final Map<String, PoolSpec> POOLS = Map.of(
            "v4",
                    PoolSpec.newBuilder()
                            .setId("v4")
                            .setCidr("10.7.0.0/24")
                            .addExclusions("10.7.0.250")
                            .build(),
            "pd",
                    PoolSpec.newBuilder()
                            .setId("pd")
                            .setCidr("2001:db8:7::/48")
                            .setPrefixLength(56)
                            .build());
    private static final String KEA_HEADER =
            "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state\n";

    /** Each sample imports 10.7.0.5, and has an {@code @} in each place that the reader does not import. */
    static List<String> samples() {
        return List.of(
                "# @\nsubscriber,ip,remark\nanna,10.7.0.5,@\n# @\n",
                "[{\"subscriber_id\": \"anna\",\n\"ip\": \"10.7.0.5\",\n\"remark\": \"@\",\n\"more\": {\"deep\": [\"@\"]}}]",
                "IP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID\n10.7.0.5/24,Global,Active,,shop,,,@,9\n",
                "ip address,ip state,description,hostname,mac,owner,device,port,note\n10.7.0.5,Used,@,,,shop,,,@\n",
                KEA_HEADER + "10.7.0.5,02:00:00:00:07:05,,3600,4000000000,1,0,0,@,0\n# @\n",
                """
                # @
                lease 10.7.0.5 {
                  ends never; binding state active; hardware ethernet 02:00:00:00:07:05;
                  set remark = "@";
                }
                novel-statement "@";
                """,
                """
                /ip dhcp-server lease
                add address=10.7.0.5 mac-address=02:00:00:00:07:05 comment="@"
                /novel menu
                add password=hunter2 target="@"
                """,
                """
                -- @
                INSERT INTO radippool (pool_name, framedipaddress, username, expiry_time, remark) VALUES
                ('v4','10.7.0.5','anna','2090-01-01 00:00:00','@');
                INSERT INTO customers (password, remark) VALUES ('hunter2','@');
                """);
    }

    private static List<String> warnings(String text) throws IOException {
        return warnings(ImportFiles.read(SETTINGS, POOLS, text));
    }

    private static List<String> warnings(ImportFile file) {
        assertThat(file.problems()).isEmpty();
        return file.warnings().stream()
                .filter(line -> line.contains("pool address"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[FREE,{'user':'bob','ip':'10.7.0.6','router':'10.7.0.5'}]",
                "[{'user':'bob','ip':'10.7.0.6','router':'10.7.0.5'},FREE]",
                "[FREE,{'user':'bob','ip':'10.7.0.6','cpe':{'wan':'10.7.0.5'}}]",
                "{'leases':[FREE],'static':{'printer':'10.7.0.5'}}",
                "{'printer':'10.7.0.5','leases':[FREE]}",
                "{'devices':[{'wan':'10.7.0.5'}],'leases':[FREE]}"
            })
    void freeRowOfCompactJson_hidesNoOtherMentionOfItsAddress(String json) throws IOException {
        String free = "{'user':'ann','ip':'10.7.0.5','status':'free','display':'10.7.0.5'}";

        assertThat(warnings(json.replace("FREE", free).replace('\'', '"')))
                .singleElement()
                .asString()
                .contains("10.7.0.5")
                .doesNotContain("display");
    }

    @Test
    void guessedPoolColumn_movesNoRowToAnotherSpaceSilently() throws IOException {
        Map<String, PoolSpec> pools = Map.of(
                "v4",
                POOLS.get("v4"),
                "blue",
                PoolSpec.newBuilder()
                        .setId("blue")
                        .setSpace("blue")
                        .setCidr("10.8.0.0/24")
                        .build());

        ImportFile known = ImportFiles.read(SETTINGS, pools, "subscriber,ip,pool\nann,10.7.0.5,blue\n");
        assertThat(known.rows()).isEmpty();
        assertThat(known.uncovered()).hasSize(1);

        ImportFile respelled = ImportFiles.read(SETTINGS, pools, "subscriber,ip,pool\nann,10.7.0.5,[blue]\n");
        assertThat(respelled.rows()).isEmpty();
        assertThat(respelled.uncovered()).hasSize(1);

        ImportFile unknown = ImportFiles.read(SETTINGS, pools, "subscriber,ip,pool\nann,10.7.0.5,red\n");
        assertThat(unknown.rows()).hasSize(1);
        assertThat(unknown.warnings()).singleElement().asString().contains("Column pool", "--space");
    }

    @Test
    void passwordThatContainsAnAddress_isNotQuoted() throws IOException {
        assertThat(warnings("subscriber,ip,PPP password\nanna,10.7.0.5,x-10.7.0.9\n"))
                .isEmpty();
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("samples")
    void poolAddressInAnyUnreadPlaceIsReported(String sample) throws IOException {
        Random random = new Random(45);
        for (int at = sample.indexOf('@'); at >= 0; at = sample.indexOf('@', at + 1)) {
            for (int round = 0; round < 4; round++) {
                String address = round % 2 == 0
                        ? "10.7.0." + random.nextInt(6, 250)
                        : "2001:db8:7:" + Integer.toHexString(random.nextInt(1, 256)) + "00::/56";
                String label = List.of("", "hunter2 ", "route:", "to=").get(random.nextInt(4));
                String text = (sample.substring(0, at) + label + address + sample.substring(at + 1)).replace('@', 'x');

                assertThat(warnings(text))
                        .as(text)
                        .singleElement()
                        .asString()
                        .startsWith("1 pool address in ")
                        .contains(address + " (line ")
                        .doesNotContain("hunter2");
            }
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("samples")
    void addressesThatCannotBeGivenAwayAreNotReported(String sample) throws IOException {
        for (String harmless :
                List.of("10.7.0.0/24 10.7.0.1 10.7.0.250 10.7.0.255 10.8.0.9 2001:db8:7::/48", "1.10.7.0.9")) {
            assertThat(warnings(sample.replace("@", harmless))).isEmpty();
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("samples")
    void rangeInAnUnreadPlaceIsReported(String sample) throws IOException {
        assertThat(String.join(" ", warnings(sample.replace("@", "10.7.0.20-10.7.0.27"))))
                .contains("10.7.0.20 (line ", "10.7.0.27 (line ");
    }

    @Test
    void rangeThatDefinesAPoolIsSilent() throws IOException {
        for (String text : List.of(
                "subnet 10.7.0.0 netmask 255.255.255.0 {\n range 10.7.0.30 10.7.0.20;\n}\n",
                "/ip pool\nadd name=a ranges=10.7.0.20-10.7.0.30,10.7.0.40-10.7.0.50\n",
                "{\"Dhcp4\": {\"subnet4\": [{\"pools\": [{\"pool\": \"10.7.0.20 - 10.7.0.30\"}]}]}}",
                "id,range\nother,10.9.0.20 - 10.9.0.30\n")) {
            assertThat(warnings(text)).as(text).isEmpty();
        }
    }

    @Test
    void exportOfAReleaseIsSilent() throws IOException {
        ImportFile file = new ImportFile(SETTINGS, Map.of(), Map.of());
        try (SourceFile source = SourceFile.of(
                Objects.requireNonNull(
                        getClass().getResourceAsStream("/io/nexus/cli/transfer/reader/released-all.jsonl")),
                null)) {
            file.read(source, null);
        }

        assertThat(file.pools()).isNotEmpty();
        assertThat(warnings(file)).isEmpty();
    }

    @Test
    void addressOfARowIsReportedElsewhereUnlessItIsHeldForGood() throws IOException {
        String text = "subscriber,ip,expires_at,remark\nanna,10.7.0.5,END,10.7.0.5\n";

        assertThat(warnings(text.replace("END", "4000000000") + "# 10.7.0.5\n")).isEmpty();
        assertThat(warnings(text.replace("END", ""))).isEmpty();
        assertThat(warnings(text.replace("END", "") + "# 10.7.0.5\n"))
                .singleElement()
                .asString()
                .contains("10.7.0.5 (line 3)");
    }

    @Test
    void journalThatRepeatsAnAddressIsSilentAndItsRotatedFilesAreScanned(@TempDir Path dir) throws IOException {
        String rows = "10.7.0.5,02:00:00:00:07:05,,0,1700000000,1,0,0,10.7.0.5,0\n".repeat(5_000);
        Files.writeString(dir.resolve("leases.csv.2"), KEA_HEADER + rows + "# 10.7.0.5\n");
        ImportFile file = new ImportFile(SETTINGS, POOLS, Map.of());
        try (SourceFile source = SourceFile.open(Files.writeString(dir.resolve("leases.csv"), KEA_HEADER))) {
            file.read(source, null);
        }

        assertThat(warnings(file)).singleElement().asString().contains("10.7.0.5 (leases.csv.2, line 5002)");
    }

    @Test
    void placesAreNamedAndJudgedByThePoolsAtReportTime() {
        ImportPoolIndex pools = new ImportPoolIndex(List.of(), Map.of());
        ValidRows valid = new ValidRows(pools);
        String text = "10.7.0.8 10.7.0.9 10.7.0.8";
        new AddressScanner(valid.mentions().listener("")).scan(text);
        valid.mentions().unused(RowPosition.ofLine(1), "table customers", text);
        POOLS.values().forEach(pool -> pools.add(KnownPool.of(pool)));

        assertThat(UnimportedAddresses.warnings(valid.mentions(), pools, "", valid))
                .singleElement()
                .asString()
                .startsWith(
                        "2 pool addresses in table customers were not imported: 10.7.0.8 (line 1), 10.7.0.9 (line 1).");
    }

    @Test
    void addressesOutsideThePoolsGiveWayAtTheLimit() {
        ImportPoolIndex pools = new ImportPoolIndex(POOLS.values(), Map.of());
        ValidRows valid = new ValidRows(pools);
        AddressScanner scanner = new AddressScanner(valid.mentions().listener(""));
        for (int i = 0; i <= AddressMentions.MENTIONS_MAX; i++) {
            scanner.scan("11." + (i >> 16) + "." + ((i >> 8) & 255) + "." + (i & 255));
        }
        scanner.scan("10.7.0.9");

        assertThat(valid.mentions().remaining()).hasSize(1);
        assertThat(valid.mentions().isIncomplete()).isFalse();
        pools.add(KnownPool.of(
                PoolSpec.newBuilder().setId("late").setCidr("11.0.0.0/16").build()));
        assertThat(UnimportedAddresses.warnings(valid.mentions(), pools, "", valid))
                .hasSize(2)
                .last()
                .asString()
                .contains("not all were compared");
    }

    @Test
    void otherSpellingsOfALeasesOwnAddressCauseNoWarning() throws IOException {
        String sessions = " username | ip6\n---+---\n anna | 2001:db8:7:100::9/56\n";
        String leases = """
                 0 D address=10.7.0.5 mac-address=02:00:00:00:07:05 status=bound
                     expires-after=5m last-seen=1s active-address=10.7.0.5
                """;

        assertThat(warnings(sessions)).noneMatch(warning -> warning.contains("not imported"));
        assertThat(warnings(leases)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "at 10.7.0.9.|10.7.0.9/32",
                "nas10.7.0.9:1812|10.7.0.9/32",
                "010.007.000.009|10.7.0.9/32",
                "::ffff:10.7.0.9|10.7.0.9/32",
                "a\\t10.7.0.8\\/29|10.7.0.8/29",
                "10.7.0.8/10.7.0.9|10.7.0.8/32 10.7.0.9/32",
                "[2001:DB8::1]:547|2001:db8::1/128",
                "x\\n2001:db8:0:0:0:0:0:1.|2001:db8::1/128",
                "10.7.0.256 1.3.6.1.4.1 12:00:00 00:01:00:01:2a:3b:4c:5d std::abc|''"
            })
    void scannerFindsAddressesInAnySurroundings(String text, String expected) {
        List<String> found = new ArrayList<>();
        new AddressScanner((address, length, line) -> found.add(address.address() + "/" + length)).scan(text);

        assertThat(String.join(" ", found)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "anna hunter2|no known format",
                "anna,hunter2|no known format",
                "user,hunter2,10.7.0.5|no known format",
                "{\"a\": hunter2}|JSON",
                "0 02:00:00:00:07:05 10.7.0.5 hunter2 *|dnsmasq",
                "1900000000 7 2001:db8::5 hunter2 00:01:02|dnsmasq",
                "<?xml version=\"1.0\"?> <pfsense><password>hunter2|pfSense",
                "<opnsense><password>hunter2|OPNsense"
            })
    void refusalNamesTheSystemAndQuotesNothing(String text, String cause) {
        assertThatThrownBy(() -> warnings(text + "\n"))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }
}
