package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.ADDRESS;
import static io.nexus.cli.system.RadiusLine.POOLS;
import static io.nexus.cli.system.RadiusLine.PREFIX;
import static io.nexus.cli.system.RadiusServer.INNER_NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.RadiusLab.Pool;
import io.nexus.cli.system.lab.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks, with a real FreeRADIUS and one node, how Nexus treats what FreeRADIUS already knows of a user: reply attributes,
 * tunnels, routes and the authenticated name. The last test kills the node.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RadiusReplySystemTest {
    private static final String TIMEOUT = "Session-Timeout";
    private static final String INTERVAL = "Acct-Interim-Interval";
    private static final String DNS = "MS-Primary-DNS-Server";
    private static final String SECOND_DNS = "MS-Secondary-DNS-Server";
    private static final String IPV6_DNS = "DNS-Server-IPv6-Address";
    /** An entry of the users file on each line, with "|" before its reply attributes. */
    private static final String USERS = """
            short@acme.example | Session-Timeout = 600, Acct-Interim-Interval = 300, MS-Primary-DNS-Server = 198.51.100.1
            long@acme.example | Session-Timeout = 999999, Acct-Interim-Interval = 7200, Filter-Id = own, Cisco-AVPair = "a=1"
            equal@acme.example | Session-Timeout = 86400, Acct-Interim-Interval = 0
            juniper@acme.example | ERX-Primary-Dns = 198.51.100.1
            cisco@acme.example | Cisco-AVPair = "ip:dns-servers=198.51.100.1"
            dns6@acme.example | DNS-Server-IPv6-Address = 2001:db8::99
            l2tp@acme.example NAS-Identifier == lac | Tunnel-Type:1 = L2TP, Tunnel-Server-Endpoint:1 = 192.0.2.9
            group@acme.example NAS-Identifier == lac | ERX-Tunnel-Group = wholesale
            vpdn@acme.example NAS-Identifier == lac | Cisco-AVPair = "a=1", Cisco-AVPair += "vpdn:tunnel-type=l2tp"
            static@acme.example NAS-Identifier == lac | Tunnel-Type = L2TP, Framed-IP-Address = 10.5.0.200
            static@acme.example | Framed-IP-Address = 10.5.0.200
            vlan@acme.example | Tunnel-Type = VLAN, Tunnel-Private-Group-Id = 7
            route@acme.example | Framed-Route = "192.0.2.0/24", Framed-Route += "10.5.0.64/29 0.0.0.0 1"
            route | Framed-Route = "10.5.0.64/29"
            route6 | Framed-IPv6-Route = "2001:DB8:5::/52 :: 1"
            ciscoRoute | Cisco-AVPair = "a=1", Cisco-AVPair += "ip:route#2=10.5.0.64 255.255.255.248"
            ciscoRoute6 | Cisco-AVPair = "ipv6:route=2001:db8:5::/52"
            netmask | Framed-IP-Address = 10.5.0.65, Framed-IP-Netmask = 255.255.255.248
            netmask@acme.example | Framed-IP-Netmask = 255.255.255.248
            host@acme.example | Framed-Route = "10.5.0.99/32"
            subnet@acme.example | Framed-IP-Netmask = 255.255.255.0
            excluded@acme.example | Framed-Route = "10.5.0.128/29", Framed-Route += "0.0.0.0/0"
            excluded | Framed-IP-Address = 10.5.0.137, Framed-IP-Netmask = 255.255.255.248
            both | Delegated-IPv6-Prefix = 2001:db8:5:f000::/56, Framed-IPv6-Route = "2001:db8:5:f000::/56"
            hostRoute | Framed-Route = "10.6.0.2/32 0.0.0.0 1"
            outside | Framed-IP-Address = 203.0.113.9
            outside@bare.example | Framed-IP-Address = 203.0.113.10
            unseen | Framed-IP-Address = 203.0.113.11
            inside | Framed-IP-Address = 10.5.0.201
            ciscoStatic | Cisco-AVPair = "ip:addr=10.5.0.202"
            nokia | Alc-Ipv6-Address = 2001:db8:5:e000::1
            twice | Huawei-Framed-IPv6-Address = 2001:db8:5:e100::1, Framed-IPv6-Address = 2001:db8:5:e100::1
            ndra | ERX-IPv6-NdRa-Prefix = 2001:db8:5:e200::/64
            ciscoPrefix | Cisco-AVPair = "ipv6:delegated-prefix=2001:db8:5:e300::/56"
            dhcp | Framed-Pool = lan, Framed-IPv6-Pool = wan
            habit | Framed-IP-Address = 10.8.1.9, Framed-IP-Netmask = 255.255.255.0
            zero | Framed-Pool = wide, Framed-IP-Address = 0.0.0.0
            commands | Cisco-AVPair = "lcp:interface-config=mtu 1492\\npeer default ip address pool wide"
            unpaid@bare.example | Cisco-AVPair = "lcp:interface-config=peer default ip address pool unpaid"
            junos@bare.example | Juniper-Local-User-Name = ops
            service@bare.example | Service-Type = Outbound-User, Cisco-Service-Info = QU
            profile@bare.example | Mikrotik-Group = vpn, Framed-Route = "192.0.2.0/29"
            vrf@bare.example | ERX-Virtual-Router-Name = "default:vpn-red", Framed-IP-Address = 10.5.0.203
            """.replace(" | ", "\n\t");

    private Path dir;
    private LocalCluster cluster;
    private RadiusLab lab;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        RadiusServer.requireInstalled();
        this.dir = dir;
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        cluster = new LocalCluster(1, dir, FreePorts.base(), launcher, Map.of("NEXUS_SEGMENTS", "1"));
        cluster.start();
        lab = new RadiusLab(cluster, dir.resolve("radius"), RadiusServer.SHIPPED, USERS, Map.of());
        cluster.awaitReady(Duration.ofMinutes(2), text -> {});
        lab.create(PoolSpec.newBuilder().setId("v4").setCidr("10.5.0.0/24").addExclusions("10.5.0.128/28"));
        lab.create(PoolSpec.newBuilder().setId("v6").setCidr("2001:db8:5::/48").setPrefixLength(56));
        lab.isp("bare.example", Isp.newBuilder().addPools("v4"));
        lab.isp(
                "acme.example",
                Isp.newBuilder()
                        .addPools("v4")
                        .addAllDns(List.of("10.0.0.1", "10.0.0.2", "2001:db8::1", "2001:db8::2"))
                        .putRadiusAttributes(TIMEOUT, "86400")
                        .putRadiusAttributes("Filter-Id", "isp")
                        .putRadiusAttributes("Cisco-AVPair", "b=2"));
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void ownAttributes_win_andTheShorterTimeLimitCounts() {
        assertOwnAttributesWin(lab.server());
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void ownAttributes_winWithAReleasedConfiguration(Release release) throws IOException {
        try (RadiusServer server = new RadiusServer(
                dir.resolve(release.commit()),
                release.extractFreeRadiusConfiguration(dir),
                lab.httpAddresses(),
                USERS,
                Map.of())) {
            assertOwnAttributesWin(server);
        }
    }

    private void assertOwnAttributesWin(RadiusServer server) {
        assertThat(reply(server, "plain@acme.example"))
                .contains(entry(TIMEOUT, "86400"), entry(INTERVAL, "1200"), entry("Filter-Id", "isp"))
                .contains(entry(DNS, "10.0.0.1"), entry(SECOND_DNS, "10.0.0.2"))
                .containsEntry(IPV6_DNS, "2001:db8::1,2001:db8::2");
        assertThat(reply(server, "short@acme.example"))
                .contains(entry(TIMEOUT, "600"), entry(INTERVAL, "300"), entry(DNS, "198.51.100.1"));
        assertThat(reply(server, "long@acme.example"))
                .contains(entry(TIMEOUT, "86400"), entry(INTERVAL, "1200"))
                .contains(entry("Filter-Id", "own"), entry("Cisco-AVPair", "a=1,b=2"));
        assertThat(reply(server, "equal@acme.example")).contains(entry(TIMEOUT, "86400"), entry(INTERVAL, "1200"));
    }

    @Test
    void ownDnsServer_isTheOnlyOneOfItsFamily() {
        assertThat(reply(lab.server(), "short@acme.example"))
                .containsKey(IPV6_DNS)
                .doesNotContainKey(SECOND_DNS);
        assertThat(reply(lab.server(), "juniper@acme.example"))
                .containsKey(ADDRESS)
                .doesNotContainKeys(DNS, SECOND_DNS);
        assertThat(reply(lab.server(), "cisco@acme.example"))
                .containsKey(ADDRESS)
                .doesNotContainKeys(DNS, SECOND_DNS);
        assertThat(reply(lab.server(), "dns6@acme.example")).containsKey(DNS).containsEntry(IPV6_DNS, "2001:db8::99");
    }

    @ParameterizedTest
    @ValueSource(strings = {"l2tp", "group", "vpdn", "static"})
    void tunnelledSession_getsItsAddressOnlyAtTheTunnelServer(String name) {
        String user = name + "@acme.example";

        RadiusLine lac = lab.line(user).with(RadiusLine.NAS_NAME, "lac").with(RadiusLine.NAS_ADDRESS, "192.0.2.8");
        lac.login();
        lac.start();
        assertThat(lab.leasesOf(user)).isEmpty();

        RadiusLine lns = lab.line(user).without(RadiusLine.CALLER).up();
        lac.interim().stop();
        assertThat(lab.leasesOf(user)).containsExactly(lab.lease(lns.address()));
    }

    @Test
    void vlanAssignment_isNoTunnel() {
        assertThat(reply(lab.server(), "vlan@acme.example")).containsKey(ADDRESS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "route@acme.example",
                "route",
                "route6",
                "ciscoRoute",
                "ciscoRoute6",
                "netmask",
                "netmask@acme.example",
                "host@acme.example"
            })
    void routedBlockThatAPoolHandsOut_isRefused(String user) throws IOException {
        int logged = lab.server().log().length();

        assertThat(lab.line(user).request().code()).isEqualTo("Access-Reject");

        assertThat(lab.server().log().substring(logged)).contains("NOT_ALLOCATABLE");
        assertThat(lab.leasesOf(user)).isEmpty();
    }

    @Test
    void excludedBlock_defaultRoute_andSubnetMask_areAccepted() {
        assertThat(lab.line("excluded@acme.example").login().address()).startsWith("10.5.0.");
        assertThat(lab.line("subnet@acme.example").login().address()).startsWith("10.5.0.");
        assertThat(lab.line("excluded").login().address()).isEqualTo("10.5.0.137");
        assertThat(lab.line("both").login().get(PREFIX)).isEqualTo("2001:db8:5:f000::/56");
        assertThat(lab.leasesOf("both")).hasSize(1);
    }

    @Test
    void dhcpLogin_getsThePoolsMask_andNotTheNameOfItsAddressPool() {
        lab.create(PoolSpec.newBuilder().setId("lan").setCidr("10.22.0.0/22").setGateway("10.22.0.1"));
        lab.create(
                PoolSpec.newBuilder().setId("wan").setCidr("2001:db8:22::/112").setPrefixLength(128));
        RadiusLine line = lab.line("dhcp").without("Framed-Protocol").with("NAS-Port-Type", "Ethernet");

        assertThat(line.request().attributes())
                .containsEntry("Framed-IP-Netmask", "255.255.252.0")
                .containsKey("Framed-IPv6-Address")
                .doesNotContainKey("Framed-IPv6-Pool");
        assertThat(line.with("Framed-Protocol", "PPP").request().attributes())
                .containsKey(RadiusLine.ADDRESS)
                .doesNotContainKey("Framed-IP-Netmask");
    }

    @Test
    void staticAddressInAVendorsForm_isLeased() {
        assertThat(lab.line("ciscoStatic").login().address()).isEqualTo("10.5.0.202");
        assertThat(lab.leasesOf("ciscoStatic")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokia", "twice", "ndra", "ciscoPrefix"})
    void staticIpv6AddressInAVendorsForm_isLeased(String user) {
        lab.line(user).login();

        assertThat(lab.leasesOf(user)).hasSize(1);
    }

    @Test
    void learningPool_rejectsANewLogin_andIgnoresOneThatNamesItsAddress() {
        RadiusLab.Pool pool = lab.pool();
        Operator operator =
                Operator.inThisJvm(Map.of("NEXUS_SERVER", cluster.servers().get(0)));
        Operator.Typed learn = operator.type("pool", "learn", pool.id());
        assertThat(learn.exit()).as(learn.text()).isZero();
        RadiusLine line = pool.line("newcomer");

        assertThat(line.request().code()).isEqualTo("Access-Reject");
        assertThat(lab.server().client().login(line.with(ADDRESS, "10.1.1.2").attributes(), 2))
                .isEmpty();
        operator.succeed("pool", "resume", pool.id(), "--complete", "--accept-risk"); // or later pools would wait
    }

    @Test
    void reportedRouteAndVendorAddress_areLeased() {
        lab.line("learned")
                .with("Alc-Ipv6-Address", "2001:db8:5:e400::1")
                .with("Framed-Route", "10.5.0.240/30")
                .start();

        assertThat(lab.leasesOf("learned")).hasSize(5);
    }

    @Test
    void repliesOfBillingSystems_getTheAddressThatTheyMean() {
        lab.create(PoolSpec.newBuilder().setId("wide").setCidr("10.8.0.0/22"));

        for (String user : List.of("habit", "zero", "commands")) {
            assertThat(lab.line(user).login().address()).as(user).startsWith("10.8.");
        }
        assertThat(reply(lab.server(), "unpaid@bare.example")).doesNotContainKey(ADDRESS);
        assertThat(lab.line("junos@bare.example")
                        .with("Framed-Protocol", "PPP")
                        .login()
                        .address())
                .startsWith("10.5.0.");
        assertThat(lab.line("ocserv@bare.example")
                        .with("Service-Type", "Authenticate-Only")
                        .with("NAS-Port-Type", "Async")
                        .login()
                        .address())
                .startsWith("10.5.0.");
        assertThat(lab.line("openvpn@bare.example")
                        .with("Service-Type", "Outbound-User")
                        .login()
                        .address())
                .startsWith("10.5.0.");
    }

    @Test
    void exampleExemptions_leaseNothing() throws IOException {
        try (RadiusServer server = new RadiusServer(
                dir.resolve("exemptions"),
                RadiusServer.SHIPPED,
                lab.httpAddresses(),
                USERS,
                Map.of(),
                text -> text.contains("nexus_ignore_rules {") ? text.replace("\n#\t", "\n\t") : text,
                Map.of())) {
            assertThat(reply(server, "ordinary@bare.example")).containsKey(ADDRESS);
            assertThat(reply(server, "profile@bare.example")).doesNotContainKey(ADDRESS);
            lab.line("vrf@bare.example")
                    .via(server)
                    .login()
                    .with("ERX-Virtual-Router-Name", "default:vpn-red")
                    .start();
            assertThat(lab.leasesOf("vrf@bare.example")).isEmpty();
        }
    }

    @Test
    void routeToOneAddressOfAPool_isLeasedUntilTheStop() {
        String pool = lab.create(PoolSpec.newBuilder().setId("single").setCidr("10.6.0.0/30"));

        RadiusLine routed = lab.line("hostRoute").with(POOLS, "v4").up().interim();

        assertThat(routed.address()).startsWith("10.5.0.");
        assertThat(lab.line("other").with(POOLS, pool).request().code()).isEqualTo("Access-Reject");
        routed.stop();
        assertThat(lab.leasesOf("hostRoute")).isEmpty();
    }

    @Test
    void authenticatedName_holdsTheLease_althoughReportsUseTheOuterName() {
        Pool pool = lab.pool();
        lab.isp("eap.example", Isp.newBuilder().addPools(pool.id()));
        Map<String, RadiusLine> logins = Map.of(
                "ann@eap.example", lab.line("anonymous@eap.example").with(INNER_NAME, "ann@eap.example"),
                "bob@eap.example", lab.line("anonymous").with(INNER_NAME, "bob@eap.example"),
                "NORTH\\nün@eap.example", lab.line("anonymous@eap.example").with(INNER_NAME, "NORTH\\nün"));

        logins.forEach((name, login) -> {
            RadiusLine line = login.login().without(INNER_NAME).start().interim();
            assertThat(lab.leasesOf(name)).as(name).containsExactly(lab.lease(line.address()));
            line.stop();
            assertThat(lab.leasesOf(name)).as(name).isEmpty();
        });
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void withoutANode_onlyLoginsThatNeededNothingGetAnAnswer() throws IOException {
        List<String> unmanaged = List.of("outside", "outside@bare.example", "guest@wholesale.example");
        unmanaged.forEach(user -> lab.line(user).login());
        RadiusLine live = lab.line("live@bare.example").up();
        lab.line("inside").up().stop();

        cluster.nodes().forEach(NodeProcess::kill);

        unmanaged.forEach(user -> lab.line(user).login());
        lab.line("junos@bare.example").login();
        lab.line("service@bare.example").with("Service-Type", "Outbound-User").login();
        lab.line("check@bare.example").with("Service-Type", "Authenticate-Only").login();
        lab.line("newcomer@wholesale.example").login();
        lab.line("l2tp@acme.example").with(RadiusLine.NAS_NAME, "lac").login();
        lab.server().assertIgnoresLogin(live.attributes());
        lab.server()
                .assertIgnoresLogin(
                        lab.line("guest@wholesale.example").with(POOLS, "v4").attributes());
        for (String user : List.of("inside", "unseen", "guest@unseen.example")) {
            lab.server().assertIgnoresLogin(lab.line(user).attributes());
        }
    }

    private Map<String, String> reply(RadiusServer server, String user) {
        RadiusAnswer answer = lab.line(user).via(server).request();
        assertThat(answer.code()).as(user).isEqualTo("Access-Accept");
        return answer.attributes();
    }
}
