package io.nexus.cli.transfer.reader.dhcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.RecordingSink;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Covers the menus of RouterOS beyond DHCP leases, and the forms of an export. */
class RouterOsMenusTest {
    private static final String MAC = "02:00:00:00:0a:01";

    @Test
    void verboseExport_hasUnsetAndEmptyProperties() throws IOException {
        RecordingSink sink = read("""
                /interface ethernet
                set [ find default-name=ether1 ] !comment disabled=no
                /ip dhcp-server lease
                add address=10.0.0.1 !allow-dual-stack-queue client-id="" \\
                    dhcp-option= disabled=no mac-address=02:00:00:00:0A:01 !parent-queue
                /ppp secret
                add caller-id="" !local-address name=ann@ISP.Example remote-address=10.0.0.2 !remote-ipv6-prefix
                add name=bob !remote-address routes=""
                """);

        assertThat(rows(sink)).containsExactly("10.0.0.1 " + MAC + " permanent", "10.0.0.2 ann@isp.example permanent");
    }

    @Test
    void userManager_givesEveryAddressOfBothVersions() throws IOException {
        RecordingSink sink = read("""
                /user-manager/user
                add attributes="Mikrotik-Rate-Limit:5M/5M 1M/1M,Framed-IP-Address:10.0.0.1,Framed-IPv6-Prefix:2001:d\\
                    b8::/64,Delegated-IPv6-Prefix:2001:db8:1::/56,Framed-IPv6-Address:2001:db8:2::1" name=ann
                add attributes=Framed-IP-Address:10.0.0.2 disabled=yes name=bob
                add attributes=Framed-IP-Address:255.255.255.254,Framed-Route:10.0.1.0/29 name=cy
                set [ find where name="d]i" ] attributes=Framed-IP-Address:10.0.0.4,Framed-IP-Netmask:255.255.255.252
                /tool user-manager user
                add customer=admin ip-address=10.0.0.5 ipv6-dns=:: username=ed
                add customer=admin ip-address=0.0.0.0 username=flo
                """);

        assertThat(rows(sink))
                .containsExactly(
                        "10.0.0.1 ann permanent",
                        "2001:db8::/64 ann permanent",
                        "2001:db8:1::/56 ann permanent",
                        "2001:db8:2::1 ann permanent",
                        "10.0.0.4 d]i permanent",
                        "10.0.0.5 ed permanent");
        assertThat(sink.vacant).containsExactly("line 4: 10.0.0.2 WITHHELD");
        assertThat(sink.unused).contains("line 5, property attributes of /user-manager user: 10.0.1.0/29");
        assertThat(sink.networks).map(NetworkFact::addresses).containsExactly("10.0.1.0/29", "10.0.0.4/30");
    }

    @Test
    void otherMenusAndProperties_areUnusedWithoutPasswords() throws IOException {
        RecordingSink sink = read("""
                /ip hotspot user add address=10.0.0.1 name=ann password="hunter.2 \\" hunter.2"
                /tool fetch address=10.0.0.2 password=hunter.2
                /radius add secret=a,hunter.2 address=10.0.0.3
                /ppp secret
                add name=bob password=hunter.2 routes="10.0.1.0/29 10.0.0.4 1"
                set 0 remote-address=10.0.0.5 password=hunter.2
                set [find name=cy or name=di] remote-address=10.0.0.6
                /user-manager user
                add attributes=Tunnel-Password:hunter.2 name=ed otp-secret=hunter.2
                """);

        assertThat(rows(sink)).isEmpty();
        assertThat(sink.unused)
                .map(line -> line.substring(0, line.indexOf(':')))
                .containsExactly(
                        "line 1, menu /ip hotspot user",
                        "line 2, menu /tool fetch",
                        "line 3, menu /radius",
                        "line 5, property routes of /ppp secret",
                        "line 6, menu /ppp secret",
                        "line 7, menu /ppp secret");
        assertThat("" + sink.unused + sink.layouts)
                .contains("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5", "10.0.0.6")
                .doesNotContain("hunter");
    }

    @Test
    void networkMenus_stateSubnetsRangesAndGateways() throws IOException {
        RecordingSink sink = read("""
                /ip pool add name=flats ranges=10.0.0.10-10.0.0.99,10.0.1.0/25
                /ipv6 pool add name=pd prefix=2001:db8::/40 prefix-length=56
                /ip dhcp-server network add address=10.0.0.0/24 dns-server=10.0.0.53 gateway=10.0.0.2,10.0.0.3
                /ip address
                add address=10.0.1.254/23 interface=lan network=10.0.0.0
                add address=10.0.2.1 interface=link network=10.0.2.9
                add address=10.0.3.1/24 disabled=yes
                /ppp profile
                set *0 !bridge local-address=10.0.4.1 remote-address=flats
                add local-address=flats name=one remote-address=10.0.4.9
                /ppp secret add local-address=10.0.5.1 name=ann
                """);

        assertThat(sink.networks)
                .map(fact ->
                        (fact.kind() + " " + fact.addresses() + " " + fact.unitLength() + " " + fact.name()).strip())
                .containsExactlyInAnyOrder(
                        "RANGE 10.0.0.10-10.0.0.99 0 flats",
                        "RANGE 10.0.1.0/25 0 flats",
                        "RANGE 2001:db8::/40 56 pd",
                        "SUBNET 10.0.0.0/24 0",
                        "GATEWAY 10.0.0.2 0",
                        "GATEWAY 10.0.0.3 0",
                        "SUBNET 10.0.0.0/23 0",
                        "ROUTER 10.0.1.254 0",
                        "ROUTER 10.0.2.1 0",
                        "ROUTER 10.0.4.1 0",
                        "ROUTER 10.0.5.1 0");
        assertThat(sink.unused)
                .containsExactly(
                        "line 3, property dns-server of /ip dhcp-server network: 10.0.0.53",
                        "line 6, property network of /ip address: 10.0.2.9",
                        "line 7, property address of /ip address: 10.0.3.1/24",
                        "line 10, property remote-address of /ppp profile: 10.0.4.9");
    }

    @Test
    void failedOrInterruptedExport_warnsAndNamesTheMenus() throws IOException {
        RecordingSink sink = read("""
                #error exporting "/ipv6/dhcp-server/binding" (timeout)
                #error exporting /tool user-manager user
                /ppp secret add name=ann remote-address=10.0.0.1
                #interrupted
                """);

        assertThat(sink.warnings)
                .singleElement()
                .asString()
                .contains(
                        "The export is incomplete",
                        "could not export /ipv6 dhcp-server binding,",
                        "could not export /tool user-manager user,",
                        "interrupted at /ppp secret.");
    }

    @Test
    void printedUsers_areFixedAddresses() throws IOException {
        RecordingSink sink = read("""
                Flags: X - disabled
                 0   ;;; shop
                     name="ann" service=pppoe caller-id="" password="hunter2" profile=default
                     remote-address=10.0.0.1 routes=""
                 1 X name=bob service=any password=a hunter2 profile=default remote-address=10.0.0.2
                 2   name="cy" otp-secret="" group=default shared-users=1 attributes=Framed-IP-Address:10.0.0.3
                 3   customer=admin username="di" ip-address=10.0.0.4 shared-users=1 last-seen=never
                """);

        assertThat(rows(sink))
                .containsExactly("10.0.0.1 ann permanent", "10.0.0.3 cy permanent", "10.0.0.4 di permanent");
        assertThat(sink.vacant).containsExactly("line 5: 10.0.0.2 WITHHELD");
    }

    @Test
    void activeSessions_areLeasesInEveryForm() throws IOException {
        String terse = """
                0 R name=ann lee service=pppoe caller-id=02:00:00:00:0A:01 address=10.0.0.1 uptime=1d2h encoding=
                1 name=bob service=l2tp caller-id=192.0.2.7 address=10.0.0.2 uptime=5s
                2 R name=cy service=pppoe caller-id=02:00:00:00:0A:03 address=0.0.0.0 uptime=1s
                """;
        String detail = """
                Flags: R - radius
                 0 R name="ann lee" service=pppoe caller-id="02:00:00:00:0A:01" address=10.0.0.1
                     uptime=1d2h encoding=""

                 1   name="bob" service=l2tp caller-id="192.0.2.7" address=10.0.0.2 uptime=5s
                """;
        String table = """
                [admin@bng] > /ppp active print
                Flags: R - radius
                 #   NAME    SERVICE CALLER-ID         ADDRESS  UPTIME ENCODING
                 0 R ann lee pppoe   02:00:00:00:0A:01 10.0.0.1 1d2h
                 1   ;;; shop
                     bob     l2tp    192.0.2.7         10.0.0.2 5s     cbc(aes) +...
                """;

        for (String text : List.of(terse, detail, table)) {
            RecordingSink sink = read(text);
            assertThat(sink.cells())
                    .containsExactly(
                            Map.of("ip", "10.0.0.1", "subscriber_id", "ann lee", "mac", MAC),
                            Map.of("ip", "10.0.0.2", "subscriber_id", "bob"));
            assertThat(sink.invalid).isEmpty();
        }
        assertThatThrownBy(() -> read(table.replace("ann lee", "ann ..."))).hasMessageContaining("print terse");
        assertThatThrownBy(() -> read(table.replace("10.0.0.1 1d2h", "10.0.0.1")))
                .hasMessageContaining("line 4");
        assertThat(read(terse + "3 name=di service=pppoe address=10.0.0.4").invalid)
                .hasSize(1);
        assertThat(read(terse + "-- [Q quit|D dump|down]\n").warnings)
                .singleElement()
                .asString()
                .contains("incomplete");
    }

    private static List<String> rows(RecordingSink sink) {
        assertThat(sink.invalid).isEmpty();
        return sink.cells().stream()
                .map(cells -> cells.get("ip") + " " + cells.get("subscriber_id") + " " + cells.get("alloc_type"))
                .toList();
    }

    private static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.ROUTEROS);
        return RecordingSink.read(new RouterOsReader(), text);
    }
}
