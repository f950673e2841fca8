package io.nexus.cli.transfer.reader.dhcp;

import static io.nexus.cli.transfer.reader.dhcp.KeaReaderTest.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DhcpdReaderTest {
    private static final String MAC = "02:00:00:00:0a:01";
    private static final String LEASE = """
            lease 10.0.0.1 {
              starts 2 2033/05/17 03:33:20;
              ends 3 2033/05/18 03:33:20;
              binding state active;
              next binding state free;
              hardware ethernet 2:0:0:0:A:1;
              uid "\\001#;}\\"";
              set ends = "soon";
              option agent.circuit-id "olt 1/\\303\\266";
              option agent.remote-id 0:4:a;
              on expiry { if (true) { ends never; } }
            }
            """;

    @Test
    void activeLease_isHeldByItsMac() throws IOException {
        String text = "# comment\n\n" + LEASE;
        RecordingSink sink = read(text);

        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.DHCPD);
        assertThat(sink.cells())
                .containsExactly(Map.of(
                        "ip", "10.0.0.1",
                        "subscriber_id", MAC,
                        "mac", MAC,
                        "circuit_id", "olt 1/ö",
                        "expires_at", "2033-05-18T03:33:20Z"));
        assertThat(sink.layouts.get(sink.layouts.size() - 1).traits()).contains(Trait.JOURNAL);
        assertThat(sink.layouts.get(sink.layouts.size() - 1).ignoredColumns()).contains("starts", "agent.remote-id");
    }

    @Test
    void bindingStatesAndFlags_decideWhoHolds() throws IOException {
        RecordingSink sink = read("""
                lease 10.0.0.1 { binding state backup; next binding state active; }
                lease 10.0.0.2 { binding state released; bootp; hardware ethernet 02:00:00:00:0a:02; }
                lease 10.0.0.3 { binding state abandoned; ends never; }
                lease 10.0.0.4 { binding state free; reserved; }
                lease 10.0.0.5 { binding state free; reserved; ends epoch 5; hardware ethernet 02:00:00:00:0a:05; }
                lease 10.0.0.6 { binding state active; ends never; bootp; uid ff:0:6; }
                lease 10.0.0.7 { binding state active; }
                lease 10.0.0.8 { binding state active; ends epoch 2000000000; # Wed May 18
                  uid "\\000a"; }
                lease 10.0.0.9 { binding state lost; }
                lease 10.0.0.10 { binding state active; ends 1 2033/02/30 00:00:00; }
                """);

        assertThat(sink.vacant)
                .containsExactly(
                        "line 1: 10.0.0.1 FREE",
                        "line 2: 10.0.0.2 FREE",
                        "line 3: 10.0.0.3 WITHHELD",
                        "line 4: 10.0.0.4 WITHHELD");
        assertThat(column(sink, "subscriber_id"))
                .containsExactly("02:00:00:00:0a:05", "ff:00:06", "unknown-10.0.0.7", "00:61");
        assertThat(column(sink, "alloc_type")).containsExactly("permanent", "permanent", "permanent", "");
        assertThat(column(sink, "expires_at")).containsExactly("", "", "", "2033-05-18T03:33:20Z");
        assertThat(sink.invalid).hasSize(2);
    }

    @Test
    void oldFile_hasNoBindingState() throws IOException {
        RecordingSink sink = read("""
                lease 10.0.0.1 { ends 3 2033/05/18 03:33:20 UTC; hardware ethernet 02:00:00:00:0a:01; }
                lease 10.0.0.2 { ends 3 2033/05/18 03:33:20; abandoned; }
                """);

        assertThat(column(sink, "expires_at")).containsExactly("2033-05-18T03:33:20Z");
        assertThat(sink.vacant).containsExactly("line 2: 10.0.0.2 WITHHELD");
    }

    @Test
    void identityAssociations_followTheAuthoringByteOrder() throws IOException {
        String blocks = """
                server-duid "\\000\\001";
                ia-na "\\001\\000\\000\\000\\000\\003\\\\a" {
                  cltt 2 2033/05/17 03:33:20;
                  iaaddr 2001:db8::1 { binding state active; ends never; }
                  iaaddr 2001:db8::2 { binding state expired; ends epoch 5; }
                }
                ia-pd 00:00:00:ff:00:03:5c:61 { iaprefix 2001:db8:1::/56 { binding state active; ends never; } }
                ia-ta 00:00:00:01:00:03:5c:61 { cltt 2 2033/05/17 03:33:20; }
                """;

        RecordingSink sink = read(blocks);

        assertThat(column(sink, "ip")).containsExactly("2001:db8::1", "2001:db8:1::/56");
        assertThat(column(sink, "duid")).containsOnly("00:03:5c:61");
        assertThat(column(sink, "subscriber_id")).containsOnly("00:03:5c:61");
        assertThat(column(sink, "iaid")).containsExactly("1", "4278190080");
        assertThat(sink.vacant).containsExactly("line 5: 2001:db8::2 FREE");
        assertThat(sink.skipped).containsExactly("line 8: identity association without an address");
        assertThat(column(read("authoring-byte-order big-endian;\n" + blocks), "iaid"))
                .containsExactly("16777216", "255");
    }

    @Test
    void hosts_areAJournalByNameAndOutlastFreeLeases() throws IOException {
        RecordingSink sink = read("""
                host a { dynamic; hardware ethernet 02:00:00:00:0a:01; fixed-address 10.0.0.1; }
                host b { dynamic; hardware ethernet 02:00:00:00:0a:02; fixed-address 10.0.0.2; }
                group g { host c { fixed-address 10.0.0.3, 10.0.1.3; } }
                host b { dynamic; deleted; }
                failover peer "p" state { my state normal at 2 2033/05/17 03:33:20; }
                lease 10.0.0.1 { binding state free; }
                """);

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "10.0.0.3", "10.0.1.3");
        assertThat(column(sink, "subscriber_id")).containsExactly(MAC, "c", "c");
        assertThat(column(sink, "alloc_type")).containsOnly("permanent");
        assertThat(sink.skipped).hasSize(3);
    }

    @Test
    void map_namesAStatement() throws IOException {
        String text = "lease 10.0.0.2 { binding state active; uid 0a:0b; }\n" + LEASE;

        assertThat(column(read(text, "agent.remote-id"), "subscriber_id")).containsExactly("0a:0b", "0x00040a");
        assertThat(column(read(text, "uid"), "subscriber_id")).endsWith("01:23:3b:7d:22");
        assertThatThrownBy(() -> read(text, "client-hostname")).hasMessageContaining("no column client-hostname");
    }

    @Test
    void fileCutAnywhereInItsLastBlock_keepsTheEarlierLeases() throws IOException {
        for (int length = 1; length < LEASE.strip().length(); length++) {
            RecordingSink sink = read(LEASE + LEASE.substring(0, length));

            assertThat(sink.rows).hasSize(1);
            assertThat(sink.skipped).containsExactly("line 13: incomplete last block");
            assertThat(sink.notes).singleElement().asString().contains("line 13");
        }
    }

    @Test
    void damageBeforeTheEnd_isRefused() {
        assertThatThrownBy(() -> read("lease 10.0.0.9 {\n ends 3 20\n" + LEASE))
                .hasMessageContaining("line 3: A lease begins inside the block of line 1");
        assertThatThrownBy(() -> read("lease 10.0.0.9 {\n uid \"a;\n}\n" + LEASE))
                .hasMessageContaining("line 2: A quote is not closed");
        assertThatThrownBy(() -> read(LEASE + "}")).hasMessageContaining("line 13: A brace closes no block");
        assertThatThrownBy(() -> read("ip,subscriber_id\n10.0.0.1,a\n")).hasMessageContaining("no complete statement");
    }

    @Test
    void limits_areEnforced() {
        assertThatThrownBy(() -> read("a {".repeat(SourceLimits.NESTING_MAX + 1)))
                .hasMessageContaining("nested");
        assertThatThrownBy(() -> read("lease 10.0.0.1 {\n" + ("x".repeat(1023) + ";\n").repeat(1025)))
                .hasMessageContaining("line 1: The block is longer");
    }

    @Test
    void otherText_isNotClaimed() {
        assertThat(new DhcpdReader().recognizes("lease,ip\n1,10.0.0.1\n")).isFalse();
        assertThat(new DhcpdReader().recognizes("host name;address;\n")).isFalse();
        assertThat(new DhcpdReader().recognizes("lease {\n  interface \"eth0\";\n"))
                .isFalse();
    }

    private static RecordingSink read(String text) throws IOException {
        return RecordingSink.read(new DhcpdReader(), text);
    }

    private static RecordingSink read(String text, String holder) throws IOException {
        return RecordingSink.read(new DhcpdReader(), text, new ReadOptions(Map.of("subscriber_id", holder), false));
    }
}
