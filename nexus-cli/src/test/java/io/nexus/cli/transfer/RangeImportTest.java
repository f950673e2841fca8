package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Import files with range pools and PPP pools. */
class RangeImportTest {
    private static ImportFile read(String text) throws IOException {
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", true, false, null, null, "", List.of(), false),
                Map.of(),
                text.replace('\'', '"'));
        return file;
    }

    @Test
    void allocations_areCheckedAgainstTheRange_notTheSubnet() throws IOException {
        ImportFile file = read("""
                {'pool':{'id':'r','cidr':'10.0.0.0/24','range':'10.0.0.0-10.0.0.9','gateway':'192.0.2.1'}}
                {'pool':{'id':'ppp','cidr':'10.1.0.0/32','all_addresses':true}}
                {'allocation':{'pool_id':'r','subscriber_id':'a','ip':'10.0.0.0'}}
                {'allocation':{'pool_id':'ppp','subscriber_id':'b','ip':'10.1.0.0'}}
                {'allocation':{'pool_id':'r','subscriber_id':'c','ip':'10.0.0.10'}}
                """);
        assertThat(file.rows()).hasSize(2).noneMatch(row -> row.state() == ImportRow.State.CONFLICTING);
        assertThat(file.problems()).singleElement().asString().contains("10.0.0.0-10.0.0.9");
    }

    @Test
    void rangeInTheCidrColumn_matchesThePoolThatItCreated() throws IOException {
        PoolSpec created = PoolSpec.newBuilder()
                .setId("pd")
                .setCidr("2001:db8::/54")
                .setRange("2001:db8:0:100::-2001:db8:0:2ff:ffff:ffff:ffff:ffff")
                .setPrefixLength(56)
                .build();
        ImportFile file = read("id,cidr,prefix_length\npd,2001:db8:0:100::-2001:db8:0:200::,56\n");
        assertThat(new PoolPlan(file.pools().values(), Map.of("pd", created), false).unchanged())
                .isEqualTo(1);
    }
}
