package io.nexus.cli.transfer.reader.dhcp;

import static io.nexus.cli.transfer.reader.dhcp.KeaReaderTest.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouterOsReaderTest {
    private static final String MAC = "02:00:00:00:0a:01";
    private static final String EXPORT = """
            # jan/05/2026 10:00:00 by RouterOS 6.49
            /ip address
            add address=10.0.0.254/24 interface=lan
            /ip dhcp-server lease
            add address=10.0.0.1 comment="K\\C3\\B6ln \\"a=b\\" add\\
                \\_c\\\\" mac-address=\\
                02:00:00:00:0A:01 server=lan
            add address=10.0.0.2 disabled=yes mac-address=02:00:00:00:0A:02
            add address=10.0.0.3 block-access=yes mac-address=02:00:00:00:0A:03
            add address=guests mac-address=02:00:00:00:0A:04
            add address=10.0.0.5 client-id=ff:0:5 disabled=no
            /ip dhcp-server network
            add address=10.0.0.0/24
            """;

    @Test
    void export_hasStaticLeasesInOneMenu() throws IOException {
        RecordingSink sink = read(EXPORT.replace("\n", "\r\n"));

        assertThat(sink.cells())
                .containsExactly(
                        Map.of("ip", "10.0.0.1", "subscriber_id", MAC, "mac", MAC, "alloc_type", "permanent"),
                        Map.of("ip", "10.0.0.5", "subscriber_id", "ff:00:05", "alloc_type", "permanent"));
        assertThat(sink.vacant).containsExactly("line 8: 10.0.0.2 WITHHELD", "line 9: 10.0.0.3 WITHHELD");
        assertThat(sink.skipped)
                .containsExactly(
                        "line 3: command that defines no lease",
                        "line 10: lease whose address is the name of a pool",
                        "line 13: command that defines no lease");
        assertThat(sink.notes).singleElement().asString().contains("no dynamic leases");
    }

    @Test
    void map_takesAQuotedValueWithEscapes() throws IOException {
        assertThat(column(read(EXPORT, "comment"), "subscriber_id"))
                .containsExactly("Köln \"a=b\" add c\\", "ff:00:05");
    }

    @Test
    void terseExportAndSlashedPaths_nameTheMenuOnTheLine() throws IOException {
        RecordingSink sink = read("""
                /ip dhcp-server lease add address=10.0.0.1 mac-address=02:00:00:00:0A:01
                /ip address add address=10.0.0.254/24
                /ip/dhcp-server/lease/add address=10.0.0.2 mac-address=02:00:00:00:0A:02;
                /ipv6/dhcp-server/binding
                add address=2001:db8:1::/56 duid=0x00030A iaid=7
                """);

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "10.0.0.2", "2001:db8:1::/56");
        assertThat(sink.cells().get(2))
                .containsEntry("subscriber_id", "00:03:0a")
                .containsEntry("iaid", "7");
    }

    @Test
    void pppSecrets_giveAddressAndPrefixButNeverThePassword() throws IOException {
        String text = """
                /ppp secret
                add name=ann password=hunter2 remote-address=10.0.0.1 remote-ipv6-prefix=2001:db8:1::/56
                add name=bob password=hunter2
                add disabled=yes name=cy password=hunter2 remote-address=10.0.0.3
                add name=di password="hunter2 remote-address=10.0.0.4
                add name=ed password=a hunter2
                password=hunter2 remote-address=10.0.0.5
                """;

        RecordingSink sink = read(text);

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "2001:db8:1::/56");
        assertThat(column(sink, "subscriber_id")).containsOnly("ann");
        assertThat(sink.skipped).containsExactly("line 3: PPP secret without a fixed address");
        assertThat(sink.vacant).containsExactly("line 4: 10.0.0.3 WITHHELD");
        assertThat(sink.invalid).hasSize(3);
        assertThat("" + sink.invalid + sink.rows + sink.layouts).doesNotContain("hunter2");
        assertThatThrownBy(() -> read(text, "password")).hasMessageContaining("no column password");
    }

    @Test
    void printedLeases_includeDynamicOnes() throws IOException {
        String text = """
                [admin@bng] > /ip dhcp-server lease print terse
                 0 D comment=flat 1 b address=10.0.0.1 mac-address=02:00:00:00:0A:01 address-lists= server=my lan \
                status=bound expires-after=1d2h3m4s last-seen=1s
                 1   address=10.0.0.2 mac-address=02:00:00:00:0A:02 status=waiting last-seen=never
                 2 X address=10.0.0.3 mac-address=02:00:00:00:0A:03 status=waiting last-seen=never
                 3 D address=10.0.0.4 status=conflict expires-after=5m last-seen=1s
                 4   ;;; address=10.9.9.9
                     address=guests mac-address=02:00:00:00:0A:05 status=bound
                     expires-after=00:10:00 last-seen=1s active-address=10.0.0.5

                [admin@bng] >
                """;

        RecordingSink sink = read(text, "comment");

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.5");
        assertThat(column(sink, "subscriber_id")).startsWith("flat 1 b", "02:00:00:00:0a:02");
        assertThat(column(sink, "ttl_seconds")).containsExactly("93784", "", "600");
        assertThat(column(sink, "alloc_type")).containsExactly("", "permanent", "");
        assertThat(sink.vacant).containsExactly("line 4: 10.0.0.3 WITHHELD", "line 5: 10.0.0.4 WITHHELD");
    }

    @Test
    void staticLease_alsoHoldsTheAddressThatItsClientStillUses() throws IOException {
        RecordingSink sink = read(" 0 address=10.0.0.1 mac-address=02:00:00:00:0A:01 status=bound expires-after=1m"
                + " last-seen=1s active-address=10.0.0.9\n");

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "10.0.0.9");
        assertThat(column(sink, "ttl_seconds")).containsExactly("", "60");
    }

    @Test
    void tableAndCutOrOverlongCommand_areRefused() {
        assertThatThrownBy(
                        () -> read("Flags: D - dynamic\n # ADDRESS MAC-ADDRESS SERVER\n 0 D 10.0.0.1 02:00:... lan\n"))
                .hasMessageContaining("print terse");
        assertThatThrownBy(() -> read("/ip dhcp-server lease\nadd address=10.0.0.1 \\\n"))
                .hasMessageContaining("line 2: The file ends");
        assertThatThrownBy(() -> read("/ppp secret\nadd name=" + ("x".repeat(1024) + "\\\n").repeat(1025)))
                .hasMessageContaining("line 2: The command is longer");
    }

    @Test
    void otherText_isNotClaimed() {
        RouterOsReader reader = new RouterOsReader();

        assertThat(reader.recognizes("/*!40101 SET NAMES utf8 */;\n")).isFalse();
        assertThat(reader.recognizes("[{\"ip\": \"10.0.0.1\"}]")).isFalse();
        assertThat(reader.recognizes(" 0 D address=10.0.0.1 mac-address=02:00:00:00:0A:01 interface=lan\n"))
                .isFalse();
    }

    private static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.ROUTEROS);
        return RecordingSink.read(new RouterOsReader(), text);
    }

    private static RecordingSink read(String text, String holder) throws IOException {
        return RecordingSink.read(new RouterOsReader(), text, new ReadOptions(Map.of("subscriber_id", holder), false));
    }
}
