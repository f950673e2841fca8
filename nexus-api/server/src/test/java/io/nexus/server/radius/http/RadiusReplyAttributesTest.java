package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.ExemptionMatcher;
import io.nexus.server.radius.transport.UdpCaller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the pools and the clients file shape the proxy's Access-Accept. */
final class RadiusReplyAttributesTest {
    private static final String ADDRESS = "Framed-IP-Address";
    private static final String MASK = "Framed-IP-Netmask";
    private static final String ETHERNET = "NAS-Port-Type=Ethernet";

    private final HttpFixture http = new HttpFixture();
    private final UdpCaller caller = new UdpCaller(new ClusterDecisions(
            http.radius,
            http.cluster.accessControl(),
            Duration.ofSeconds(30),
            http.cluster.meters,
            "n1",
            () -> new RadiusClients(List.of())));

    @TempDir
    Path dir;

    private RadiusClients clients;
    private int logins;

    @BeforeEach
    void createPool() throws IOException {
        http.pool("homes", "10.0.0.0/22", "\"gateway\":\"10.0.0.1\"");
        useEntry("netmask: auto");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void dhcpLogin_getsThePoolsMask_unlessTheOperatorHasSetOne() {
        assertThat(login(ETHERNET).get(MASK)).containsExactly("255.255.252.0");
        assertThat(login(ETHERNET, "reply:Framed-IP-Address=10.0.1.9").get(MASK))
                .containsExactly("255.255.252.0");
        assertThat(login(ETHERNET, "reply:Framed-IP-Netmask=255.255.255.255").get(MASK))
                .containsExactly("255.255.255.255");
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"homes\"],\"radius_attributes\":{\"framed-ip-netmask\":\"255.255.0.0\"}}");
        assertThat(login(ETHERNET, "User-Name=ann@a.example").get(MASK)).containsExactly("255.255.0.0");
    }

    @Test
    void mask_isOmitted_whereItCouldBeWrong() throws IOException {
        http.pool("part", "10.1.0.0/24", "\"ttl\":600");
        assertThat(List.of(
                        login("NAS-Port-Type=Virtual"),
                        login(ETHERNET, "Framed-Protocol=PPP"),
                        login(ETHERNET, "Calling-Station-Id=line-7"),
                        login(ETHERNET, "reply:Framed-Pool=part"),
                        login(ETHERNET, "reply:Framed-IP-Address=192.0.2.9", "reply:Framed-Route=10.0.2.2/32")))
                .allSatisfy(reply -> assertThat(reply).containsKey(ADDRESS).doesNotContainKey(MASK));
        useEntry("netmask: route");
        assertThat(login(ETHERNET)).containsKey(ADDRESS).doesNotContainKey(MASK);
    }

    @Test
    void group_givesTheMaskOfTheServingPool_andAcceptsALongerOneForDhcp() {
        http.pool("tiny", "10.1.0.0/30", "\"gateway\":\"10.1.0.1\"");
        http.post("/api/v1/groups", "{\"id\":\"both\",\"pools\":[\"tiny\",\"homes\"]}");
        String group = "reply:Framed-Pool=both";
        String longMask = "reply:Framed-IP-Netmask=255.255.255.192";

        assertThat(login(ETHERNET, group).get(MASK)).containsExactly("255.255.255.252");
        assertThat(login(ETHERNET, group).get(MASK)).containsExactly("255.255.252.0");
        assertThat(login(ETHERNET, group, longMask)).containsKeys(ADDRESS, MASK);
        assertThat(login(ETHERNET, group, longMask, "Framed-Protocol=PPP")).doesNotContainKey(ADDRESS);
        assertThat(login(ETHERNET, longMask, "reply:Framed-IP-Address=10.0.1.65"))
                .doesNotContainKey(ADDRESS);
    }

    @Test
    void servedPoolName_isRemovedFromTheAttributeOfAnotherKind() {
        http.pool("wan", "2001:db8::/112", "\"prefix_length\":128");
        String wan = "reply:Framed-IPv6-Pool=wan";

        assertThat(login(wan, "reply:Alc-SLAAC-IPv6-Pool=local"))
                .containsKeys("Framed-IPv6-Address", "Alc-SLAAC-IPv6-Pool")
                .doesNotContainKey("Framed-IPv6-Pool");
        assertThat(List.of(login(wan, "reply:Stateful-IPv6-Address-Pool=wan"), login("reply:Framed-IPv6-Pool=homes")))
                .as("the BNG has a pool of prefixes with the same name")
                .allSatisfy(reply -> assertThat(reply).containsKeys(ADDRESS, "Framed-IPv6-Pool"));
    }

    @Test
    void exemption_matchesEachSpellingOfItsValue() throws IOException {
        Map<String, String> packetByRule = Map.of(
                "Mikrotik-Group=\"vpn\"", "reply:Mikrotik-Group=vpn",
                "Mikrotik-Group == \"v*\"", "reply:Mikrotik-Group=vpn",
                "Cisco-AVPair = \"ip:vrf-id=red\"", "reply:Cisco-AVPair=ip:vrf-id=red",
                "\"CORP\\\\ann\"", "User-Name=CORP\\ann",
                "NAS-Port-Type=5", "NAS-Port-Type=Virtual",
                "Class=0xAB", "reply:Class=0xab",
                "ADSL-Agent-Circuit-Id=olt*", "ADSL-Agent-Circuit-Id=olt-7");
        for (Map.Entry<String, String> rule : packetByRule.entrySet()) {
            useEntry("no_address: ['" + rule.getKey() + "']");
            assertThat(login(rule.getValue(), "reply:Filter-Id=a"))
                    .as(rule.getKey())
                    .containsKey("Filter-Id")
                    .doesNotContainKey(ADDRESS);
            assertThat(login(ETHERNET, "reply:Mikrotik-Group=other")).containsKey(ADDRESS);
            assertThat(ExemptionMatcher.warnings(clients)).isEmpty();
        }
        useEntry("ignore: NAS-Port-Type=Wireless-802.11");
        assertThat(ExemptionMatcher.warnings(clients))
                .singleElement()
                .asString()
                .contains("bngs.ignore");
    }

    @Test
    void classOfNexus_followsThatOfTheAaaServer_ifTheEntrySaysSo() throws IOException {
        assertThat(login("reply:Class=0x01").get("Class")).containsExactly("0x01");
        useEntry("class: always");
        assertThat(login("reply:Class=0x01").get("Class")).hasSize(2).startsWith("0x01");
    }

    private void useEntry(String key) throws IOException {
        clients = ClientsFiles.oneEntry(
                dir,
                "networks: 192.0.2.1, mode: proxy, upstreams: 192.0.2.5, pools: homes, " + key,
                Map.of("secret_file", "a-long-enough-test-secret"));
    }

    /** Returns the response to a new user with a MAC address. */
    private Map<String, List<String>> login(String... pairs) {
        Map<String, List<String>> attributes = new HashMap<>();
        attributes.put("User-Name", List.of("user" + ++logins));
        attributes.put("Calling-Station-Id", List.of("02:00:00:00:00:%02x".formatted(logins)));
        Stream.of(pairs).map(pair -> pair.split("=", 2)).forEach(pair -> attributes.put(pair[0], List.of(pair[1])));
        return caller.send(clients.all().get(0), attributes, 0).join().attributes();
    }
}
