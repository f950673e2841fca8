package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.raft.Author;
import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientEntries;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.disconnect.DisconnectPlan;
import io.nexus.server.radius.disconnect.DisconnectPlanner;
import io.nexus.server.radius.disconnect.DisconnectService;
import io.nexus.server.radius.disconnect.DisconnectService.Planned;
import io.nexus.server.radius.disconnect.DisconnectService.PlannedPage;
import io.nexus.server.radius.disconnect.DisconnectService.Result;
import io.nexus.server.radius.disconnect.DisconnectService.Selection;
import io.nexus.server.radius.disconnect.DisconnectService.Status;
import io.nexus.server.radius.disconnect.LeaseSession;
import io.nexus.server.radius.disconnect.SessionFinder;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.RevocationFence;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.pool.IspService;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.model.SessionReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which sessions a disconnect selects, and what it would send where. The sender is a list. */
final class DisconnectTest {
    private static final SharedSecret SECRET = new SharedSecret(new byte[] {1});
    private static final String BNG = "127.1.0.1";
    private static final String OTHER_BNG = "127.2.0.1";

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final List<RadiusClient> clients = new ArrayList<>();
    private final List<DisconnectPlan.Request> sent = new CopyOnWriteArrayList<>();
    private final DisconnectService service = new DisconnectService(
            new SessionFinder(cluster.pools.replicaFreshness(), Runnable::run),
            new DisconnectPlanner(
                    () -> new RadiusClients(clients),
                    cluster.access,
                    cluster.directory,
                    cluster.catalogueDirectory.catalogueDirectory(),
                    InstantSource.system()),
            (request, deadlineNanos) -> {
                sent.add(request);
                return CompletableFuture.completedFuture(new Result(Status.ACK, "", 0));
            },
            cluster.router);

    @BeforeEach
    void createPools() {
        node.createPool("red", "10.0.0.0/22", 900);
        node.createPool("blue", "10.1.0.0/24", 900);
        PoolSpec v6 = NewPools.of("v6", "2001:db8::/48", 64, "", List.of(), List.of(), "", 900, Map.of());
        cluster.pools.create(v6, "", Idempotency.NONE, admin()).join();
        client("127.1.0.0/16", 3799, "", "");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void dualStackSession_getsOneRequest_andKeepsItsLeasesUntilTheStop() {
        String prefix = node.login(packet("jane", "s1", BNG), "v6", "Framed-IPv6-Prefix");
        report("Start", "jane", "s1", BNG, "10.0.0.7", "Framed-IPv6-Prefix", prefix);
        LeaseSession.SessionKey key = only("jane").session().key();
        assertThat(sent).isEmpty();

        assertThat(disconnect(key, admin())).isEqualTo(Status.ACK);
        assertThat(sent)
                .containsExactly(new DisconnectPlan.Request(
                        new InetSocketAddress(BNG, 3799),
                        SECRET,
                        "s1",
                        "jane",
                        "10.0.0.7",
                        new Bng("edge", BNG, "", "")));
        assertThat(node.held("jane")).hasSize(2);

        report("Stop", "jane", "s1", BNG, "10.0.0.7", "Framed-IPv6-Prefix", prefix);
        assertThat(node.held("jane")).isEmpty();
        report("Start", "jane", "s2", BNG, "10.0.0.7");
        assertThat(disconnect(key, admin())).isEqualTo(Status.GONE);
        assertThat(sent).hasSize(1);
    }

    @Test
    void addressInConflict_listsEachSessionUnderItsOwnName() {
        report("Start", "jane", "s1", BNG, "10.0.0.7");
        assertThatThrownBy(() -> report("Start", "joe", "s2", "127.1.0.2", "10.0.0.7"))
                .hasMessageContaining("10.0.0.7");

        List<Planned> both = plan(new Selection("", "10.0.0.7", "", "", 0)).sessions();
        assertThat(both).extracting(planned -> planned.session().isInConflict()).containsExactly(false, true);
        assertThat(request(both.get(1)).userName()).isEqualTo("joe");
        assertThat(request(both.get(1)).destination()).isEqualTo(new InetSocketAddress("127.1.0.2", 3799));
        assertThat(request(only("jane")).sessionId()).isEqualTo("s1");
    }

    @Test
    void tenant_cannotSelectAnotherIspsSessionThatIsInConflictWithItsLease() {
        IspService.Request blue =
                new IspService.Request("blue", "", "blue.example", List.of("blue"), List.of(), Map.of(), "", "");
        cluster.catalogue.isps().put(blue, null, Idempotency.NONE, admin()).join();
        report("Start", "jane", "s1", BNG, "10.0.0.7");
        assertThatThrownBy(() -> report("Start", "joe@blue.example", "s2", BNG, "10.0.0.7"))
                .hasMessageContaining("10.0.0.7");
        Selection address = new Selection("", "10.0.0.7", "", "", 0);

        assertThat(plan(address).sessions()).hasSize(2);
        assertThat(service.plan(address, tenant("red")).join().sessions())
                .extracting(planned -> planned.session().subscriber())
                .containsExactly("jane");
    }

    @Test
    void takeover_disconnectsTheEarlierSession() {
        cluster.allocations.lineLeases().onTakeover(service::disconnectReplaced);
        IspService.Request isp =
                new IspService.Request("red", "", "red.example", List.of("red"), List.of(), Map.of(), "takeover", "");
        cluster.catalogue.isps().put(isp, null, Idempotency.NONE, admin()).join();
        report("Start", "jane@red.example", "s1", BNG, "10.0.0.7", "NAS-Port", "1");

        assertThatThrownBy(() -> node.loginByRealm(
                        packet("jane@red.example", "s2", BNG, "NAS-Port", "2", "reply:Framed-IP-Address", "10.0.0.7")))
                .hasMessageContaining("earlier session s1");

        await().untilAsserted(() ->
                assertThat(sent).map(DisconnectPlan.Request::sessionId).containsExactly("s1"));
    }

    @Test
    void tenant_seesAConflictingSessionWithoutARealm_onlyAtItsOwnBng() {
        credential("red-bngs", "red");
        client("127.2.0.0/16", 3799, "red-bngs", "");
        report("Start", "jane", "s1", BNG, "10.0.0.7");
        assertThatThrownBy(() -> report("Start", "shared", "s2", BNG, "10.0.0.7"))
                .hasMessageContaining("10.0.0.7");
        assertThatThrownBy(() -> report("Start", "own", "s3", OTHER_BNG, "10.0.0.7"))
                .hasMessageContaining("10.0.0.7");

        assertThat(service.plan(new Selection("", "10.0.0.7", "", "", 0), tenant("red"))
                        .join()
                        .sessions())
                .extracting(planned -> planned.session().subscriber())
                .containsExactly("jane", "own");
    }

    @Test
    void pool_mustBeDraining_andIsListedInPages() {
        for (int i = 0; i < 260; i++) {
            report("Start", "user" + i, "s" + i, BNG, "10.0." + (1 + i / 200) + "." + (1 + i % 200));
        }
        assertThatThrownBy(() -> plan(new Selection("", "", "", "red", 0))).hasMessageContaining("not draining");
        PoolSpec body = PoolSpec.newBuilder().setId("red").setDraining(true).build();
        cluster.pools
                .update(new Requests.PoolChange(body, Set.of("draining"), false, null), Idempotency.NONE, admin())
                .join();

        PlannedPage first = plan(new Selection("", "", "", "red", 0));
        PlannedPage last = plan(new Selection("", "", "", "red", first.nextUnit()));
        assertThat(first.sessions()).hasSize(256);
        assertThat(last.sessions())
                .extracting(planned -> planned.session().subscriber())
                .containsExactly("user256", "user257", "user258", "user259");
        assertThat(last.nextUnit()).isZero();
        assertThatThrownBy(() -> plan(new Selection("jane", "", "", "red", 0))).hasMessageContaining("exactly one");
    }

    @Test
    void request_repeatsTheOctetsOfTheReport() {
        List<String> ids = List.of("s", "x".repeat(253), "\1\377".repeat(126), "0x0102", "0x4142", "caf\351\0");
        List<String> names = List.of("a@ISP.example", "b", "\351", "\303\274", "e\0", "f g");
        for (int i = 0; i < ids.size(); i++) {
            String ip = "10.0.0.1" + i;
            report("Start", names.get(i), ids.get(i), BNG, ip);
            report("Interim-Update", "", ids.get(i), BNG, ip);

            disconnect(
                    plan(new Selection("", ip, "", "", 0))
                            .sessions()
                            .get(0)
                            .session()
                            .key(),
                    admin());
        }

        assertThat(sent).map(DisconnectPlan.Request::sessionId).isEqualTo(ids);
        assertThat(sent).map(DisconnectPlan.Request::userName).isEqualTo(names);
    }

    @Test
    void nameThatTheBngHasNotAdopted_isNotSent() {
        String ip = node.login(packet("account-17", "s1", BNG), "red");
        report("Start", "jane", "s1", BNG, ip);

        assertThat(request(only("account-17")).userName()).isEqualTo("jane");
    }

    @Test
    void sessionThatInheritsALease_keepsItsSpelling() {
        report("Start", "jane", "s1", BNG, "10.0.0.7");
        assertThatThrownBy(() -> report("Start", "joe@ISP", "\1", BNG, "10.0.0.7"))
                .hasMessageContaining("10.0.0.7");
        report("Stop", "jane", "s1", BNG, "10.0.0.7");

        assertThat(request(only("joe@isp")).userName()).isEqualTo("joe@ISP");
        assertThat(request(only("joe@isp")).sessionId()).isEqualTo("\1");
    }

    @Test
    void sessionWithoutAnExactId_getsNoRequest() {
        startAtLevel1("long", "x".repeat(65), "10.0.0.9");
        startAtLevel1("binary", "\1\2", "10.0.0.2");
        report("Start", "none", "", BNG, "10.0.0.3");
        node.login(packet("pending", "s4", BNG), "blue");

        for (String subscriber : List.of("long", "binary", "none", "pending")) {
            assertThat(obstacle(subscriber)).contains("Acct-Session-Id");
            assertThat(disconnect(only(subscriber).session().key(), admin())).isEqualTo(Status.NOT_SENT);
        }
        assertThat(sent).isEmpty();
    }

    @Test
    void attributesThatNexusHasRewritten_areOmitted() {
        client("127.2.0.0/16", 3799, "", "{NAS-Port-Id}");
        report("Start", "AA-BB-CC-00-11-22", "s1", BNG, "10.0.0.9", "NAS-Identifier", "n".repeat(65));
        report("Start", "port-1", "s2", OTHER_BNG, "10.0.0.2");
        report("Start", "port-2", "s3", OTHER_BNG, "", "Framed-IPv6-Prefix", "2001:db8:0:5::/64");

        assertThat(request(only("AA-BB-CC-00-11-22")).userName()).isEmpty();
        assertThat(request(only("AA-BB-CC-00-11-22")).nas().name()).isEmpty();
        assertThat(request(only("port-1")).userName()).isEmpty();
        assertThat(obstacle("port-2")).contains("neither the User-Name nor an IPv4 address");
    }

    @Test
    void destination_liesInAnEntryWithADisconnectPort() {
        client("127.2.0.0/16", 1700, "", "");
        client("127.1.9.0/24", 0, "", "");
        report("Start", "unknown", "s1", "127.3.0.1", "10.0.0.9");
        report("Start", "closed", "s2", "127.1.9.1", "10.0.0.2");
        report("Start", "copied", "s3", BNG, "10.0.0.3", "Packet-Src-IP-Address", "127.1.9.1");
        report("Start", "nat", "s4", BNG, "10.0.0.4", "Packet-Src-IP-Address", OTHER_BNG);

        assertThat(obstacle("unknown")).contains("disconnect_port");
        assertThat(obstacle("closed")).contains("disconnect_port");
        assertThat(request(only("copied")).destination()).isEqualTo(new InetSocketAddress(BNG, 3799));
        assertThat(request(only("nat")).destination()).isEqualTo(new InetSocketAddress(OTHER_BNG, 1700));
    }

    @Test
    void tenantsReport_cannotDirectARequestToAnotherBng() {
        credential("red-bngs", "red");
        credential("blue-bngs", "blue");
        credential("shared-bngs", "red", "blue");
        client("127.2.0.0/16", 3799, "blue-bngs", "");
        client("127.3.0.0/16", 3799, "red-bngs", "");
        client("127.4.0.0/16", 3799, "shared-bngs", "");
        report("Start", "at-operator", "s1", BNG, "10.0.0.9");
        report("Start", "at-blue", "s2", OTHER_BNG, "10.0.0.2");
        report("Start", "at-red", "s3", "127.3.0.1", "10.0.0.3");
        report("Start", "at-shared", "s4", "127.4.0.1", "10.0.0.4");

        assertThat(obstacle("at-operator")).contains("needs a credential");
        assertThat(obstacle("at-blue")).contains("outside the scope");
        for (String subscriber : List.of("at-operator", "at-blue", "at-shared")) {
            assertThat(disconnect(only(subscriber).session().key(), tenant("red")))
                    .isEqualTo(Status.NOT_SENT);
        }
        LeaseSession.SessionKey own = only("at-red").session().key();
        assertThatThrownBy(() -> disconnect(own, tenant("blue"))).hasMessageContaining("outside the scope");
        assertThat(service.plan(new Selection("at-red", "", "", "", 0), tenant("blue"))
                        .join()
                        .sessions())
                .isEmpty();
        assertThat(service.plan(new Selection("", "10.0.0.3", "", "", 0), tenant("blue"))
                        .join()
                        .sessions())
                .isEmpty();
        assertThat(sent).isEmpty();

        assertThat(disconnect(own, tenant("red"))).isEqualTo(Status.ACK);
        assertThat(disconnect(only("at-shared").session().key(), admin())).isEqualTo(Status.ACK);
        cluster.access.revoke("red-bngs");
        assertThat(obstacle("at-red")).contains("revoked");
    }

    @Test
    void callerRevokedAfterItsAdmission_sendsNothing() {
        report("Start", "jane", "s1", BNG, "10.0.0.7");
        credential("noc");
        RevocationFence fence = new RevocationFence(
                new RevocationFence.Sources(
                        cluster.access::credentials, () -> 0, List::of, InstantSource.system(), System::nanoTime),
                Duration.ZERO);
        CallContext caller = new CallContextFactory(
                        cluster.directory, admin().resolver(), new CommandIds(), cluster.access::credentials, fence)
                .create(
                        Scope.ALL,
                        new Author(Author.idOf(cluster.access.credentials().get(0)), true),
                        LocalCluster.deadlineNanos());
        cluster.access.revoke("noc");

        assertThatThrownBy(() -> disconnect(only("jane").session().key(), caller))
                .hasMessageContaining("revoked");
        assertThat(sent).isEmpty();
    }

    @Test
    void request_hasTheSecretOfItsDestination_orTheDisconnectSecret(@TempDir Path dir) throws IOException {
        report("Start", "jane", "s1", BNG, "10.0.0.7", "Packet-Src-IP-Address", OTHER_BNG);
        String both = BNG + " one\n" + OTHER_BNG + " two";

        assertRequest(dir, "keep", Map.of("secrets_file", both, "upstream_secret_file", "aaa"), BNG, "one");
        assertRequest(dir, "keep", Map.of("secrets_file", both, "disconnect_secret_file", "coa"), BNG, "coa");
        assertRequest(dir, "keep", Map.of("secrets_file", OTHER_BNG + " two"), OTHER_BNG, "two");
        assertRequest(dir, "source", Map.of("secrets_file", both), OTHER_BNG, "two");
    }

    private void assertRequest(
            Path dir, String nasAddress, Map<String, String> secrets, String destination, String secret)
            throws IOException {
        String keys = "networks: 127.0.0.0/8, mode: shadow, disconnect_port: 3799, nas_address: " + nasAddress;
        clients.set(0, ClientsFiles.oneEntry(dir, keys, secrets).all().get(0));
        DisconnectPlan.Request request = request(only("jane"));
        assertThat(request.destination()).isEqualTo(new InetSocketAddress(destination, 3799));
        assertThat(request.secret().bytes()).asString().isEqualTo(secret);
    }

    private void client(String network, int port, String credential, String subscriberId) {
        clients.add(RadiusClientEntries.of(
                network,
                List.of(AddressText.parseAddressOrPrefix(network).get()),
                SECRET,
                RadiusClient.Mode.SHADOW,
                List.of(),
                List.of(),
                "",
                subscriberId,
                credential,
                false,
                false,
                port));
    }

    private void credential(String name, String... pools) {
        cluster.access.key(
                name, Role.BNG, new Credential.Limits(List.of(pools), List.of(), List.of(), Grants.NONE, ""));
    }

    private static CallContext admin() {
        return LocalCluster.deadline();
    }

    private CallContext tenant(String pool) {
        Credential.Limits limits = new Credential.Limits(List.of(pool), List.of(), List.of(), Grants.NONE, "");
        return cluster.contexts.create(
                Scope.of(limits, cluster.directory, cluster.catalogueDirectory.catalogueDirectory()),
                LocalCluster.deadlineNanos());
    }

    private static RadiusPacket packet(String user, String session, String bng, String... namesAndValues) {
        Map<String, List<String>> attributes = new HashMap<>(Map.of(
                "User-Name", List.of(user),
                "Acct-Session-Id", List.of(session),
                "NAS-Identifier", List.of("edge"),
                "NAS-IP-Address", List.of(bng)));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            attributes.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return new RadiusPacket(attributes, "", "", 0);
    }

    private void report(String type, String user, String session, String bng, String ip, String... namesAndValues) {
        List<String> more = new ArrayList<>(List.of("Acct-Status-Type", type, "Framed-IP-Address", ip));
        more.addAll(List.of(namesAndValues));
        node.accounting()
                .report(packet(user, session, bng, more.toArray(String[]::new)), "", admin())
                .join();
    }

    private PlannedPage plan(Selection selection) {
        return service.plan(selection, admin()).join();
    }

    private Planned only(String subscriber) {
        List<Planned> sessions = plan(new Selection(subscriber, "", "", "", 0)).sessions();
        assertThat(sessions).hasSize(1);
        return sessions.get(0);
    }

    private static DisconnectPlan.Request request(Planned planned) {
        return (DisconnectPlan.Request) planned.plan();
    }

    private String obstacle(String subscriber) {
        return ((DisconnectPlan.Obstacle) only(subscriber).plan()).reason();
    }

    private Status disconnect(LeaseSession.SessionKey key, CallContext caller) {
        return service.disconnect(key, caller).join().status();
    }

    /** Commits a Start as a node of feature level 1 did, whose reports had no exact copy of the session id. */
    private void startAtLevel1(String subscriber, String sessionId, String ip) {
        RadiusPacket packet = packet(subscriber, sessionId, BNG, "Framed-IP-Address", ip);
        PacketIdentity identity = PacketIdentity.of(packet);
        SessionReport start = new SessionReport(
                Set.of(),
                subscriber,
                identity.bng(),
                identity.line(),
                identity.attachment(),
                identity.sessionId(),
                "",
                0,
                0,
                cluster.clockMillis.get(),
                identity.hashAtBng(identity.sessionId(), subscriber, identity.mac()),
                null);
        PoolEntry pool = cluster.directory.byId("red");
        SessionCommand.Report command = new SessionCommand.Report(
                pool.instance(), start, packet.addresses(), SessionCommand.Report.NO_UNIT, false, false, 3_600);
        cluster.router
                .submit(pool.segment(), 0, command, LocalCluster.deadlineNanos())
                .join();
    }
}
