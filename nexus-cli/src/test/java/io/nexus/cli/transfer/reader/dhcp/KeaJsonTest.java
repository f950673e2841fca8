package io.nexus.cli.transfer.reader.dhcp;

import static io.nexus.cli.transfer.reader.dhcp.KeaReaderTest.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeaJsonTest {
    private static final String LEASES = """
            [{"ip-address": "10.0.0.1", "hw-address": "02:00:00:00:00:01", "cltt": 1999999000, "valid-lft": 1000, "state": 0,
              "user-context": {"ISC": {"relay-agent-info": {"sub-options": "0x01027031"}}}},
             {"ip-address": "10.0.0.2", "hw-address": "02:00:00:00:00:02", "cltt": 1999999000, "valid-lft": 1000, "state": 2},
             {"ip-address": "10.0.0.3", "hw-address": "", "cltt": 1999999000, "valid-lft": 1000, "state": 1},
             {"ip-address": "2001:db8:1::", "type": "IA_PD", "prefix-len": 56, "duid": "00:03:0a", "iaid": 7,
              "cltt": 5, "valid-lft": 4294967295, "state": 0}]""";

    @Test
    void configuration_givesReservationsAndNetworks() throws IOException {
        RecordingSink sink = read("""
                # <?include "absent"?>
                /* a "comment
                */ {"Dhcp4": { // another
                  "reservations": [{"client-id": "01 0A 0b", "ip-address": "10.0.0.5"}, {"duid": "0a0b", "hostname": "a#//"},],
                  "hosts-databases": [{"type": "mysql", "password": "secret"}],
                  "shared-networks": [{"name": "n", "subnet4": [{
                    "pools": [{"pool": "10.0.0.50 - 10.0.0.99"}], "next-server": "10.0.0.3",
                    "option-data": [{"name": "routers", "data": "10.0.0.1, 10.0.0.2"}, {"code": 3, "csv-format": false, "data": "0A0000FE"}],
                    "reservations": [
                      {"hw-address": "02:00:00:00:00:0A", "ip-address": "10.0.0.10"},
                      {"circuit-id": "'port 3'", "ip-address": "10.0.0.11"},
                      {"flex-id": "616263", "ip-address": "10.0.0.12"}],
                    "subnet": "10.0.0.0/24"}]}]},
                 "Dhcp6": {"subnet6": [{"subnet": "2001:db8::/64",
                    "pd-pools": [{"prefix": "2001:db8:1::", "prefix-len": 48, "delegated-len": 56}],
                    "reservations": [{"duid": "00:03:0A", "ip-addresses": ["2001:db8::a"], "prefixes": ["2001:db8:1:100::/56"]}]}]}}
                """);

        assertThat(column(sink, "ip"))
                .containsExactly(
                        "10.0.0.5", "10.0.0.10", "10.0.0.11", "10.0.0.12", "2001:db8::a", "2001:db8:1:100::/56");
        assertThat(column(sink, "subscriber_id"))
                .containsExactly("01:0a:0b", "02:00:00:00:00:0a", "port 3", "abc", "00:03:0a", "00:03:0a");
        assertThat(column(sink, "alloc_type")).containsOnly("permanent");
        assertThat(sink.skipped).containsExactly("line 4: reservation without an address");
        assertThat(sink.networks)
                .extracting(fact -> fact.kind() + " " + fact.addresses() + " " + fact.unitLength())
                .containsExactlyInAnyOrder(
                        "RANGE 10.0.0.50-10.0.0.99 0",
                        "GATEWAY 10.0.0.1 0",
                        "GATEWAY 10.0.0.2 0",
                        "GATEWAY 10.0.0.254 0",
                        "SUBNET 10.0.0.0/24 0",
                        "RANGE 2001:db8:1::/48 56",
                        "SUBNET 2001:db8::/64 0");
        assertThat(sink.unused).contains("line 6, parameter next-server: 10.0.0.3");
        assertThat(sink.warnings)
                .singleElement()
                .asString()
                .contains("hosts-database")
                .doesNotContain("secret");
    }

    @Test
    void leases_meanTheSameInEveryEnvelope() throws IOException {
        String response = "{\"arguments\": {\"leases\": " + LEASES + "}, \"result\": 0}";
        for (String text : new String[] {LEASES, LEASES.replace("000,", "000.0,"), response, "[" + response + "]"}) {
            RecordingSink sink = read(text);

            assertThat(sink.cells())
                    .containsExactly(
                            Map.of(
                                    "ip",
                                    "10.0.0.1",
                                    "subscriber_id",
                                    "02:00:00:00:00:01",
                                    "mac",
                                    "02:00:00:00:00:01",
                                    "circuit_id",
                                    "p1",
                                    "expires_at",
                                    "2033-05-18T03:33:20Z"),
                            Map.of(
                                    "ip",
                                    "2001:db8:1::/56",
                                    "subscriber_id",
                                    "00:03:0a",
                                    "duid",
                                    "00:03:0a",
                                    "iaid",
                                    "7",
                                    "alloc_type",
                                    "permanent"));
            assertThat(sink.vacant).containsExactly("line 3: 10.0.0.2 FREE", "line 4: 10.0.0.3 WITHHELD");
            assertThat(sink.warnings).isEmpty();
        }
    }

    @Test
    void pages_needTheirEmptyLastPage() throws IOException {
        String page = """
                {"result": 0, "text": "1 found", "arguments": {"count": 1, "hosts": [{"hw-address": "2:0:0:0:0:1", "ip-address": "10.0.0.1"}]}}
                """;

        assertThat(column(read(page), "ip")).containsExactly("10.0.0.1");
        assertThat(read(page).warnings).singleElement().asString().contains("further pages");
        assertThat(read(page + "{\"result\": 3}").warnings).isEmpty();
    }

    @Test
    void failuresAndDamage_areRefusedWithoutQuoting() {
        assertThatThrownBy(() -> read("[{\"result\": 2, \"text\": \"unsupported\"}]"))
                .hasMessageContaining("command failed");
        assertThatThrownBy(() -> read("{\"arguments\": {\"pid\": 1}, \"result\": 0}"))
                .hasMessageContaining("has no Dhcp4");
        assertThatThrownBy(() -> read("{\"Dhcp4\": {\n\"password\": secret}}"))
                .hasMessageContaining("line 2: The JSON is malformed")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> read("{\"Dhcp4\": " + "[".repeat(40))).hasMessageContaining("nested");
        for (int length = 120; length < LEASES.length(); length++) {
            String cut = LEASES.substring(0, length);
            assertThatThrownBy(() -> read(cut)).hasMessageContaining("incomplete");
        }
    }

    @Test
    void includes_areSplicedIn(@TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(
                directory.resolve("hosts.json"), "\r\n{\"duid\": \"0a\", \"ip-address\": \"10.0.0.1\"} // end");
        Path main = Files.writeString(directory.resolve("kea.conf"), """
                {"Dhcp4": {"reservations": [ <?include "/absent/hosts.json"?>,
                  {"duid": "0b", "ip-address": "10.0.0.2"}]}}
                """);

        assertThat(read(main).rows)
                .extracting(row -> row.position().toString())
                .containsExactly("hosts.json, line 2", "line 2");

        Files.delete(hosts);
        assertThatThrownBy(() -> read(main)).hasMessageContaining("hosts.json").hasMessageContaining("cannot be read");
    }

    private static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.KEA);
        return RecordingSink.read(new KeaReader(), text);
    }

    private static RecordingSink read(Path path) throws IOException {
        RecordingSink sink = new RecordingSink();
        try (SourceFile file = SourceFile.open(path)) {
            new KeaReader().read(file, ReadOptions.DEFAULTS, sink);
        }
        return sink;
    }
}
