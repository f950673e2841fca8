package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.ADDRESS;
import static io.nexus.cli.system.RadiusLine.CALLER;
import static io.nexus.cli.system.RadiusLine.CLASS;
import static io.nexus.cli.system.RadiusLine.POOLS;
import static io.nexus.cli.system.RadiusLine.PORT_ID;
import static io.nexus.cli.system.RadiusLine.PREFIX;
import static io.nexus.cli.system.RadiusLine.SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.pki.ClusterDirectory;
import io.nexus.cli.system.RadiusLab.Pool;
import io.nexus.cluster.common.ApiKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What docs/guides/freeradius.md says, with a real FreeRADIUS between the BNGs and three nodes that require TLS and
 * a key. The cases about credentials run first. The next test kills the node that FreeRADIUS asks first, so the others run
 * on a bare quorum. The last test kills the rest.
 */
class RadiusSystemTest extends RadiusSessionCases {
    private static final String USERS = """
            taken
            \tFramed-IP-Address = 10.3.0.2
            registered
            \tFramed-IP-Address = 10.3.1.2
            static4
            \tFramed-IP-Address = 203.0.113.9
            static6
            \tDelegated-IPv6-Prefix = 2001:db8:ffff:100::/56
            local
            \tFramed-Pool = "on-the-bng"
            admin@named.example
            \tService-Type = Administrative-User
            debtor@named.example
            \tFramed-Pool = "suspended"
            elsewhere@named.example
            \tFramed-Pool = "on-the-bng"
            cisco@named.example
            \tCisco-AVPair = "ip:addr-pool=suspended"
            any
            \tFramed-IP-Address = 255.255.255.254,
            \tClass = 0x6f776e
            """;

    private final String key = ApiKeys.generate();
    private Path dir;
    private LocalCluster cluster;
    private LocalSecurity security;
    private RadiusLab lab;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        RadiusServer.requireInstalled();
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        cluster = new LocalCluster(3, dir, FreePorts.base(), launcher, Map.of("NEXUS_SEGMENTS", "3"));
        this.dir = dir;
        security = cluster.secure(dir.resolve("pki"));
        cluster.start();
        lab = new RadiusLab(
                cluster,
                dir.resolve("radius"),
                RadiusServer.SHIPPED,
                USERS,
                RadiusServer.withKey(security.caFile(), key));
        cluster.awaitReady(Duration.ofMinutes(2), text -> {});
        storeKey("radius", key);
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

    @Override
    RadiusLab lab() {
        return lab;
    }

    @Test
    @Order(0)
    void revokedKey_leavesReportsUnacknowledged_andStaysOutOfTheLog() throws IOException {
        String revoked = ApiKeys.generate();
        storeKey("revoked", revoked);
        Pool pool = lab.pool();
        try (RadiusServer server =
                otherServer("revoked", lab.httpAddresses(), RadiusServer.withKey(security.caFile(), revoked))) {
            RadiusLine line = pool.line(pool.user("ann")).via(server).up();

            lab.nexus()
                    .ask(
                            CredentialServiceGrpc.getRevokeCredentialMethod(),
                            RevokeCredentialRequest.newBuilder()
                                    .setName("revoked")
                                    .build())
                    .join();
            lab.awaitReplicas();

            server.assertIgnoresReport(line.attributes(), "Credential revoked was revoked.");
            server.assertIgnoresLogin(line.redial().attributes());
            String basic =
                    Base64.getEncoder().encodeToString(("freeradius:" + revoked).getBytes(StandardCharsets.UTF_8));
            assertThat(server.log()).doesNotContain(revoked, basic);
        }
    }

    @Test
    @Order(0)
    void nodeWithAnotherCaOrHostName_isNotTrusted() throws IOException {
        Path otherCa = LocalSecurity.create(dir.resolve("other-pki"), List.of("n1"), List.of("127.0.0.1:9000"))
                .caFile();
        // RFC 6761 reserves the names below localhost for loopback. The certificates do not cover them.
        List<String> otherNames = lab.httpAddresses().stream()
                .map(address -> address.replace("127.0.0.1", "other.localhost"))
                .toList();
        Pool pool = lab.pool();
        RadiusLine line = pool.line(pool.user("ann"));
        try (RadiusServer wrongCa = otherServer("wrong-ca", lab.httpAddresses(), RadiusServer.withKey(otherCa, key));
                RadiusServer wrongName =
                        otherServer("wrong-name", otherNames, RadiusServer.withKey(security.caFile(), key))) {
            for (RadiusServer server : List.of(wrongCa, wrongName)) {
                server.assertIgnoresLogin(line.attributes());
                server.assertIgnoresReport(line.attributes(), "Server returned no data");
                assertThat(server.log()).as("the nodes are reachable").doesNotContain("Connection failed");
            }
        }
        assertThat(lab.leasesOf(pool.user("ann"))).isEmpty();
    }

    @Test
    @Order(0)
    void clientCertificate_replacesTheKey() throws IOException {
        new ClusterDirectory(security.dir()).addClient("radius-2", 1);
        store(CreateCredentialRequest.newBuilder()
                .setName("radius-2")
                .setKind("certificate")
                .setCommonName("radius-2"));
        Pool pool = lab.pool();
        try (RadiusServer server = otherServer(
                "certificate",
                lab.httpAddresses(),
                RadiusServer.withCertificate(security.dir().resolve("radius-2")))) {
            pool.assertUsedOnlyBy(pool.line(pool.user("ann")).via(server).up());
        }
    }

    /** The first release's configuration acknowledges every 4xx status, so the nodes must not send it one. */
    @ParameterizedTest
    @MethodSource(Release.ALL)
    @Order(0)
    void releasedConfiguration_acknowledgesNoReportThatWasDenied(Release release) throws IOException {
        try (RadiusServer server = releasedServer("plaintext", release, Map.of())) {
            server.assertIgnoresReport(lab.line("plaintext").attributes(), "This port requires TLS.");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithTls")
    @Order(0)
    void releasedConfiguration_servesASessionOverTls(Release release) throws IOException {
        Pool pool = lab.pool();
        try (RadiusServer server = releasedServer("tls", release, RadiusServer.withKey(security.caFile(), key))) {
            RadiusLine line = pool.line(pool.user("ann")).via(server).up().interim();
            pool.assertUsedOnlyBy(line);
            line.stop();
            pool.assertUsedOnlyBy();
        }
    }

    static Stream<Release> releasesWithTls() {
        return Release.all().stream().filter(Release::hasTls);
    }

    private RadiusServer releasedServer(String name, Release release, Map<String, String> settings) throws IOException {
        return new RadiusServer(
                dir.resolve(name + "-" + release),
                release.extractFreeRadiusConfiguration(dir),
                lab.httpAddresses(),
                "",
                settings);
    }

    @Test
    @Order(1)
    void linesAndSessions_surviveTheNodeThatServedThem() {
        Pool pool = lab.pool();
        RadiusLine first = pool.line("shared", 1).up(false);
        RadiusLine second = pool.line("shared", 2).up(true);
        RadiusLine service = first.with(SESSION, "F1").start();
        RadiusLine old = pool.line("redials").up(false);
        RadiusLine next = old.redial().without(SESSION).login(false);

        cluster.node("n1").kill();
        lab.awaitLeaders();

        service.stop();
        old.stop();
        pool.assertUsedOnlyBy(first, second, next);
        assertThat(second.redial().login().address()).isEqualTo(second.address());
        first.stop();
        pool.assertUsedOnlyBy(second, next);
    }

    @Test
    void sessions_getTheirAddresses_keepThem_andGiveThemBack() throws IOException {
        Pool pool = lab.pool(PoolSpec.newBuilder().addDns("10.0.0.1").setDefaultTtlSeconds(900));
        lab.isp(
                "acme.example",
                Isp.newBuilder()
                        .addPools(pool.id())
                        .addPools(lab.prefixPool(48))
                        .putRadiusAttributes("Session-Timeout", "86400"));
        RadiusLine line = pool.line("jane@acme.example").without(POOLS);

        assertThat(line.request().attributes())
                .containsKeys(ADDRESS, PREFIX, CLASS)
                .contains(
                        entry("Session-Timeout", "86400"),
                        entry("Acct-Interim-Interval", "300"),
                        entry("MS-Primary-DNS-Server", "10.0.0.1"));
        RadiusLine jane = line.up().interim();
        assertThat(lab.leasesOf("jane@acme.example")).hasSize(2);

        int logged = lab.server().log().length();
        pool.line("joe@acme.example").with(ADDRESS, jane.address()).start();
        assertThat(lab.server().log().substring(logged))
                .as("a refused report is acknowledged, and no other node is asked")
                .containsOnlyOnce("ADDRESS_TAKEN");
        jane.stop();
        assertThat(lab.leasesOf("jane@acme.example")).isEmpty();
    }

    @Test
    void linesThatOnlyVendorAttributesTellApart_getDifferentAddresses() {
        Pool pool = lab.pool();
        RadiusLine bare = pool.line("vendors").without(CALLER, PORT_ID);
        List<RadiusLine> lines = List.of(
                        bare.with(SESSION, "V1").with("Cisco-AVPair", "client-mac-address=02ab.0000.0001"),
                        bare.with(SESSION, "V2").with("ERX-Pppoe-Description", "pppoe 02:ab:00:00:00:02"),
                        bare.with(SESSION, "V3").with("Alc-Client-Hardware-Addr", "02:ab:00:00:00:03"))
                .stream()
                .map(line -> line.up(false))
                .toList();

        pool.assertUsedOnlyBy(lines.toArray(RadiusLine[]::new));
        for (RadiusLine line : lines) {
            assertThat(line.redial().login().address()).isEqualTo(line.address());
        }
    }

    /** FreeRADIUS fills in the source as the NAS address, which only the current configuration lets Nexus recognise. */
    @Test
    void restartWithOnlyTheNasIdentifier_freesTheLeasesOfTheBng() {
        Pool pool = lab.pool();
        RadiusLine kept = pool.line(pool.user("ann"), 1).up();
        RadiusLine ended = pool.line(pool.user("bob"), 2).up();

        restartUntilFreed(ended, RadiusLine.NAS_NAME);

        pool.assertWithheldUntilReleased(ended, kept);
    }

    /** The server's zone has an ambiguous name, so the time must reach Nexus in Unix seconds. */
    @Test
    void restartThatIsReportedLate_keepsTheSessionsSinceItsEventTimestamp() {
        Pool pool = lab.pool();
        RadiusLine line = pool.line(pool.user("ann")).up();
        long loggedIn = lab.lease(line.address()).getLastRenewed();
        Awaitility.await().until(() -> Instant.now().getEpochSecond() > loggedIn);

        line.with("Event-Timestamp", Long.toString(loggedIn - 60))
                .accountingOn(RadiusLine.NAS_NAME, RadiusLine.NAS_ADDRESS, "Event-Timestamp");

        pool.assertUsedOnlyBy(line);
    }

    @Test
    void shortLease_outlastsThreeReportIntervals() {
        Pool pool = lab.pool(PoolSpec.newBuilder().setDefaultTtlSeconds(45));
        RadiusLine line = pool.line("brief");

        RadiusAnswer answer = line.request();
        long interval = Long.parseLong(answer.attributes().get("Acct-Interim-Interval"));
        String address = answer.attributes().get(ADDRESS);
        Allocation granted = lab.lease(address);
        line.with(ADDRESS, address).start().interim();

        assertThat(interval).isGreaterThanOrEqualTo(60);
        assertThat(List.of(granted, lab.lease(address)))
                .allSatisfy(lease -> assertThat(lease.getExpiresAt() - lease.getLastRenewed())
                        .isGreaterThanOrEqualTo(3 * interval));
    }

    @Test
    void loginWithOneFullPool_isRejected_andKeepsNothing() {
        Pool pool = lab.pool();
        String full = lab.prefixPool(56);
        lab.line("holder").with(POOLS, full).up();

        assertRejectedBare(pool.line("dual").with(POOLS, pool.id() + "," + full));

        pool.assertUsedOnlyBy();
    }

    @Test
    void ispPolicies_admitAPartialLogin_andRejectASecondLine() {
        Pool pool = lab.pool();
        String full = lab.prefixPool(56);
        lab.line("holder2").with(POOLS, full).up();
        lab.isp(
                "strict.example",
                Isp.newBuilder()
                        .addPools(pool.id())
                        .addPools(full)
                        .setPartialLogin("admit")
                        .setSecondLine("reject"));

        RadiusLine first = pool.line("cpe@strict.example", 1).without(POOLS).up();
        assertRejectedBare(pool.line("cpe@strict.example", 2).without(POOLS));

        assertThat(first.attributes()).doesNotContainKey(PREFIX);
        assertThat(first.redial().login().address()).isEqualTo(first.address());
        pool.assertUsedOnlyBy(first);
    }

    @Test
    void poolsOfOneLength_serveTheAttributesThatTheyName() {
        lab.create(
                PoolSpec.newBuilder().setId("link").setCidr("2001:db8:a::/48").setPrefixLength(64));
        lab.create(PoolSpec.newBuilder()
                .setId("lan")
                .setCidr("2001:db8:b::/48")
                .setPrefixLength(64)
                .setRadiusAttribute(PREFIX));

        RadiusLine line = lab.line("two64").with(POOLS, "link,lan").up();

        assertThat(line.get("Framed-IPv6-Prefix")).startsWith("2001:db8:a:").endsWith("/64");
        assertThat(line.get(PREFIX)).startsWith("2001:db8:b:").endsWith("/64");
        line.stop();
        assertThat(lab.leasesOf("two64")).isEmpty();
    }

    @Test
    void pppPools_giveAllTheirAddresses() {
        lab.create(PoolSpec.newBuilder().setId("ppp31").setCidr("10.4.0.0/31").setAllAddresses(true));
        lab.create(PoolSpec.newBuilder()
                .setId("ppp32")
                .setCidr("10.4.1.255/32")
                .setGateway("192.0.2.1")
                .setAllAddresses(true));

        assertThat(Stream.of("ppp31", "ppp31", "ppp32")
                        .map(pool -> lab.line("ppp").with(POOLS, pool).up().address()))
                .containsExactlyInAnyOrder("10.4.0.0", "10.4.0.1", "10.4.1.255");
        assertRejectedBare(lab.line("ppp").with(POOLS, "ppp31"));
    }

    @Test
    void staticAddressThatIsLeased_isRefused() {
        String pool = lab.create(PoolSpec.newBuilder().setId("taken").setCidr("10.3.0.0/30"));
        RadiusLine holder = lab.line("dynamic").with(POOLS, pool).up();

        assertRejectedBare(lab.line("taken"));

        assertThat(lab.lease(holder.address()).getSubscriberId()).isEqualTo("dynamic");
    }

    @Test
    void staticAddressInAPool_isRegisteredAtTheLogin() {
        String pool = lab.create(PoolSpec.newBuilder().setId("registered").setCidr("10.3.1.0/30"));
        lab.awaitReplicas();

        assertThat(lab.line("registered").login().address()).isEqualTo("10.3.1.2");

        assertRejectedBare(lab.line("latecomer").with(POOLS, pool));
    }

    @Test
    void staticAttribute_stays_andTheOtherIsServed() {
        Pool pool = lab.pool();
        String pools = pool.id() + "," + lab.prefixPool(48);

        RadiusLine static4 = pool.line("static4").with(POOLS, pools).up();
        RadiusLine static6 = pool.line("static6").with(POOLS, pools).up();

        assertThat(static4.address()).isEqualTo("203.0.113.9");
        assertThat(lab.lease(static4.get(PREFIX)).getSubscriberId()).isEqualTo("static4");
        assertThat(static6.get(PREFIX)).isEqualTo("2001:db8:ffff:100::/56");
        assertThat(lab.leasesOf("static6")).hasSize(1);
        pool.assertUsedOnlyBy(static6);
    }

    /** RFC 2865, section 5.8: 255.255.255.254 asks for an address from a pool. */
    @Test
    void placeholderAddress_isReplaced_andAnotherClassStays() {
        Pool pool = lab.pool();

        RadiusLine line = pool.line("any").login();

        assertThat(line.get(CLASS)).startsWith("0x6f776e,0x");
        pool.assertUsedOnlyBy(line);
    }

    @Test
    void userWithoutPoolNameOrKnownRealm_isAcceptedUntouched() {
        assertAcceptedWith("operator", Map.of());
        assertAcceptedWith("guest@unknown.example", Map.of());
        assertAcceptedWith("local", Map.of("Framed-Pool", "on-the-bng"));
        assertAcceptedWith("static4", Map.of(ADDRESS, "203.0.113.9"));
    }

    @Test
    void poolNamedInTheReply_replacesThePoolOfTheIsp() {
        Pool ordinary = lab.pool();
        lab.create(PoolSpec.newBuilder().setId("suspended").setCidr("10.3.2.0/29"));
        lab.isp("named.example", Isp.newBuilder().addPools(ordinary.id()));

        assertThat(lab.line("debtor@named.example").up().address()).startsWith("10.3.2.");
        assertThat(lab.line("cisco@named.example").up().address()).startsWith("10.3.2.");
        assertThat(lab.line("elsewhere@named.example").login().attributes()).doesNotContainKey(ADDRESS);
        ordinary.assertUsedOnlyBy();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void withoutAnyNode_administratorsLogIn_andSubscribersGetNoAnswer() throws IOException {
        assertAcceptedWith("local", Map.of("Framed-Pool", "on-the-bng")); // FreeRADIUS remembers the answer
        cluster.nodes().forEach(NodeProcess::kill);

        assertAcceptedWith("operator", Map.of());
        assertAcceptedWith("admin@named.example", Map.of("Service-Type", "Administrative-User"));
        assertAcceptedWith("local", Map.of("Framed-Pool", "on-the-bng"));
        lab.server().assertIgnoresLogin(lab.line("jane@acme.example").attributes());
        lab.server().assertIgnoresLogin(lab.line("registered").attributes());
    }

    private RadiusServer otherServer(String name, List<String> nodes, Map<String, String> settings) throws IOException {
        return new RadiusServer(dir.resolve(name), RadiusServer.SHIPPED, nodes, "", settings);
    }

    private void storeKey(String name, String apiKey) {
        store(CreateCredentialRequest.newBuilder()
                .setName(name)
                .setKind("api_key")
                .setKeyHash(ApiKeys.hash(apiKey)));
    }

    private void store(CreateCredentialRequest.Builder credential) {
        lab.nexus()
                .ask(
                        CredentialServiceGrpc.getCreateCredentialMethod(),
                        credential.setRole("bng").build())
                .join();
        lab.awaitReplicas();
    }

    private void assertAcceptedWith(String user, Map<String, String> attributes) {
        assertThat(lab.line(user).request()).as(user).isEqualTo(new RadiusAnswer("Access-Accept", attributes));
    }

    private static void assertRejectedBare(RadiusLine line) {
        assertThat(line.request()).isEqualTo(new RadiusAnswer("Access-Reject", Map.of()));
    }
}
