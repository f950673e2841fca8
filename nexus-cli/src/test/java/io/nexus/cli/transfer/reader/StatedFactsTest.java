package io.nexus.cli.transfer.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.proposal.AddressSet;
import io.nexus.cli.transfer.reader.dhcp.RouterOsReader;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.math.BigInteger;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what each format states about the old system's pools. */
class StatedFactsTest {
    private static final String POOL_TABLE = "pool_name,framedipaddress,username,expiry_time,status\n";
    private static final String ROUTER = """
            /ip pool add name=homes next-pool=more ranges=10.0.0.10-10.0.0.19
            /ip pool add name=more ranges=10.0.1.10-10.0.1.19
            /ipv6 pool add name=lan prefix=2001:db8:1::/56 prefix-length=64
            /ipv6 pool add name=wan prefix=2001:db8:2::/56 prefix-length=64
            /ip dhcp-server add address-pool=more name=office
            /ppp profile set *0 dhcpv6-pd-pool=lan local-address=more remote-address=homes remote-ipv6-prefix-pool=wan
            /ip dhcp-server matcher add address-pool=more code=60 name=phones value=x
            /ip dhcp-server lease add address=10.9.0.3 mac-address=02:00:00:00:00:01 server=office
            /ppp secret add name=ann remote-address=10.9.0.2 remote-ipv6-prefix=2001:db8:9::/64
            """;

    private static ImportFile read(String text) throws IOException {
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", true, false, ZoneOffset.UTC, null, "", List.of(), false),
                Map.of(),
                text);
        assertThat(file.problems()).isEmpty();
        return file;
    }

    private static List<String> stated(ImportFile file, Kind kind) {
        return file.networks().stream()
                .filter(network -> network.kind() == kind)
                .map(network -> (network.name() + " "
                                + (network.prefixUse() == PrefixUse.UNSTATED
                                        ? network.addresses().firstToLast()
                                        : network.addresses().coveringPrefix() + " " + network.prefixUse()))
                        .strip())
                .toList();
    }

    private static List<String> rows(String text) throws IOException {
        return RecordingSink.read(ImportFormat.detect(text).newReader(), text).rows.stream()
                .map(row -> (row.origin() + " " + row.prefixUse() + " "
                                + row.cells().getOrDefault("pool_id", ""))
                        .strip())
                .toList();
    }

    @Test
    void poolTable_statesHeldFreeExpiredAndDisabledRows() throws IOException {
        ImportFile file = read(POOL_TABLE + """
                homes,10.0.0.65,,,disabled
                shops,10.0.0.66,,,
                homes,10.0.0.63,ann,2020-01-01 00:00:00,
                homes,10.0.0.67,,,
                homes,10.0.0.64,bob,,static
                """);

        assertThat(stated(file, Kind.RANGE))
                .containsExactly("homes 10.0.0.63-10.0.0.65", "homes 10.0.0.67-10.0.0.67", "shops 10.0.0.66-10.0.0.66");
        assertThat(file.withheld()).map(Prefix::address).containsExactly("10.0.0.65");
    }

    @ParameterizedTest
    @ValueSource(ints = {48, 64, 67, 127, 128})
    void shuffledMembersWithHoles_becomeTheLongestRanges(int length) throws IOException {
        Random random = new Random(length);
        AddressSet expected = new AddressSet();
        List<String> lines = new ArrayList<>();
        random.ints(600, 0, 300).forEach(index -> {
            BigInteger offset = BigInteger.valueOf(index).shiftLeft(128 - length);
            Prefix member = new Prefix(
                    Family.IPV6, 0x20010db800000000L | offset.shiftRight(64).longValue(), offset.longValue(), length);
            expected.add(AddressRange.of(member));
            lines.add("homes," + member.address() + "/" + length + ",,,\n");
        });

        assertThat(read(POOL_TABLE + String.join("", lines)).networks())
                .map(StatedNetwork::addresses)
                .containsExactlyElementsOf(expected.ranges());
    }

    @Test
    void poolNamesThatChangeOrCollide_causeWarnings() throws IOException {
        assertThat(read(POOL_TABLE + "old town,10.0.0.1,,,\nold-town,10.0.0.2,,,\nOLD-TOWN,10.0.0.3,,,\n")
                        .warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("'old town' is no valid id", "'old-town'"),
                        warning -> assertThat(warning).contains("both become 'old-town'"),
                        warning -> assertThat(warning).contains("differ only in case"));
    }

    @Test
    void plainTable_statesARangeOnlyIfItListsSpareAddresses() throws IOException {
        String held = "pool,username,ip,status\nhomes,ann,10.0.0.5,active\nhomes,,10.0.0.4,reserved\n";

        assertThat(read(held + "homes,bob,10.0.0.6,deleted\n").networks()).isEmpty();
        assertThat(stated(read(held + "homes,,10.0.0.6,free\n"), Kind.RANGE))
                .containsExactly("homes 10.0.0.5-10.0.0.6");
        assertThat(stated(read(held + "homes,,10.0.0.6,\n"), Kind.RANGE)).containsExactly("homes 10.0.0.5-10.0.0.6");
    }

    @ParameterizedTest
    @CsvSource({
        "'', allow members of \"flat\";, RESTRICTED, flat",
        "'', deny unknown clients;, RESTRICTED, unknown",
        "'', allow known-clients;, RESTRICTED, known-clients",
        "deny unknown-clients;, '', RESTRICTED, unknown-clients",
        "boot-unknown-clients off;, '', RESTRICTED, boot-unknown-clients",
        "'', deny members of \"flat\";, RANGE, flat",
        "'', allow members of \"flat\"; allow unknown-clients;, RANGE, unknown-clients"
    })
    void dhcpdRule_appliesToItsScopeAndIsNamed(String global, String inPool, Kind kind, String named)
            throws IOException {
        ImportFile file = read(
                "subnet 10.0.0.0 netmask 255.255.255.0 { pool { range 10.0.0.10; " + inPool + " } }\n" + """
                host barred { deny booting; }
                shared-network "town" { allow unknown-clients;
                  subnet 10.0.1.0 netmask 255.255.255.0 { pool { deny dynamic bootp clients; range 10.0.1.10; } }
                  subnet6 2001:db8::/64 { prefix6 2001:db8:1:: 2001:db8:1:ff:: /64; }
                }
                """ + global);

        assertThat(stated(file, kind)).contains("10.0.0.10-10.0.0.10");
        assertThat(stated(file, Kind.RANGE)).contains("town 10.0.1.10-10.0.1.10", "town-pd 2001:db8:1::/56 DELEGATED");
        assertThat(file.warnings()).singleElement().asString().contains(named, "10.0.0.10");
    }

    @Test
    void keaNamesAndClasses_applyToTheRangesBeforeThem() throws IOException {
        ImportFile file = read("""
                {"Dhcp6": {"shared-networks": [{"subnet6": [
                  {"pools": [{"pool": "2001:db8::1-2001:db8::2"}], "client-classes": ["modems"]},
                  {"pools": [{"pool": "2001:db8::3-2001:db8::4", "client-class": "KNOWN"},
                             {"pool": "2001:db8::5-2001:db8::6", "client-class": ""}],
                   "pd-pools": [{"prefix": "2001:db8:1::", "prefix-len": 56, "delegated-len": 64, "client-class": "HA_a"},
                                {"prefix": "2001:db8:2::", "prefix-len": 56}]}
                ], "name": "town", "t1-percent": .5}]}}
                """);

        assertThat(stated(file, Kind.RANGE))
                .containsExactly("town 2001:db8::5-2001:db8::6", "town-pd 2001:db8:1::/56 DELEGATED");
        assertThat(stated(file, Kind.RESTRICTED)).containsExactly("2001:db8::1-2001:db8::2", "2001:db8::3-2001:db8::4");
        assertThat(file.warnings().toString()).contains("modems", "KNOWN", "delegated-len");
    }

    @Test
    void routerOsProfilesAndServers_sayWhatAPoolIsFor() throws IOException {
        ImportFile file = read(ROUTER);

        assertThat(stated(file, Kind.RANGE)).contains("lan 2001:db8:1::/56 DELEGATED", "wan 2001:db8:2::/56 FRAMED");
        assertThat(file.warnings().toString()).contains("local-address", "matcher phones");
        assertThat(rows(ROUTER))
                .containsExactly("OTHER UNSTATED more", "BNG_STATIC UNSTATED homes", "BNG_STATIC FRAMED wan");
        assertThat(RecordingSink.read(new RouterOsReader(), ROUTER).nextPools).containsExactly("homes more");
    }

    @Test
    void poolOption_overridesThePoolOfAProfile() throws IOException {
        PoolSpec homes =
                PoolSpec.newBuilder().setId("homes").setCidr("10.9.0.0/24").build();
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "other", false, false, null, null, "", List.of(), false),
                Map.of(
                        "homes",
                        homes,
                        "other",
                        homes.toBuilder().setId("other").setSpace("vrf").build()),
                "/ppp profile set *0 remote-address=homes\n/ppp secret add name=ann remote-address=10.9.0.2\n");

        assertThat(file.rows()).map(ImportRow::poolId).containsExactly("other");
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(
            strings = {
                "ann Auth-Type := Accept\n Framed-Route = \"10.0.0.8/29 0.0.0.0 1\"\n",
                "ann Auth-Type := Accept\n Cisco-AVPair += \"ip:route=10.0.0.8 255.255.255.248\"\n",
                "username,attribute,value\nann,Framed-IP-Netmask,255.255.255.248\nbob,Framed-IP-Address,10.0.1.9\nann,Framed-IP-Address,10.0.0.9\n",
                "/ppp secret add name=ann routes=\"0.0.0.0/0,10.0.0.8/29 10.0.1.1 1\"\n",
                "/user-manager user add name=ann attributes=Framed-IP-Netmask:255.255.255.248,Framed-IP-Address:10.0.0.9\n",
                "username,ip,Routed subnet\nann,10.0.1.1,10.0.0.8/29\n",
                "{\"username\": \"ann\", \"ip\": \"10.0.1.1\", \"framed_route\": \"10.0.0.8/29\"}"
            })
    void routedBlock_isStatedAndNamed(String text) throws IOException {
        ImportFile file = read(text);

        assertThat(stated(file, Kind.ROUTED)).containsExactly("10.0.0.8-10.0.0.15");
        assertThat(file.warnings().toString()).contains("10.0.0.8/29");
    }

    @Test
    void maskOfASharedSubnet_routesNothing() throws IOException {
        ImportFile file = read("""
                ann Auth-Type := Accept
                  Framed-IP-Address = 10.0.0.9, Framed-IP-Netmask = 255.255.255.0, Framed-IPv6-Route = "2001:db8::/126 :: 1"
                """);

        assertThat(stated(file, Kind.ROUTED)).containsExactly("2001:db8::-2001:db8::3");
        assertThat(file.warnings().toString()).contains("Framed-IP-Netmask");
    }

    @Test
    void rows_stateTheirOriginAndTheUseOfAPrefix() throws IOException {
        assertThat(rows("ann Auth-Type := Accept\n Delegated-IPv6-Prefix = 2001:db8::/64\n"))
                .containsExactly("AAA_STATIC DELEGATED");
        assertThat(
                        rows(
                                "username,acctstoptime,framedipv6prefix,delegatedipv6prefix\nann,,2001:db8::/64,2001:db8:1::/64\n"))
                .containsExactlyInAnyOrder("ACCOUNTING_SESSION FRAMED", "ACCOUNTING_SESSION DELEGATED");
        assertThat(rows("username | ip6 | ip6-dp\n---+---+---\nann | 2001:db8::1/64 | 2001:db8:1::/64\n"))
                .containsExactly("BNG_SESSION FRAMED", "BNG_SESSION DELEGATED");
        assertThat(rows("username,ip,delegated_prefix\nann,10.0.0.1,2001:db8::/64\n"))
                .containsExactly("OTHER UNSTATED", "OTHER DELEGATED");
        assertThat(rows("host ann { fixed-prefix6 2001:db8::/64; }\n")).containsExactly("OTHER DELEGATED");
    }

    @Test
    void emptyPoolTable_hidesNoSession() throws IOException {
        assertThat(rows("""
                INSERT INTO radacct (username, acctstoptime, framedipaddress) VALUES ('ann', NULL, '10.0.0.5');
                COPY public.radippool (pool_name, framedipaddress, expiry_time, username) FROM stdin;
                \\.
                """)).containsExactly("ACCOUNTING_SESSION UNSTATED");
    }

    @Test
    void linkPrefixOfOneAddress_keepsItsAttribute() throws IOException {
        assertThat(rows("username | ip6 | ip6-dp\n---+---+---\nann | 2001:db8::/128 | 2001:db8:1::/128\n"))
                .containsExactly("BNG_SESSION FRAMED", "BNG_SESSION UNSTATED");
        assertThat(rows("ann Auth-Type := Accept\n Framed-IPv6-Prefix = 2001:db8::1/128\n"))
                .containsExactly("AAA_STATIC FRAMED");
        assertThat(rows("username,acctstoptime,framedipv6prefix\nann,,2001:db8::1/128\n"))
                .containsExactly("ACCOUNTING_SESSION FRAMED");
    }

    @Test
    void expiredAccount_keepsItsStaticAddress() throws IOException {
        String header = "username,ip,type,status\n";

        assertThat(rows(header + "ann,10.0.0.5,static,expired\n")).hasSize(1);
        assertThat(rows("IP Address,Tenant,Status\n10.0.0.5/24,ann,Expired\n")).hasSize(1);
        assertThat(rows(header + "ann,10.0.0.5,dynamic,expired\n")).isEmpty();
        assertThat(read(header + "ann,10.0.0.5,,expired\n").warnings().toString())
                .contains("status expired");
    }
}
