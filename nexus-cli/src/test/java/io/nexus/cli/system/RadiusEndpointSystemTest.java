package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.ADDRESS;
import static io.nexus.cli.system.RadiusLine.POOLS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.RadiusLab.Pool;
import io.nexus.cli.system.lab.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests one node's RADIUS endpoint between real clients and FreeRADIUS, with the session cases of {@code rlm_rest} too. The
 * loopback address from which a case sends selects its entry of the clients file.
 */
class RadiusEndpointSystemTest extends RadiusSessionCases {
    private static final String BNG = "127.0.0.1";
    private static final String VPN_GATEWAY = "127.0.0.2";
    private static final String BNG_OF_SLOW_SERVER = "127.0.0.3";
    private static final String OLD_ALLOCATOR = "127.0.0.4";
    private static final String MIGRATING_BNG = "127.0.0.5";
    private static final String BNG_WITHOUT_POOLS = "127.0.0.6";
    private static final String DUAL_STACK_BNG = "127.0.0.7";
    private static final String DISCONNECTING_BNG = "127.0.0.10";
    private static final String NODE_SOURCE = "127.0.0.99";
    private static final int PENDING_LOGINS = 1_000;
    private static final String USERS = """
            hidden
            \tTunnel-Password:1 = "tunnel secret",
            \tERX-LI-Action = on
            DEFAULT User-Name =~ "salted"
            \tTunnel-Password:1 += "first",
            \tTunnel-Password:2 += "the second, which has three blocks",
            \tERX-LI-Action = on,
            \tERX-Med-Ip-Address = 192.0.2.9,
            \tAlc-LI-Destination = "mirror",
            \tAruba-MPSK-Passphrase = 0x010203,
            \tCallback-Id = "%{NAS-IP-Address} via %{Packet-Src-IP-Address}"
            User Cleartext-Password := "clientPass"
            squatter
            \tFramed-IP-Address = 10.7.0.2
            """;

    private final int disconnectPort = FreePorts.udp();
    private Path dir;
    private SelfSignedCertificate certificate;
    private AaaServer aaa;
    private UdpRelay slowServer;
    private RadiusNodes nodes;
    private Radclient bng;
    private Radclient dualStackBng;
    private Radclient bngWithoutPools;
    private RadiusLab lab;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        Daemon.requireInstalled("freeradius", "radclient", "openssl");
        this.dir = dir;
        certificate = SelfSignedCertificate.create(dir);
        aaa = new AaaServer(dir.resolve("aaa"), certificate, USERS);
        slowServer = new UdpRelay("127.0.0.1", "127.0.0.1", aaa.authPort(), PENDING_LOGINS);
        Files.writeString(dir.resolve("secrets"), "127.0.0.20 north\n127.0.0.21 south\n");
        nodes = new RadiusNodes(dir, 1, clients("shadow"), Map.of("NEXUS_RADIUS_SOURCE_ADDR", NODE_SOURCE));
        nodes.start();
        bng = nodes.client(0, BNG);
        dualStackBng = nodes.client(0, DUAL_STACK_BNG);
        bngWithoutPools = nodes.client(0, BNG_WITHOUT_POOLS);
        lab = new RadiusLab(nodes.cluster(), bng);
    }

    private String clients(String modeOfMigration) {
        String disconnects = """
                - name: disconnects
                  networks: [%s/32]
                  secret_file: secret
                  mode: shadow
                  disconnect_port: %d
                """.formatted(DISCONNECTING_BNG, disconnectPort);
        return disconnects
                + """
                - name: bngs
                  networks: [%3$s/32]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["%1$s"]
                  pools: ["{Called-Station-Id}"]
                  unsigned: [upstreams]
                - name: own-secrets
                  networks: [127.0.0.20/31]
                  secrets_file: secrets
                  upstream_secret_file: secret
                  hidden: [14823.44]
                  nas_address: source
                  mode: proxy
                  upstreams: ["%1$s"]
                  pools: ["{Called-Station-Id}"]
                  unsigned: [upstreams]
                - name: vpn
                  networks: [%4$s/32]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["%1$s"]
                  pools: [vpn]
                  unsigned: [clients, upstreams]
                - name: slow
                  networks: [%5$s/32]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["127.0.0.1:%2$d:%2$d"]
                  pools: [slow]
                  unsigned: [upstreams]
                - name: migration
                  networks: [%6$s/32, %7$s/32]
                  secret_file: secret
                  mode: %8$s
                  upstreams: ["%1$s"]
                  pools: [homes]
                  unsigned: [upstreams]
                - name: dual-stack
                  networks: [%10$s/32]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["%1$s"]
                  pools: ["{Called-Station-Id}", "{Filter-Id}"]
                  unsigned: [upstreams]
                - name: realms
                  networks: [%9$s/32]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["%1$s"]
                  unsigned: [upstreams]
                """.formatted(
                                aaa.address(),
                                slowServer.port(),
                                BNG,
                                VPN_GATEWAY,
                                BNG_OF_SLOW_SERVER,
                                OLD_ALLOCATOR,
                                MIGRATING_BNG,
                                modeOfMigration,
                                BNG_WITHOUT_POOLS,
                                DUAL_STACK_BNG);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {lab, nodes, slowServer, aaa}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Override
    RadiusLab lab() {
        return lab;
    }

    @Override
    RadiusLine withSecondPool(RadiusLine line, String pool) {
        return line.with("Filter-Id", pool).via(dualStackBng);
    }

    @Override
    RadiusLine withPoolsOfRealm(RadiusLine line) {
        return line.via(bngWithoutPools);
    }

    @ParameterizedTest
    @ValueSource(strings = {"User-Password", "CHAP-Password", "MS-CHAP-Password"})
    void onlyTheRightPassword_getsAnAddress(String attribute) {
        Pool pool = lab.pool();
        RadiusLine line = pool.line(pool.user("ann"));

        assertThat(line.with(attribute, "wrong").request().code()).isEqualTo("Access-Reject");
        assertThat(lab.leasesOf(pool.user("ann"))).isEmpty();

        RadiusLine accepted = line.with(attribute, Radclient.PASSWORD).login();
        assertThat(lab.lease(accepted.address()).getSubscriberId()).isEqualTo(pool.user("ann"));
    }

    @Test
    void hiddenAttributesAndProxyState_arriveIntact() {
        RadiusAnswer answer =
                lab.pool().line("hidden").with("Proxy-State", "0x00ff7a").request();

        assertThat(answer.attributes())
                .containsKey(ADDRESS)
                .contains(
                        entry("Tunnel-Password:1", "tunnel secret"),
                        entry("ERX-LI-Action", "on"),
                        entry("Proxy-State", "0x00ff7a"));
    }

    @Test
    void peap_deliversTheKeysAndOneLease_orEapFailureIfThePoolIsFull() throws IOException {
        Daemon.requireInstalled("eapol_test");
        Pool pool = lab.pool();

        assertThat(peap(pool.user("ann"), pool))
                .contains("MPPE keys OK: 1  mismatch: 0")
                .endsWith("SUCCESS\n");

        List<Allocation> leases = lab.leasesOf(pool.user("ann"));
        assertThat(leases).hasSize(1);
        pool.assertUsedOnlyBy(
                pool.line(pool.user("ann")).with(ADDRESS, leases.get(0).getIp()));
        assertThat(peap(pool.user("bob"), pool))
                .contains("(Access-Reject)", "from RADIUS server: EAP Failure")
                .endsWith("FAILURE\n");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.20, north, south", "127.0.0.21, south, north"})
    void bngWithItsOwnSecret_getsEveryHiddenAttribute(String source, String secret, String otherSecret)
            throws IOException {
        Daemon.requireInstalled("eapol_test");
        Pool pool = lab.pool();
        RadiusLine line = pool.line(pool.user("salted"))
                .with("NAS-IP-Address", "192.168.88.1")
                .via(nodes.client(0, source, secret));

        for (String password : List.of("User-Password", "CHAP-Password", "MS-CHAP-Password")) {
            assertThat(line.with(password, "wrong").request().code()).isEqualTo("Access-Reject");
            assertThat(line.with(password, Radclient.PASSWORD).request().attributes())
                    .containsKey(ADDRESS)
                    .contains(
                            entry("Tunnel-Password:1", "first"),
                            entry("Tunnel-Password:2", "the second, which has three blocks"),
                            entry("ERX-LI-Action", "on"),
                            entry("ERX-Med-Ip-Address", "192.0.2.9"),
                            entry("Alc-LI-Destination", "mirror"),
                            entry("Aruba-MPSK-Passphrase", "0x010203"),
                            entry("Callback-Id", source + " via " + NODE_SOURCE));
        }
        RadiusLine msChap = line.with("MS-CHAP-Password", Radclient.PASSWORD);
        String keys = msChap.via(aaa.client()).request().attributes().get("MS-CHAP-MPPE-Keys");
        assertThat(msChap.request().attributes()).containsEntry("MS-CHAP-MPPE-Keys", keys);
        String address = line.up().address();
        assertThat(aaa.accountingOf(pool.user("salted"))).contains("Start " + address);
        assertThat(peap(pool.user("bob"), lab.pool(), source, secret))
                .contains("MPPE keys OK: 1  mismatch: 0")
                .endsWith("SUCCESS\n");
        assertThat(nodes.client(0, source, otherSecret).login(line.attributes(), 1))
                .isEmpty();
    }

    /** The user, the challenges and the NT-Response are those of the example in RFC 2759, section 9.2. */
    @Test
    void msChapV2AcrossTwoSecrets_deliversTheKeysThatTheServerSent() throws IOException {
        RadiusLine line = lab.pool()
                .line("User")
                .with("MS-CHAP-Challenge", "0x5b5d7c7d7b3f2f3e3c2c602132262628")
                .with(
                        "MS-CHAP2-Response",
                        "0x0100" + "21402324255e262a28295f2b3a337c7e" + "00".repeat(8)
                                + "82309ecd8d708b5ea08faa3981cd83544233114a3d85d6df");
        Map<String, String> direct = line.via(aaa.client()).request().attributes();

        assertThat(direct).containsKeys("MS-CHAP2-Success", "MS-MPPE-Send-Key", "MS-MPPE-Recv-Key");
        Map<String, String> proxied =
                line.via(nodes.client(0, "127.0.0.20", "north")).request().attributes();
        assertThat(proxied).containsKey(ADDRESS);
        for (String name : List.of("MS-CHAP2-Success", "MS-MPPE-Send-Key", "MS-MPPE-Recv-Key")) {
            assertThat(proxied).containsEntry(name, direct.get(name));
        }
    }

    private String peap(String user, Pool pool) throws IOException {
        return peap(user, pool, BNG, AaaServer.SECRET);
    }

    private String peap(String user, Pool pool, String source, String secret) throws IOException {
        Path network = Files.writeString(
                dir.resolve("peap.conf"), """
                network={
                  key_mgmt=WPA-EAP
                  eap=PEAP
                  identity="%s"
                  password="%s"
                  ca_cert="%s"
                  phase2="auth=MSCHAPV2"
                }
                """.formatted(user, Radclient.PASSWORD, certificate.file()));
        String calledStationId = "30:s:" + pool.id();
        return new Daemon(
                        dir.resolve("peap.log"),
                        "eapol_test",
                        "-c",
                        network.toString(),
                        "-a",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(nodes.ports(0).auth()),
                        "-s",
                        secret,
                        "-A",
                        source,
                        "-N",
                        calledStationId)
                .awaitExit();
    }

    @Test
    void vpnSession_leavesOneHistoryEntry() throws IOException {
        String address;
        try (VpnGateway gateway = new VpnGateway(dir.resolve("vpn"), certificate)) {
            lab.create(PoolSpec.newBuilder().setId("vpn").setCidr("10.3.0.0/24"));
            gateway.start(nodes.ports(0), VPN_GATEWAY);
            try (Daemon client = gateway.connect("roamer")) {
                address = lab.leasesOf("roamer").get(0).getIp();
                assertThat(client.log()).contains("Configured as " + address + ",");
            }
            // ocserv sends an Interim-Update with the final counters before its Stop.
            await().atMost(Daemon.TIMEOUT).untilAsserted(() -> {
                assertThat(aaa.accountingOf("roamer"))
                        .containsSubsequence("Start none", "Interim-Update " + address, "Stop " + address);
                assertThat(lab.leasesOf("roamer")).isEmpty();
            });
        }

        JsonNode history =
                json("whohad", address, "--from", "2000-01-01T00:00Z").required("tenures");
        assertThat(history).hasSize(1);
        assertThat(Stream.of("subscriber_id", "gateway_id", "reason")
                        .map(field -> history.get(0).required(field).asText()))
                .containsExactly("roamer", "vpn-1", "RELEASED");
    }

    /** radsecproxy answers a report without User-Name itself, so the cases with Accounting-On cannot run here. */
    @Test
    void sessionCases_holdBehindRadSec() throws IOException {
        Daemon.requireInstalled("radsecproxy");
        try (RadSecTunnel tunnel = new RadSecTunnel(dir.resolve("radsec"), certificate, nodes.ports(0))) {
            lab.sendWith(tunnel.client());

            onlyTheRightPassword_getsAnAddress("CHAP-Password");
            secondLineOfAName_getsAnotherAddress_andItsStopFreesOnlyThat(false);
            redialWithoutAStop_keepsTheAddress(true);
            stopOfAService_keepsTheAddress_untilTheParentStops(true);
            lateReportsOfTheOldSession_keepTheAddressForTheNewOne(false);
            linksOfABundle_keepTheAddress_untilTheLastStops(true);
        } finally {
            lab.sendWith(bng);
        }
    }

    /** The server responds only when it has all requests, which need four times the identifiers of one socket. */
    @Test
    void thousandLoginsPendingAtASlowServer_allGetTheirOwnAddress() throws IOException {
        lab.create(PoolSpec.newBuilder().setId("slow").setCidr("10.5.0.0/21"));
        Radclient client = nodes.client(0, BNG_OF_SLOW_SERVER);
        List<RadiusLine> lines = IntStream.range(0, PENDING_LOGINS)
                .mapToObj(i -> lab.line("slow-" + i))
                .toList();

        List<Daemon> processes = new ArrayList<>();
        for (int first = 0; first < PENDING_LOGINS; first += PENDING_LOGINS / 4) {
            processes.add(client.startLogins(lines.subList(first, first + PENDING_LOGINS / 4), 250));
        }
        List<RadiusAnswer> answers = processes.stream()
                .flatMap(process -> Radclient.awaitAnswers(process, PENDING_LOGINS / 4).stream())
                .toList();

        lab.assertEachHasItsOwnLease(answers);
    }

    @Test
    void shadowMode_reportsTheFaultsOfTheOldAllocator_andTheCutOverRenumbersNobody() throws IOException {
        lab.create(PoolSpec.newBuilder().setId("homes").setCidr("10.7.0.0/29"));
        Path home = dir.resolve("old");
        Map<String, List<String>> oldPools =
                Map.of("homes", List.of("10.7.0.2", "10.7.0.6", "10.7.0.4"), "forgotten", List.of("10.8.0.9"));
        List<RadiusLine> online = new ArrayList<>();
        try (AaaServer old = new AaaServer(
                home,
                certificate,
                USERS,
                SqlIpPool.replicatingTo(
                        home, oldPools, OLD_ALLOCATOR, nodes.ports(0).accounting()))) {
            online.add(migratingLine("home-1", old.client()).up());
            online.add(migratingLine("home-2", old.client()).up());
            online.add(migratingLine("home-3", old.client())
                    .with("ADSL-Agent-Circuit-Id", "olt1 eth 1/3")
                    .up());
            await().atMost(Daemon.TIMEOUT)
                    .untilAsserted(() -> assertThat(online).allSatisfy(line -> lab.lease(line.address())));
            migratingLine("outsider", old.client()).with(POOLS, "forgotten").up();
            RadiusLine squatter = migratingLine("squatter", old.client()).up();

            // The conflict is lasting, not a lost Stop, once the holder has reported again.
            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                online.get(0).interim();
                squatter.interim();
                assertThat(nodes.operator().succeed("radius", "report"))
                        .containsPattern("10\\.7\\.0\\.2\\S* +homes +lasting conflict +home-1 .* squatter ")
                        .containsPattern("pool create .*10\\.8\\.0\\.")
                        .contains("Not safe to cut over")
                        .doesNotContain("home-2", "home-3");
            });
            squatter.stop();
        }

        nodes.setClients(clients("proxy"));
        Radclient repointed = nodes.client(0, MIGRATING_BNG);
        RadiusLine newcomer = migratingLine("newcomer", repointed);
        await().atMost(Daemon.TIMEOUT)
                .until(() -> repointed.login(newcomer.attributes(), 1).isPresent());

        assertThat(List.of(
                        newcomer.up().address(),
                        migratingLine("second", repointed).up().address()))
                .containsExactlyInAnyOrder("10.7.0.3", "10.7.0.5");
        assertThat(migratingLine("third", repointed).request().code()).isEqualTo("Access-Reject");
        // The BNG's packets now have another source. A redial proves its line by an earlier report from there, or by
        // its
        // circuit id.
        online.get(0).via(repointed).interim();
        online.get(1).via(repointed).stop();
        assertThat(online.stream().map(line -> line.via(repointed).redial().up().address()))
                .containsExactly("10.7.0.2", "10.7.0.6", "10.7.0.4");
    }

    /** FreeRADIUS stands in for a BNG that has only one session. */
    @Test
    void disconnect_reportsTheAnswerOfTheBng_andLeavesTheLeaseToTheStop() throws IOException {
        Operator operator = nodes.operator();
        operator.succeed("pool", "create", "retired", "--cidr", "10.9.0.0/24", "--ttl", "3600");
        Radclient reports = nodes.client(0, DISCONNECTING_BNG);
        for (int i : new int[] {5, 6}) {
            reports.accounting(
                    "Start",
                    Map.of(
                            "User-Name",
                            "leaver-" + i,
                            "Acct-Session-Id",
                            "s" + i,
                            "NAS-IP-Address",
                            DISCONNECTING_BNG,
                            "Framed-IP-Address",
                            "10.9.0." + i));
        }
        String listener = """
                server bng {
                  listen {
                    type = coa
                    ipaddr = %1$s
                    port = %2$d
                  }
                  recv-coa {
                    if (&User-Name == "leaver-5" && &Acct-Session-Id == "s5" && &Framed-IP-Address == 10.9.0.5 \\
                        && &NAS-IP-Address == %1$s && &Event-Timestamp) {
                      ok
                    } else {
                      update reply {
                        &Error-Cause := Session-Context-Not-Found
                      }
                      reject
                    }
                  }
                }
                """.formatted(DISCONNECTING_BNG, disconnectPort);
        String modules = "always ok {\nrcode = ok\n}\nalways reject {\nrcode = reject\n}";
        AaaServer fakeBng =
                new AaaServer(dir.resolve("coa"), certificate, "", new AaaServer.Extension(listener, modules, "", ""));
        try (fakeBng) {
            assertThat(operator.succeed("disconnect", "10.9.0.5")).contains("leaver-5", ": ACK");

            operator.succeed("pool", "update", "retired", "--drain");
            assertThat(operator.succeed("disconnect", "--pool", "retired"))
                    .contains("dry run for 2 sessions", DISCONNECTING_BNG + ":" + disconnectPort)
                    .doesNotContain("ACK");
            Operator.Typed applied = operator.type("disconnect", "--pool", "retired", "--apply");
            assertThat(applied.text()).contains("NAK: Session-Context-Not-Found", "1 of 2 sessions");
            assertThat(applied.exit()).isEqualTo(4);
        }
        assertThat(lab.leasesOf("leaver-5")).hasSize(1);
    }

    private RadiusLine migratingLine(String user, Radclient client) {
        return lab.line(user).with(POOLS, "homes").via(client);
    }

    private JsonNode json(String... command) throws IOException {
        String[] words =
                Stream.concat(Stream.of(command), Stream.of("-o", "json")).toArray(String[]::new);
        return new ObjectMapper().readTree(nodes.operator().succeed(words));
    }
}
