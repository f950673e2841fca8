package io.nexus.cli.transfer.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceLayout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class IpamReadersTest {
    private static RecordingSink read(ImportFormat expected, String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(expected);
        RecordingSink sink = RecordingSink.read(expected.newReader(), text);
        assertThat(sink.layouts.get(0).traits()).containsExactly(SourceLayout.Trait.SEVERAL_PER_SUBSCRIBER);
        return sink;
    }

    private static List<String> rows(RecordingSink sink) {
        return sink.cells().stream()
                .map(cells -> Stream.of("ip", "subscriber_id", "network", "space", "alloc_type")
                        .map(field -> cells.getOrDefault(field, "-"))
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void netBoxAddressesBecomePermanentHostAddresses() throws IOException {
        RecordingSink sink = read(ImportFormat.NETBOX, """
                IP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID
                10.0.0.10/24,Global,Active,,Acme,,,"shop, back",1
                2001:DB8:0::5/64,blue (65000:7),Deprecated,,,,,,2
                10.0.0.11/33,Global,Active,,Acme,,,,3
                10.0.0.12/24,Global,Available,,,,,,4
                """);

        assertThat(rows(sink))
                .containsExactly(
                        "10.0.0.10 Acme 10.0.0.0/24 default permanent",
                        "2001:db8::5 ipam:2001:db8::5 2001:db8::/64 blue permanent");
        assertThat(sink.invalid).singleElement().asString().startsWith("line 4, ip:");
        assertThat(sink.vacant).containsExactly("line 5: 10.0.0.12 FREE");
        assertThat(String.join(" ", sink.notes)).contains("without a tenant", "Deprecated (1)");
    }

    @Test
    void netBoxApiResultsAreReadLikeItsCsv() throws IOException {
        RecordingSink sink = read(ImportFormat.NETBOX, """
                {"count": 3, "next": "page2", "results": [
                  {"id": 1, "address": "10.0.0.10/24", "vrf": null, "tenant": {"id": 4, "name": "Acme"},
                   "status": {"value": "active", "label": "Active"}, "tags": [{"name": "x"}]},
                  {"id": 2, "address": "10.0.1.7/25", "vrf": {"id": 1, "name": "blue"}, "tenant": null}]}
                """);

        assertThat(rows(sink))
                .containsExactly(
                        "10.0.0.10 Acme 10.0.0.0/24 default permanent",
                        "10.0.1.7 ipam:10.0.1.7 10.0.1.0/25 blue permanent");
        assertThat(sink.notes.get(0)).contains("one page");
    }

    @Test
    void phpIpamRowsTakeTheSubnetOfTheirTitle() throws IOException {
        RecordingSink sink = read(ImportFormat.PHPIPAM, """
                Homes;;;
                10.0.0.0/24;;;
                vlan: 7 - access;;;
                ;;;
                ip address;ip state;mac;owner
                10.0.0.10;;;ann
                10.0.0.11;Offline;02-00-00-00-00-0B;
                ;;;
                10.0.1.0/24 - Spare;;;
                ip address;ip state;mac;owner
                No hosts;;;
                10.0.2.0/25 - Shops (vlan: 8);;;
                ip address;ip state;mac;owner
                10.0.2.5;;;
                10.0.2.300;;;
                """);

        assertThat(rows(sink))
                .containsExactly(
                        "10.0.0.10 ann 10.0.0.0/24 - permanent",
                        "10.0.0.11 02:00:00:00:00:0b 10.0.0.0/24 - permanent",
                        "10.0.2.5 ipam:10.0.2.5 10.0.2.0/25 - permanent",
                        "10.0.2.300 ipam:10.0.2.300 10.0.2.0/25 - permanent");
        assertThat(sink.skipped).hasSize(10);
    }

    @Test
    void phpIpamAdministratorsExportHasASubnetColumn() throws IOException {
        RecordingSink sink = read(
                ImportFormat.PHPIPAM,
                "Section,IP Address,VRF,Subnet,Owner,Tag\nISP,10.0.0.10,default,10.0.0.0/24,ann,\n");

        assertThat(rows(sink)).containsExactly("10.0.0.10 ann 10.0.0.0/24 default permanent");
    }

    @Test
    void translatedPhpIpamHeadersAreMapped() throws IOException {
        RecordingSink sink = RecordingSink.read(
                ImportFormat.PHPIPAM.newReader(),
                "Kunden,,\n10.0.0.0/24,,\n,,\nIP-Adresse,Zustand,Eigentümer\n10.0.0.10,,ann\n",
                new ReadOptions(Map.of("ip", "IP-Adresse", "subscriber_id", "eigentümer", "status", "Zustand"), false));

        assertThat(rows(sink)).containsExactly("10.0.0.10 ann 10.0.0.0/24 - permanent");
    }

    @Test
    void leaseTablesWithSimilarColumnsStayGeneric() {
        assertThat(ImportFormat.detect("username,address,vrf\nann,10.0.0.1/32,blue\n"))
                .isEqualTo(ImportFormat.CSV);
        assertThat(ImportFormat.detect("tenant,ip_address\nann,10.0.0.1\n")).isEqualTo(ImportFormat.CSV);
        assertThat(ImportFormat.detect("10.0.0.0/24\nip address,owner,expires_at\n"))
                .isEqualTo(ImportFormat.CSV);
        assertThat(ImportFormat.detect("10.0.0.0/24\nIP Address,Owner,Lease End\n"))
                .isEqualTo(ImportFormat.CSV);
    }
}
