package io.nexus.cli.transfer.reader.dhcp;

import static io.nexus.cli.transfer.reader.dhcp.KeaReaderTest.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DhcpdConfigurationTest {
    @Test
    void hosts_areReadInEveryScopeAndCase() throws IOException {
        RecordingSink sink = read("""
                Authoritative;
                option routes code 230 = array of { ip-address, integer 8 };
                option pair code 231={boolean,text};
                option motd "two
                lines; }";
                key k { algorithm hmac-md5; secret c2VjcmV0==; };
                Shared-Network "north" { SUBNET 10.0.0.0 NetMask 255.255.254.0 {
                  option Routers 10.0.0.1, 10.0.0.2;
                  pool { range dynamic-bootp 10.0.0.99 10.0.0.50; range 10.0.0.7; }
                  if exists user-class { next-server 10.0.0.3; } else { switch (1) { case 1: break; default: } }
                  Group { HOST a { Hardware Ethernet 2:0:0:0:0:A; Fixed-Address 10.0.0.10,10.0.1.10; next-server 10.0.0.4; } }
                } }
                subnet6 2001:db8::/64 {
                  range6 2001:db8::100 2001:db8::1ff; range6 2001:db8::1:0/112 temporary;
                  prefix6 2001:db8:1:: 2001:db8:1:f00:: /56;
                  host b { Host-Identifier Option DHCP6.Client-Id 0:3:0:1:2:0:0:0:0:b;
                    fixed-address6 2001:db8::b; fixed-prefix6 2001:db8:2:100:: / 56; }
                }
                host c { host-identifier option agent.circuit-id "port 3"; fixed-address 10.0.0.12; }
                """);

        String duid = "00:03:00:01:02:00:00:00:00:0b";
        assertThat(column(sink, "ip"))
                .containsExactly("10.0.0.10", "10.0.1.10", "2001:db8::b", "2001:db8:2:100::/56", "10.0.0.12");
        assertThat(column(sink, "subscriber_id"))
                .containsExactly("02:00:00:00:00:0a", "02:00:00:00:00:0a", duid, duid, "c");
        assertThat(column(sink, "circuit_id")).endsWith("port 3");
        assertThat(column(sink, "alloc_type")).containsOnly("permanent");
        assertThat(sink.networks)
                .extracting(fact -> fact.kind() + " " + fact.addresses() + " " + fact.unitLength())
                .containsExactlyInAnyOrder(
                        "SUBNET 10.0.0.0/23 0",
                        "GATEWAY 10.0.0.1 0",
                        "GATEWAY 10.0.0.2 0",
                        "RANGE 10.0.0.50-10.0.0.99 0",
                        "RANGE 10.0.0.7 0",
                        "SUBNET 2001:db8::/64 0",
                        "RANGE 2001:db8::100-2001:db8::1ff 0",
                        "RANGE 2001:db8::1:0/112 0",
                        "RANGE 2001:db8:1::-2001:db8:1:f00:: 56");
        assertThat(sink.unused)
                .filteredOn(text -> text.contains("10.0."))
                .containsExactly(
                        "line 10, statement next-server: next-server 10.0.0.3",
                        "line 11, statement next-server: next-server 10.0.0.4");
        assertThat(sink.skipped).isEmpty();
    }

    @Test
    void group_hasNoSizeLimit() throws IOException {
        StringBuilder text = new StringBuilder("group {\n");
        for (int i = 0; i < 15_000; i++) {
            text.append("host subscriber-" + i + " { hardware ethernet 02:00:00:00:00:01; fixed-address 10.1." + i / 256
                    + "." + i % 256 + "; }\n");
        }

        assertThat(read(text + "}").rows).hasSize(15_000);
        assertThatThrownBy(() -> read(text.toString())).hasMessageContaining("line 1: The file ends inside");
    }

    @Test
    void hostsWithOneAddress_doNotSupersedeEachOtherSilently() throws IOException {
        String hosts = "host a { fixed-address 10.0.0.1; }\nhost b { fixed-address 10.0.0.1; }\n";

        assertThat(read(hosts).rows).hasSize(2);
        assertThat(read(hosts).layouts).noneMatch(layout -> layout.traits().contains(Trait.JOURNAL));
        assertThat(read(hosts + "lease 10.0.0.2 { binding state free; }").warnings)
                .singleElement()
                .asString()
                .contains("line 1 and line 2 share");
    }

    @Test
    void hostName_isNotResolved() throws IOException {
        assertThat(read("host a { fixed-address cpe.example; }").invalid)
                .singleElement()
                .asString()
                .contains("host names are not resolved");
    }

    @Test
    void includes_areFoundInACopyOfTheDirectory(@TempDir Path directory) throws IOException {
        Files.createDirectory(directory.resolve("hosts"));
        Files.writeString(
                directory.resolve("hosts/a.conf"), "\nhost a { fixed-address 10.0.0.1; } include \"b.conf\";");
        Files.writeString(directory.resolve("hosts/b.conf"), "host b { fixed-address 10.0.0.2; }");
        Path main = Files.writeString(directory.resolve("dhcpd.conf"), """
                group { include "/absent/dhcp/hosts/a.conf"; }
                Include "/absent/dhcpd.conf";
                host c { include "c.conf"; }
                """);

        RecordingSink sink = read(main);

        assertThat(column(sink, "ip")).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(sink.rows.get(0).position()).hasToString("a.conf, line 2");
        assertThat(sink.warnings).hasSize(2);
        assertThat(sink.warnings.get(0)).contains("/absent/dhcpd.conf", "line 2", "not found");
        assertThat(sink.warnings.get(1)).contains("line 3", "inside a host");

        Files.writeString(main, "include \"dhcpd.conf\";");
        assertThatThrownBy(() -> read(main)).hasMessageContaining("includes itself");
    }

    private static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.DHCPD);
        return RecordingSink.read(new DhcpdReader(), text);
    }

    private static RecordingSink read(Path path) throws IOException {
        RecordingSink sink = new RecordingSink();
        try (SourceFile file = SourceFile.open(path)) {
            new DhcpdReader().read(file, ReadOptions.DEFAULTS, sink);
        }
        return sink;
    }
}
