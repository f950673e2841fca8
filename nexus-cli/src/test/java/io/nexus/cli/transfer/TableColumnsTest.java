package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests tables with several addresses in a row, and with columns of the operator's own. */
final class TableColumnsTest {
    private static final Map<String, PoolSpec> POOLS = Map.of(
            "v4",
                    PoolSpec.newBuilder()
                            .setId("v4")
                            .setCidr("10.7.0.0/24")
                            .setDefaultTtlSeconds(600)
                            .build(),
            "pd",
                    PoolSpec.newBuilder()
                            .setId("pd")
                            .setCidr("2001:db8:7::/48")
                            .setPrefixLength(56)
                            .build());

    private static ImportFile read(String text, String... ignored) throws IOException {
        return ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", false, false, null, null, "", List.of(ignored), false),
                POOLS,
                text);
    }

    private static List<String> held(ImportFile file) {
        assertThat(file.problems()).isEmpty();
        return file.rows().stream()
                .map(row -> row.subscriberId() + " " + row.poolId() + " "
                        + row.prefix().address())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "username,ipv4,ipv6_prefix\nann,10.7.0.5,2001:db8:7:100::/56\nbob,10.7.0.6,\n",
                "Customer;Login;Address;IPv4;IPv6\nAnn A.;ann;1 Main St;10.7.0.5;2001:db8:7:100::/56\nBob B.;bob;;10.7.0.6;no\n",
                "User-Name,Framed-IP-Address,Framed-IPv6-Prefix,Delegated-IPv6-Prefix\nann,10.7.0.5,,2001:db8:7:100::/56\nbob,10.7.0.6,,\n",
                "user,pool_id,address,ipv6,prefix_length\nann,v4,10.7.0.5,2001:db8:7:100::,56\nbob,v4,10.7.0.6,,56\n",
                "user,ip,prefix\nann,10.7.0.5,2001:db8:7:100::/56\nbob,10.7.0.6,10.7.0.0/24\n",
                "user,ip,prefix\nann,10.7.0.5,32\nann,2001:db8:7:100::,56\nbob,10.7.0.6,Mr\n",
                "[{\"user\":\"ann\",\"ip\":\"10.7.0.5\",\"ipv6Prefix\":\"2001:db8:7:100::/56\"},{\"user\":\"bob\",\"ipv4\":\"10.7.0.6\"}]"
            })
    void importsEveryAddressOfARow(String text) throws IOException {
        ImportFile file = read(text);

        assertThat(held(file))
                .containsExactlyInAnyOrder("ann v4 10.7.0.5", "ann pd 2001:db8:7:100::", "bob v4 10.7.0.6");
        assertThat(file.counts().read()).isEqualTo(3);
        assertThat(file.warnings()).noneMatch(warning -> warning.contains("not imported"));
    }

    @Test
    void namesTheColumnOfAMistypedAddress() throws IOException {
        assertThat(read("user,ipv4,ipv6\nann,10.7.0.5,2001:db8:7:1x0::/56\n").problems())
                .singleElement()
                .asString()
                .startsWith("line 2, ipv6 (ip)");
    }

    @Test
    void refusesAPoolOfTheSameFamilyThatLacksTheAddress() throws IOException {
        assertThat(read("user,pool_id,ipv4,ipv6\nann,v4,10.8.0.5,\n").problems())
                .singleElement()
                .asString()
                .contains("is not in pool v4");
    }

    @Test
    void readsTheWordsOfATypeColumn() throws IOException {
        ImportFile file =
                read("user,ip,type,ttl\nann,10.7.0.5,Static,60\nbob,10.7.0.6,dynamic,90\ncy,10.7.0.7,fibre,\n");

        assertThat(file.rows())
                .extracting(ImportRow::type)
                .containsExactly(
                        AllocType.ALLOC_TYPE_PERMANENT, AllocType.ALLOC_TYPE_SESSION, AllocType.ALLOC_TYPE_UNSPECIFIED);
        assertThat(file.rows().get(1).ttl(0)).isEqualTo(90);
        assertThat(file.warnings()).singleElement().asString().contains("default lease time applies to 1 row");
    }

    @Test
    void guessedColumnsDoNotStopTheImport() throws IOException {
        ImportFile file = read("user,ip,pool,mac_address,expires\nann,10.7.0.5,North,unknown,on notice\n");

        assertThat(held(file)).containsExactly("ann v4 10.7.0.5");
        assertThat(file.warnings()).anyMatch(line -> line.contains("column expires") && line.contains("end too early"));
        assertThat(read("user,ip,expires\nann,10.7.0.5,2090-01-01 10:00\n").problems())
                .singleElement()
                .asString()
                .contains("--zone");
    }

    @Test
    void warnsIfTwoGuessedColumnsDisagreeOnTheEndOfALease() throws IOException {
        String ends = "user,ip,expires,valid_until\nann,10.7.0.5,2020-01-01T00:00:00Z,never\n";

        assertThat(read(ends).warnings()).anyMatch(line -> line.contains("expires and valid_until may both mean"));
        assertThat(read(ends, "expires").warnings()).isEmpty();
        assertThat(read("user,ip,expires,lease_end\nann,10.7.0.5,never,never\n").warnings())
                .isEmpty();
        assertThat(read("user,ip,state,lease_state\nann,10.7.0.5,expired,active\n")
                        .warnings())
                .anyMatch(line -> line.contains("state and lease_state may both mean status"));
    }

    @Test
    void rowWithOnlyALaterAddress_isNoComment() throws IOException {
        assertThat(held(read("ticket,user,ipv4,ipv6\n#12,ann,,2001:db8:7:100::/56\n")))
                .containsExactly("ann pd 2001:db8:7:100::");
    }

    @Test
    void warnsOfAnIpv4SubnetInThePrefixColumn() throws IOException {
        assertThat(read("user,ip,prefix\nann,10.7.0.8,29\n").warnings())
                .anyMatch(line -> line.contains("whole IPv4 subnets"));
        assertThat(read("user,ip,prefix\nann,10.7.0.9,29\n").warnings())
                .noneMatch(line -> line.contains("whole IPv4 subnets"));
        assertThat(read("user,ip,prefix\nann,10.7.0.5,10.7.0.64/29\n").warnings())
                .anyMatch(line -> line.contains("in column prefix"));
    }

    @Test
    void warnsOfPoolAddressesInIgnoredAndUnusedColumns() throws IOException {
        ImportFile file = read("user,ip,ipv6,router\nann,10.7.0.5,2001:db8:7:100::/56,10.7.0.9\n", "IPv6");

        assertThat(held(file)).containsExactly("ann v4 10.7.0.5");
        assertThat(file.warnings())
                .anyMatch(line -> line.startsWith("1 pool address in column ipv6"))
                .anyMatch(line -> line.startsWith("1 pool address in column router"));
        assertThatThrownBy(() -> read("user,ip\nann,10.7.0.5\n", "kind"))
                .hasMessageContaining("no column kind, which --ignore names");
    }
}
