package io.nexus.cli.transfer.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.server.mapping.CsvLine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CsvReaderTest {
    private static final String HEADER = "subscriber_id,ip,circuit_id\n";

    private static RecordingSink read(String text) throws IOException {
        return read(text, Map.of());
    }

    private static RecordingSink read(String text, Map<String, String> map) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.CSV);
        return RecordingSink.read(new CsvReader(), text, new ReadOptions(map, false));
    }

    private static void assertRefused(String text, Map<String, String> map, String message) {
        assertThatThrownBy(() -> RecordingSink.read(new CsvReader(), text, new ReadOptions(map, false)))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "subscriber_id,ip,circuit_id\nann,10.0.0.1,\"a,b\"\nbob,10.0.0.2,",
                "subscriber_id;ip;circuit_id\r\nann;10.0.0.1;a,b\r\nbob;10.0.0.2;\r\n",
                "subscriber_id\tip\tcircuit_id\rann\t10.0.0.1\t\"a,b\"\rbob\t10.0.0.2\r",
                "| subscriber_id | ip | circuit_id |\n| ann | 10.0.0.1 | a,b |\n| bob | 10.0.0.2 | |\n",
                "sep=^\nsubscriber_id^ip^circuit_id\nann^10.0.0.1^a,b\nbob^10.0.0.2^\n",
                "\ufeff\"User-Name\", \"IP Address\" ,\"Circuit\nID (option 82)\"\n ann , 10.0.0.1, \"a,b\" \nbob,10.0.0.2\n",
                "\"Open title\n# made; by, hand\n\nIP\nGateway,10.0.0.254\n,,\nCustomer,IPv4,Circuit,,\nann,10.0.0.1,\"a,b\",,\nbob,10.0.0.2,,,,,\n",
                "# subscriberId,ip,circuitId\nann,10.0.0.1,\"a,b\"\n\ufeffsubscriber_id,ip,circuit_id\nbob,10.0.0.2,\n"
            })
    void readsEverySpellingAlike(String text) throws IOException {
        RecordingSink sink = read(text);

        assertThat(sink.invalid).isEmpty();
        assertThat(sink.cells())
                .containsExactly(
                        Map.of("subscriber_id", "ann", "ip", "10.0.0.1", "circuit_id", "a,b"),
                        Map.of("subscriber_id", "bob", "ip", "10.0.0.2", "circuit_id", ""));
    }

    @Test
    void accountsForEveryLineAndColumn() throws IOException {
        RecordingSink sink = read("""
                Leases;;;
                ;;;
                IP;User;Note;
                10.0.0.1;ann;"two
                lines";x

                #10.0.0.2;bob;;
                IP;User;Note;
                10.0.0.3;cy;a;b;c
                10.0.0.4;di
                Total;2;;
                """);

        assertThat(sink.rows).extracting(row -> row.position().line()).containsExactly(4L, 10L);
        assertThat(sink.skipped)
                .containsExactly(
                        "line 1: title row",
                        "line 2: empty row",
                        "line 6: empty row",
                        "line 7: comment",
                        "line 8: repeated header",
                        "line 11: summary row");
        assertThat(sink.invalid).containsExactly("line 9: The line has 5 values, but the header has 4 columns.");
        assertThat(sink.layouts).last().satisfies(layout -> {
            assertThat(layout.description()).isEqualTo("CSV, separated by semicolons");
            assertThat(layout.usedColumns()).isEqualTo(Map.of("ip", "IP", "subscriber_id", "User"));
            assertThat(layout.ignoredColumns()).containsExactly("Note", "unnamed column 4");
        });
    }

    @Test
    void passesASpreadsheetErrorOnToValidation() throws IOException {
        assertThat(read("ip,subscriber_id\n#REF!,ann\n").cells())
                .containsExactly(Map.of("ip", "#REF!", "subscriber_id", "ann"));
    }

    @Test
    void restoresEveryEscapedText() throws IOException {
        for (String text : List.of("=1+1", "'=1+1", "''@x", " eth 1/1 ", "'plain", "a\r\nb\n", "\"q\"", "-")) {
            assertThat(read(HEADER + CsvLine.of(List.of(text, "10.0.0.1", text)))
                            .cells())
                    .containsExactly(Map.of("subscriber_id", text, "ip", "10.0.0.1", "circuit_id", text));
        }
        assertThat(read(HEADER + "'+49,10.0.0.1,'=x").cells())
                .containsExactly(Map.of("subscriber_id", "+49", "ip", "10.0.0.1", "circuit_id", "'=x"));
    }

    @Test
    void prefersAFieldsOwnNameAndKeepsOlderAliases() throws IOException {
        RecordingSink sink = read("""
                pool,pool_id,gateway,gateway_id,address,ip,username,expire,hwaddr,type
                Homes,homes,10.0.0.254,bng1,Main St,10.0.0.1,ann,2019895200,02:00:00:00:00:0a,session
                """, Map.of("subscriber_id", "HWADDR"));

        assertThat(sink.cells())
                .containsExactly(Map.of(
                        "pool_id", "homes",
                        "gateway_id", "bng1",
                        "ip", "10.0.0.1",
                        "subscriber_id", "02:00:00:00:00:0a",
                        "expires_at", "2019895200",
                        "alloc_type", "session"));
        assertThat(sink.layouts.get(0).ignoredColumns()).containsExactly("pool", "gateway", "address", "username");
    }

    @Test
    void refusesTwoColumnsThatDisagreeUnlessOneIsMapped() throws IOException {
        String text = "subscriber_id,username,ip\nann,ann,10.0.0.1\nbob,robert,10.0.0.2\n";

        assertRefused(text, Map.of(), "line 3: The columns subscriber_id and username both mean subscriber_id");
        assertThat(read(text, Map.of("subscriber_id", "username")).cells().get(1))
                .containsEntry("subscriber_id", "robert");
    }

    @Test
    void refusesMissingColumnsAndFieldsWithTheFilesColumns() {
        assertRefused(
                HEADER,
                Map.of("expires_at", "untill"),
                "no column untill, which --map names for expires_at. The file has these columns: subscriber_id, ip, circuit_id.");
        assertRefused(HEADER, Map.of("expiry", "ip"), "--map names the field expiry, which does not exist");
        assertRefused(
                "Title;\nKunde;Adresse\nann;10.0.0.1\n",
                Map.of("ip", "Adresse"),
                "Name it with --map subscriber_id=NAME. The file has these columns: Kunde, Adresse.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ann,10.0.0.1,\"roof",
                "ann,10.0.0.1,\"roof\nbob,10.0.0.2,cellar\n",
                "ann,10.0.0.1,\"roof\nbob,10.0.0.2,\"cellar\"\n",
                "ann,10.0.0.1,\"roof\nbob,10.0.0.2,19\"\n",
                "\"ann,10.0.0.1,roof\nbob\",10.0.0.2,cellar\n"
            })
    void refusesAnOpenQuoteWithItsLine(String rows) {
        assertRefused("Title\n" + HEADER + "cy,10.0.0.3,\"a\nb\"\n" + rows, Map.of(), "line 5: A quote is opened and");
    }

    @Test
    void refusesRowsThatWouldBeLostOrMisread() {
        assertRefused("ann,10.0.0.1\nsubscriber_id,ip\n", Map.of(), "line 1: This row has an address but stands above");
        assertRefused(HEADER + "ann,10.0.0.1,a\ncircuit_id,ip,subscriber_id\n", Map.of(), "line 3: A second table");
        assertRefused(HEADER + "ann,10.0.0.1,a\nbob,10.0.0.2", Map.of(), "line 3: The last line has fewer values");
    }

    @Test
    void reportsRowsWhoseStatusSaysThatNobodyHoldsThem() throws IOException {
        RecordingSink sink =
                read("subscriber_id,ip,Status\nann,10.0.0.1,Free\nbob,10.0.0.2,DECLINED\ncy,10.0.0.3,suspended\n");

        assertThat(sink.vacant).containsExactly("line 2: 10.0.0.1 FREE", "line 3: 10.0.0.2 WITHHELD");
        assertThat(sink.cells()).containsExactly(Map.of("subscriber_id", "cy", "ip", "10.0.0.3"));
    }

    @Test
    void tellsPoolsFromAllocationsThatNameTheirNetwork() throws IOException {
        assertThat(read("id,cidr,customer\nhomes,10.0.0.0/24,acme\n").rows)
                .extracting(SourceRow::kind)
                .containsExactly(RowKind.POOL);
        assertThat(read("id,cidr,customer,ip\n1,10.0.0.0/24,acme,10.0.0.1\n").rows)
                .extracting(SourceRow::kind)
                .containsExactly(RowKind.ALLOCATION);
    }

    @Test
    void refusesRowsAboveTheLimits() {
        String tooLong = "x".repeat(SourceLimits.ROW_CHARS_MAX + 1);
        assertRefused(tooLong, Map.of(), "line 1: The row is longer than 1048576");
        assertRefused(HEADER + "\"" + tooLong + "\"", Map.of(), "line 2: The row is longer than 1048576");
        assertRefused(
                HEADER + ("x".repeat(2_000) + ",").repeat(600), Map.of(), "line 2: The row is longer than 1048576");
        assertRefused(
                HEADER + ",".repeat(SourceLimits.COLUMNS_MAX), Map.of(), "line 2: The row has more than 1024 columns");
    }
}
