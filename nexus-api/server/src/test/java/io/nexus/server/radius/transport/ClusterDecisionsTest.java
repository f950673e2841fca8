package io.nexus.server.radius.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.Refusal;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.AccessControl;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.LoginExemption;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.Reauthenticates;
import io.nexus.server.config.ReplyRules;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.DroppedReports;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.pool.IspService;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the rules that only the UDP endpoint has. Attributes are given as {@code NAME=VALUE}. */
class ClusterDecisionsTest {
    private static final String ADDRESS = "Framed-IP-Address";

    private final LocalCluster cluster = new LocalCluster();
    private final AccessControl access = cluster.accessControl();
    private final ClusterDecisions decisions = new ClusterDecisions(
            RadiusServices.create(
                    cluster.allocations,
                    cluster.lookupService,
                    cluster.pools,
                    cluster.catalogue,
                    new RadiusSessions(
                            cluster.records,
                            () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                            cluster.watches::watchesSessionRecords),
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                    cluster.radiusCounters,
                    new DroppedReports(() -> 0)),
            access,
            Duration.ofSeconds(5),
            cluster.meters,
            "n1",
            () -> new RadiusClients(List.of()));
    private RadiusClient client = UdpCaller.client(List.of("homes"), "", "", "");
    private int sessions;

    @BeforeEach
    void createPools() {
        pool("homes", "10.0.0.0/28", "");
        pool("homes-", "10.1.0.0/28", "");
        pool("homes-north", "10.2.0.0/28", "");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void loginsWithoutAnAddress_passUnchanged_evenWithoutTheCluster() {
        access.shutOffBy(operation -> Problem.of(Reason.NODE_STOPPING, "left"));
        for (String attribute : List.of(
                "Service-Type=Administrative-User",
                "reply:Service-Type=NAS-Prompt-User",
                "reply:Service-Type=Login-User",
                "Service-Type=3",
                "Service-Type=8",
                "reply:Service-Type=9",
                "reply:Service-Type=11",
                "reply:Juniper-Local-User-Name=ops",
                "reply:Timetra-Access=3",
                "reply:Cisco-AVPair=shell:priv-lvl=15",
                "reply:Tunnel-Type:1=L2TP",
                "reply:Tunnel-Server-Endpoint:2=192.0.2.7",
                "reply:Alc-Tunnel-Group=g",
                "reply:Cisco-AVPair=vpdn:tunnel-type=l2tp")) {
            Map<String, List<String>> attributes = attributes("User-Name=jane", attribute);
            RadiusMessage accept = UdpCaller.accept(attributes);
            assertThat(decisions
                            .login(UdpCaller.request(client, attributes, 0), accept)
                            .join())
                    .as(attribute)
                    .isSameAs(accept);
        }
        for (String attribute : List.of("reply:Tunnel-Type=13", "reply:Service-Type=Framed-User")) {
            assertSilent(Reason.NODE_STOPPING, login("User-Name=jane", attribute));
        }
        assertSilent(
                Reason.NODE_STOPPING,
                login("User-Name=root", "Service-Type=Login-User", "reply:Framed-IP-Address=10.0.0.9"));
        assertSilent(Reason.NODE_STOPPING, report("Acct-Status-Type=Accounting-On"));

        client = UdpCaller.client(List.of(), "", "", "");
        assertThat(reply("User-Name=jane")).isEmpty();
        assertSilent(Reason.NODE_STOPPING, login("User-Name=jane@isp.example"));
    }

    @Test
    void clusterWithoutAnyPool_answersNoSubscriber_butStillPassesAnAdministrator() {
        List.of("homes", "homes-", "homes-north")
                .forEach(id -> cluster.pools
                        .delete(id, Idempotency.NONE, LocalCluster.deadline())
                        .join());
        client = UdpCaller.client(List.of(), "", "", "");

        assertSilent(Reason.STALE_READ, login("User-Name=jane"));
        assertSilent(Reason.STALE_READ, login("User-Name=jane@isp.example"));
        assertThat(login("User-Name=root", "Service-Type=Administrative-User")).isCompleted();
    }

    @Test
    void learningPool_rejectsANewLogin_butNoSessionThatMayBeRunning() {
        PoolEntry pool = cluster.directory.byId("homes");
        cluster.router
                .submit(pool.segment(), 1, new LearningCommand.Begin(pool.instance(), 1, 0, 0, 0), Long.MAX_VALUE)
                .join();

        assertThat(reply("User-Name=jane"))
                .isEqualTo(Map.of("Reply-Message", List.of("No address was assigned: SEGMENT_RECOVERING")));
        assertSilent(Reason.SEGMENT_RECOVERING, login("User-Name=jane", "Framed-IP-Address=10.0.0.9"));
        assertSilent(Reason.SEGMENT_RECOVERING, login("User-Name=jane", "Service-Type=17"));
        assertSilent(Reason.SEGMENT_RECOVERING, login("User-Name=jane", "reply:Termination-Action=1"));
        useRules(new ReplyRules(NetmaskMeaning.AUTO, List.of(), List.of(), false, Reauthenticates.TRUE));
        assertSilent(Reason.SEGMENT_RECOVERING, login("User-Name=jane"));
    }

    @Test
    void staticAddressesAndRoutes_areCheckedInEveryForm() {
        String taken = address("User-Name=jane");
        client = UdpCaller.client(List.of(), "", "", "");

        for (String claim : List.of(
                "Framed-IP-Address=%s",
                "Cisco-AVPair=ip:addr=%s",
                "Cisco-AVPair=lcp:interface-config=peer default ip address %s",
                "Framed-Route= %s/32 0.0.0.0 1",
                "Cisco-AVPair=ip:route#1=vrf red %s 255.255.255.255")) {
            assertThat(reply("User-Name=joe", "reply:" + claim.formatted(taken)))
                    .as(claim)
                    .isEqualTo(Map.of("Reply-Message", List.of("No address was assigned: ADDRESS_TAKEN")));
        }
        assertThat(address("User-Name=joe", "reply:Framed-IP-Address=" + taken, "reply:Cisco-AVPair=addr=10.0.0.9"))
                .isEqualTo("10.0.0.9");
        assertThat(leases("joe")).isOne();
    }

    @Test
    void serviceDownload_getsNoAddress_butSessionsThatResembleItOrAnAdministratorDo() {
        assertThat(reply("User-Name=gold", "Service-Type=5", "reply:Service-Type=5", "reply:Cisco-Service-Info=QU;1"))
                .containsOnlyKeys("Service-Type", "Cisco-Service-Info");

        address("User-Name=openvpn", "Service-Type=5", "reply:Juniper-Local-User-Name=ops");
        address("User-Name=pppoe", "Framed-Protocol=PPP", "reply:Juniper-Local-User-Name=ops");
        address("User-Name=isg", "Service-Type=Framed-User", "reply:Cisco-Service-Info=QU;1");
        address("User-Name=ocserv", "Service-Type=8", "NAS-Port-Type=Async");
        address("User-Name=vpn", "Service-Type=8", "reply:Service-Type=Framed-User");
    }

    @Test
    void reportedRoute_keepsItsAddressesUntilTheStop() {
        String route = "Framed-Route=10.0.0.4/30 0.0.0.0 1";
        report("Acct-Status-Type=Start", "User-Name=jane", "Acct-Session-Id=J", ADDRESS + "=10.0.0.9", route)
                .join();

        assertThat(leases("jane")).isEqualTo(5);
        for (int i = 0; i < 8; i++) {
            assertThat(address("User-Name=new" + i)).doesNotMatch("10\\.0\\.0\\.[45679]");
        }
        report("Acct-Status-Type=Stop", "User-Name=jane", "Acct-Session-Id=J", ADDRESS + "=10.0.0.9")
                .join();
        assertThat(leases("jane")).isZero();
    }

    @Test
    void vendorsIpv6Address_isLeasedFromAReportAndFromAReply() {
        cluster.pools
                .create(
                        NewPools.of("v6", "2001:db8::/56", 64, "", List.of(), List.of(), "", 3_600, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
        int subnet = 1;
        for (String form : List.of(
                "Alc-Ipv6-Address=%s1",
                "Huawei-Framed-IPv6-Address=%s1",
                "NetElastic-Framed-IPv6-Address=%s1",
                "Cisco-AVPair=addrv6=%s1",
                "ERX-IPv6-NdRa-Prefix=%s/64",
                "Cisco-AVPair=ipv6:delegated-prefix=%s/64")) {
            String reported = "2001:db8:0:" + ++subnet + "::";
            String assigned = "2001:db8:0:" + ++subnet + "::";
            report("Acct-Status-Type=Start", "User-Name=a" + subnet, form.formatted(reported))
                    .join();
            address("User-Name=b" + subnet, "reply:" + form.formatted(assigned));

            for (String taken : List.of(reported, assigned)) {
                assertThat(reply("User-Name=joe", "reply:Framed-IPv6-Address=" + taken + "1"))
                        .as(form)
                        .containsEntry("Reply-Message", List.of("No address was assigned: ADDRESS_TAKEN"));
            }
        }
    }

    @Test
    void netmask_routesABlockIfItIsLongerThan24_orAsTheEntrySays() {
        pool("wide", "10.8.0.0/22", "");
        client = UdpCaller.client(List.of("wide"), "", "", "");
        String habit = "reply:Framed-IP-Netmask=255.255.255.0";
        String block = "reply:Framed-IP-Netmask=255.255.255.248";

        assertThat(reply("User-Name=a", "reply:" + ADDRESS + "=10.8.1.9", habit))
                .containsKey("Framed-IP-Netmask");
        assertThat(leases("a")).isOne();
        address("User-Name=b", habit);
        assertThat(reply("User-Name=c", "reply:" + ADDRESS + "=10.8.2.9", block))
                .containsOnlyKeys("Reply-Message");

        useRules(new ReplyRules(NetmaskMeaning.SUBNET, List.of(), List.of(), false, Reauthenticates.AUTO));
        address("User-Name=c", "reply:" + ADDRESS + "=10.8.2.9", block);
        useRules(new ReplyRules(NetmaskMeaning.ROUTE, List.of(), List.of(), false, Reauthenticates.AUTO));
        assertThat(reply("User-Name=d", habit)).containsOnlyKeys("Reply-Message");
    }

    @Test
    void namedPool_servesAZeroAddress_andAUserWithoutOtherPools() {
        assertThat(address("User-Name=a", "reply:Framed-Pool=homes-north", "reply:" + ADDRESS + "=0.0.0.0"))
                .matches("10\\.2\\.0\\.\\d+");

        client = UdpCaller.client(List.of(), "", "", "");
        assertThat(reply("User-Name=b", "reply:Framed-Pool=homes"))
                .containsKey(ADDRESS)
                .doesNotContainKey("Framed-Pool");
        assertThat(reply("User-Name=c", "reply:Framed-Pool=local")).containsOnlyKeys("Framed-Pool");

        cluster.access.key(
                "tenant",
                Role.PROVISIONER,
                new Credential.Limits(List.of(), List.of("red"), List.of(), Grants.NONE, ""));
        pool("local", "10.9.0.0/28", "red");
        assertThat(reply("User-Name=c", "reply:Framed-Pool=local"))
                .as("a tenant's pool")
                .containsOnlyKeys("Framed-Pool");
    }

    @Test
    void poolInCiscoInterfaceCommands_countsAsNamed_andTheOtherCommandsStay() {
        String pair = "reply:Cisco-AVPair=lcp:interface-config=";

        assertThat(reply("User-Name=a", pair + "peer default ip address pool unpaid"))
                .containsOnlyKeys("Cisco-AVPair");
        assertThat(reply("User-Name=a", pair + "peer default ip address dhcp")).containsOnlyKeys("Cisco-AVPair");
        assertThat(reply("User-Name=b", pair + "peer default ip address pool homes"))
                .containsKey(ADDRESS)
                .doesNotContainKey("Cisco-AVPair");
        Map<String, List<String>> several =
                reply("User-Name=c", pair + "mtu 1492\npeer default ip address pool homes-north\\nkeepalive 5");
        assertThat(several).containsKey("Cisco-AVPair");
        assertThat(several.get(ADDRESS)).singleElement().asString().startsWith("10.2.0.");
    }

    @Test
    void exemptLogins_needNoQuorum_andOnlyIgnoredOnesMayRepeatAnAddress() {
        String taken = ADDRESS + "=" + address("User-Name=jane");
        String vrf = "Cisco-AVPair=ip:vrf-id=red";
        useRules(new ReplyRules(
                NetmaskMeaning.AUTO,
                List.of(new LoginExemption("User-Name", "nagios"), new LoginExemption("Mikrotik-Group", "vpn")),
                List.of(new LoginExemption("Cisco-AVPair", "ip:vrf-id=*")),
                false,
                Reauthenticates.AUTO));

        address("User-Name=nagios2", "reply:Mikrotik-Group=gold");
        assertThat(reply("User-Name=joe", "reply:Mikrotik-Group=vpn", "reply:" + taken))
                .containsOnlyKeys("Reply-Message");
        assertThat(reply("User-Name=nagios", "reply:Framed-Route=192.0.2.0/29")).containsOnlyKeys("Framed-Route");

        LocalCluster.segments().forEach(segment -> cluster.router.leaderless(segment, true));
        assertThat(reply("User-Name=nagios")).isEmpty();
        assertThat(reply("User-Name=joe", "reply:Mikrotik-Group=vpn")).containsOnlyKeys("Mikrotik-Group");
        assertThat(reply("User-Name=joe", "reply:" + vrf, "reply:" + taken)).containsOnlyKeys("Cisco-AVPair", ADDRESS);
        assertThat(report("Acct-Status-Type=Start", "User-Name=joe", vrf, taken))
                .isCompleted();
    }

    @Test
    void equalLoginsWithoutAStart_holdFewAddresses_andNoneIsGivenTwice() {
        List<String> given = repeatLogin(30, "User-Name=nagios", "NAS-Port=0");

        assertThat(given).hasSize(5).doesNotHaveDuplicates();
        assertThat(leases("nagios")).isEqualTo(5);
        LocalCluster.segments().forEach(segment -> cluster.router.leaderless(segment, true));
        assertThat(repeatLogin(1, "User-Name=nagios", "NAS-Port=0")).isEmpty();
    }

    @Test
    void equalLoginsWhoseAccountingIsLost_allGetAddresses() {
        assertThat(repeatLogin(8, "User-Name=ppp", "Framed-Protocol=PPP"))
                .hasSize(8)
                .doesNotHaveDuplicates();

        client = UdpCaller.client(List.of("homes-north"), "", "", "");
        report("Acct-Status-Type=Start", "User-Name=jane", "NAS-Identifier=vpn", ADDRESS + "=10.1.0.9")
                .join();
        assertThat(repeatLogin(8, "User-Name=guest", "NAS-Identifier=vpn"))
                .hasSize(8)
                .doesNotHaveDuplicates();
    }

    @Test
    void habitNetmask_causesOneWarning() {
        String habit = "reply:Framed-IP-Netmask=255.255.255.0";

        assertThat(warnings(() -> address("User-Name=a", habit)))
                .singleElement()
                .asString()
                .contains("Set netmask to route");
        assertThat(warnings(() -> address("User-Name=b", habit))).isEmpty();
    }

    @Test
    void nameThatGathersLeases_causesOneWarning() {
        assertThat(warnings(() -> repeatLogin(4, "User-Name=nagios", "NAS-Port=0")))
                .isEmpty();
        assertThat(warnings(() -> repeatLogin(4, "User-Name=nagios", "NAS-Port=0")))
                .singleElement()
                .asString()
                .contains("gathers leases without a Start");
    }

    /** Returns the warnings that the RADIUS services log during these logins. */
    private static List<String> warnings(Runnable logins) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.nexus.server.radius");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            logins.run();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** Logs in every 15 seconds without a session id, and returns the addresses of the Access-Accepts. */
    private List<String> repeatLogin(int times, String... pairs) {
        List<String> given = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            Map<String, List<String>> attributes = attributes(pairs);
            attributes.remove("Acct-Session-Id");
            attributes.put(UdpCaller.VECTOR, List.of("0x" + HexFormat.of().toHexDigits(sessions)));
            RadiusMessage response = decisions
                    .login(UdpCaller.request(client, attributes, 0), UdpCaller.accept(attributes))
                    .join();
            assertThat(response.code()).isEqualTo(RadiusMessage.ACCESS_ACCEPT);
            given.addAll(AttributeDictionary.decode(response.attributes()).getOrDefault(ADDRESS, List.of()));
            cluster.passSeconds(15);
        }
        return given;
    }

    private void useRules(ReplyRules rules) {
        client = entryThatIgnoresAccountingOn(InterimInterval.AUTO, rules);
    }

    @Test
    void nameInTheReply_isTheSubscriber_andTakesTheOuterRealm() {
        address("User-Name=anonymous@isp.example", "reply:User-Name=jane");
        address("User-Name=anonymous@isp.example", "reply:User-Name=joe@other.example");

        assertThat(leases("jane@isp.example")).isOne();
        assertThat(leases("joe@other.example")).isOne();
        assertThat(leases("anonymous@isp.example")).isZero();
    }

    @Test
    void servedPoolName_isRemoved_andAPoolOfTheBngStays() {
        Map<String, List<String>> served = reply(
                "User-Name=jane",
                "reply:Framed-IP-Address=255.255.255.254",
                "reply:Cisco-AVPair=ip:addr-pool=homes-north",
                "reply:Cisco-AVPair=qos=gold",
                "reply:Framed-IPv6-Pool=local6");

        assertThat(served.get(ADDRESS)).singleElement().asString().startsWith("10.2.0.");
        assertThat(served).containsEntry("Cisco-AVPair", List.of("qos=gold")).containsKey("Framed-IPv6-Pool");
        assertThat(reply("User-Name=joe", "reply:ERX-Address-Pool-Name=local"))
                .containsOnlyKeys("ERX-Address-Pool-Name");
    }

    @Test
    void attributesOfTheIsp_mergeWithThoseOfTheUser() {
        Map<String, String> ofIsp = Map.of(
                "session-timeout",
                "600",
                "Filter-Id",
                "isp",
                "Cisco-AVPair",
                "a=isp",
                "Idle-Timeout",
                "soon",
                "Unheard-Of",
                "1",
                "Framed-Protocol",
                "PPP");
        cluster.catalogue
                .isps()
                .put(
                        new IspService.Request(
                                "isp", "", "isp.example", List.of("homes"), List.of("192.0.2.53"), ofIsp, "", ""),
                        null,
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();

        assertThat(reply(
                        "User-Name=jane@isp.example",
                        "reply:Acct-Interim-Interval=300",
                        "reply:Session-Timeout=0",
                        "reply:Filter-Id=own",
                        "reply:Cisco-AVPair=a=own",
                        "reply:Class=0x01",
                        "reply:Alc-Primary-Dns=192.0.2.1"))
                .containsEntry("Acct-Interim-Interval", List.of("300"))
                .containsEntry("Session-Timeout", List.of("600"))
                .containsEntry("Filter-Id", List.of("own"))
                .containsEntry("Cisco-AVPair", List.of("a=own", "a=isp"))
                .containsEntry("Class", List.of("0x01"))
                .containsEntry("Framed-Protocol", List.of("PPP"))
                .doesNotContainKeys("MS-Primary-DNS-Server", "Idle-Timeout");
        assertThat(reply("User-Name=joe@isp.example", "reply:Acct-Interim-Interval=7200"))
                .containsEntry("Acct-Interim-Interval", List.of("1200"))
                .containsEntry("MS-Primary-DNS-Server", List.of("192.0.2.53"))
                .containsKey("Class");
    }

    @Test
    void refusedEapLogin_getsEapFailureAndItsProxyState() {
        client = UdpCaller.client(List.of("missing"), "", "", "");
        ClientPacket plain = UdpCaller.request(client, attributes("User-Name=jane"), 0);
        Attribute state = Attribute.text(Attribute.PROXY_STATE, "p");
        RadiusMessage request = plain.message()
                .with(List.of(
                        Attribute.text(Attribute.USER_NAME, "jane"),
                        state,
                        new Attribute(Attribute.EAP_MESSAGE, new byte[] {2, 77, 0, 5, 25})));

        RadiusMessage response = decisions
                .login(
                        new ClientPacket(client, plain.source(), request, 0),
                        UdpCaller.accept(attributes("reply:Class=0x01")))
                .join();

        assertThat(response.code()).isEqualTo(RadiusMessage.ACCESS_REJECT);
        assertThat(response.attributes())
                .containsExactly(new Attribute(Attribute.EAP_MESSAGE, new byte[] {4, 77, 0, 4}), state);
    }

    @Test
    void replyAtTheSizeLimit_losesItsClass_andOneBeyondItIsRolledBack() {
        RadiusMessage fitting = loginWithRoomFor(12, "jane"); // the address and the interval
        assertThat(PacketSigner.signedSize(fitting)).isEqualTo(RadiusMessage.BYTES_MAX);
        assertThat(fitting.has(Attribute.FRAMED_IP_ADDRESS)).isTrue();

        assertThat(loginWithRoomFor(11, "joe").code()).isEqualTo(RadiusMessage.ACCESS_REJECT);
        assertThat(leases("joe")).isZero();
    }

    private RadiusMessage loginWithRoomFor(int octets, String user) {
        List<Attribute> padding = new ArrayList<>();
        RadiusMessage empty = UdpCaller.accept(Map.of());
        for (int left = RadiusMessage.BYTES_MAX - PacketSigner.signedSize(empty) - octets; left > 0; left -= 255) {
            padding.add(new Attribute(200, new byte[Math.min(left, 255) - 2]));
        }
        return decisions
                .login(UdpCaller.request(client, attributes("User-Name=" + user), 0), empty.with(padding))
                .join();
    }

    @Test
    void missingLeader_leavesLoginsAndReportsUnanswered() {
        LocalCluster.segments().forEach(segment -> cluster.router.leaderless(segment, true));

        assertSilent(Reason.NO_LEADER, login("User-Name=jane"));
        assertSilent(Reason.NO_LEADER, report("Acct-Status-Type=Start", "User-Name=jane", ADDRESS + "=10.0.0.9"));
    }

    @Test
    void poolTemplate_needsItsAttribute_andTakesTheValueAsText() {
        client = UdpCaller.client(List.of("homes-{called-station-id}"), "", "", "");

        assertThat(address("User-Name=jane", "Called-Station-Id=north")).startsWith("10.2.0.");
        assertThat(login("User-Name=joe").join().code()).isEqualTo(RadiusMessage.ACCESS_REJECT);
        for (String value : List.of("\0", "north,homes", "{User-Name}", "$0")) {
            assertThat(login("User-Name=north", "Called-Station-Id=" + value)
                            .join()
                            .code())
                    .as(value)
                    .isEqualTo(RadiusMessage.ACCESS_REJECT);
        }
    }

    @Test
    void subscriberTemplate_neverFallsBackToTheUserName() {
        client = UdpCaller.client(List.of("homes"), "", "{NAS-Port-Id}", "");
        address("User-Name=jane", "NAS-Port-Id=line7", "Acct-Session-Id=S");

        assertThat(login("User-Name=line7").join().code()).isEqualTo(RadiusMessage.ACCESS_REJECT);
        report("Acct-Status-Type=Stop", "User-Name=line7", "Acct-Session-Id=S").join();
        assertThat(leases("line7")).isOne();
        report("Acct-Status-Type=Stop", "User-Name=jane", "NAS-Port-Id=line7", "Acct-Session-Id=S")
                .join();
        assertThat(leases("line7")).isZero();
    }

    @Test
    void space_selectsThePoolOfAReportedAddress() {
        pool("vrf", "10.0.0.0/28", "red");
        client = UdpCaller.client(List.of(), "red", "", "");

        report("Acct-Status-Type=Start", "User-Name=jane", ADDRESS + "=10.0.0.9")
                .join();

        assertThat(reply("User-Name=joe", "reply:" + ADDRESS + "=10.0.0.9")).containsOnlyKeys("Reply-Message");
        client = UdpCaller.client(List.of(), "", "", "");
        assertThat(address("User-Name=joe", "reply:" + ADDRESS + "=10.0.0.9")).isEqualTo("10.0.0.9");
    }

    @Test
    void credential_limitsThePools_andItsRefusalsAreNotAcknowledged() {
        String[] start = {"Acct-Status-Type=Start", "User-Name=jane", ADDRESS + "=10.0.0.9"};
        client = UdpCaller.client(List.of("homes"), "", "", "tenant");
        assertSilent(Reason.UNAUTHENTICATED, login("User-Name=jane"));

        cluster.access.key("tenant", Role.READER, Credential.Limits.NONE);
        assertSilent(Reason.PERMISSION_DENIED, login("User-Name=jane"));
        assertSilent(Reason.PERMISSION_DENIED, report(start));

        cluster.access.key(
                "tenant",
                Role.BNG,
                new Credential.Limits(List.of("homes-north"), List.of(), List.of(), Grants.NONE, ""));
        assertThat(reply("User-Name=jane"))
                .containsEntry("Reply-Message", List.of("No address was assigned: PERMISSION_DENIED"));
        report(start).join(); // for this credential, the address lies in no pool
        assertThat(leases("jane")).isZero();
        client = UdpCaller.client(List.of("homes-north"), "", "", "tenant");
        assertThat(address("User-Name=jane")).startsWith("10.2.0.");

        cluster.access.revoke("tenant");
        assertSilent(Reason.UNAUTHENTICATED, report(start));
        assertThat(cluster.meters
                        .counter(MetricNames.RADIUS_REFUSALS, "request", "accounting", "reason", "UNAUTHENTICATED")
                        .getCount())
                .isOne();
    }

    @Test
    void uncommittedReport_needsAValidCredentialAndANodeInService() {
        client = UdpCaller.client(List.of(), "", "", "tenant");
        ClientPacket outside =
                UdpCaller.request(client, attributes("Acct-Status-Type=Start", ADDRESS + "=192.0.2.9"), 0);
        assertThat(decisions.mayAcknowledgeUncommitted(outside).join()).isFalse();
        cluster.access.key("tenant", Role.READER, Credential.Limits.NONE);
        assertThat(decisions.mayAcknowledgeUncommitted(outside).join()).isFalse();
        cluster.access.key("tenant", Role.BNG, Credential.Limits.NONE);
        assertThat(decisions.mayAcknowledgeUncommitted(outside).join()).isTrue();

        access.shutOffBy(operation -> Problem.of(Reason.NODE_STOPPING, "left"));
        assertThat(decisions.mayAcknowledgeUncommitted(outside).join()).isFalse();
        access.shutOffBy(operation -> null);
        cluster.access.revoke("tenant");
        assertThat(decisions.mayAcknowledgeUncommitted(outside).join()).isFalse();
    }

    @Test
    void report_namesItsPathAndMode() {
        RadiusPacket report = decisions.reportOf(UdpCaller.request(client, attributes("Acct-Status-Type=Start"), 0));

        assertThat(report.text(RadiusPacket.PATH)).isEqualTo("node n1");
        assertThat(report.text(RadiusPacket.MODE)).isEqualTo("proxy");
    }

    @Test
    void entry_fixesOrOmitsTheInterval_andIgnoresAccountingOn() {
        client = entryThatIgnoresAccountingOn(InterimInterval.NONE, ReplyRules.DEFAULT);
        assertThat(reply("User-Name=joe")).containsKey(ADDRESS).doesNotContainKey("Acct-Interim-Interval");
        client = entryThatIgnoresAccountingOn(new InterimInterval(7_200), ReplyRules.DEFAULT);
        assertThat(reply("User-Name=jane", "NAS-Identifier=a")).containsEntry("Acct-Interim-Interval", List.of("7200"));

        cluster.passSeconds(60);
        report("Acct-Status-Type=Accounting-On", "NAS-Identifier=a", "Acct-Delay-Time=0")
                .join();
        assertThat(leases("jane")).isOne();
    }

    private RadiusClient entryThatIgnoresAccountingOn(InterimInterval interval, ReplyRules rules) {
        return new RadiusClient(
                "bngs",
                List.of(),
                client.secret(),
                client.mode(),
                List.of(),
                client.pools(),
                "",
                "",
                "",
                false,
                false,
                0,
                interval,
                true,
                rules,
                client.overrides(),
                client.forwarding());
    }

    @Test
    void refusals_includeLoginsThatNeverReachTheCluster() {
        RadiusMessage reject = new RadiusMessage(
                RadiusMessage.ACCESS_REJECT, 0, List.of(Attribute.text(Attribute.REPLY_MESSAGE, "Account suspended")));
        decisions.onUpstreamReject(UdpCaller.request(client, attributes("User-Name=jane"), 0), reject);
        decisions.onLoginDropped(UdpCaller.request(client, attributes("User-Name=kim"), 0), DropCause.UPSTREAM_TIMEOUT);
        client = UdpCaller.client(List.of("homes-{NAS-Port-Id}"), "", "", "");
        login("User-Name=lee").join();
        login("User-Name=max", "NAS-Port-Id=south").join();
        access.shutOffBy(operation -> Problem.of(Reason.NODE_STOPPING, "left"));
        assertSilent(Reason.NODE_STOPPING, login("User-Name=ned", "NAS-Port-Id=north"));

        List<Refusal> refusals = cluster.events
                .refusals(ListRefusalsRequest.getDefaultInstance(), LocalCluster.deadline())
                .join()
                .getRefusalsList();

        assertThat(refusals)
                .map(refusal -> String.join(
                        " ",
                        refusal.getSubscriberId(),
                        refusal.getPoolId(),
                        refusal.getReason(),
                        "x" + refusal.getCount()))
                .containsExactly(
                        "ned homes-north NODE_STOPPING x1",
                        "max homes-south NO_SUCH_POOL x1",
                        "lee  INVALID_FIELD x1",
                        "kim homes UPSTREAM_TIMEOUT x1",
                        "jane homes UPSTREAM_REJECT x1");
        assertThat(refusals.get(4).getMessage()).isEqualTo("The AAA server rejected the login: Account suspended");
    }

    @Test
    void loginWithoutAPool_passes_andIsListedWithItsCause() {
        client = UdpCaller.client(List.of(), "", "", "");
        assertThat(reply("User-Name=legacy@old.example", "Framed-Protocol=PPP")).isEmpty();
        assertThat(reply("User-Name=plain", "Framed-Protocol=PPP")).isEmpty();
        reply("User-Name=local", "reply:Framed-Pool=on-the-bng");
        reply("User-Name=root", "Service-Type=Administrative-User");

        List<Refusal> refusals = cluster.events
                .refusals(ListRefusalsRequest.getDefaultInstance(), LocalCluster.deadline())
                .join()
                .getRefusalsList();

        assertThat(refusals)
                .map(refusal -> refusal.getSubscriberId() + " " + refusal.getReason())
                .containsExactly("plain NO_POOL", "legacy@old.example NO_POOL");
        assertThat(refusals.get(0).getMessage()).contains("the user name has no realm");
        assertThat(refusals.get(1).getMessage()).contains("no ISP has the realm old.example");
    }

    @Test
    void missingNasAddress_isTheSource_asInFreeRadius() {
        address("User-Name=jane", "Packet-Src-IP-Address=192.0.2.1");

        assertThat(cluster.lookupService
                        .bySubscriber("jane", null, Requests.Freshness.ANY, LocalCluster.deadline())
                        .join()
                        .allocations()
                        .get(0)
                        .allocation()
                        .attachment()
                        .gateway())
                .isEqualTo("192.0.2.1");
    }

    private void pool(String id, String cidr, String space) {
        cluster.pools
                .create(
                        NewPools.of(id, cidr, 0, "", List.of(), List.of(), space, 3_600, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
    }

    private Map<String, List<String>> attributes(String... pairs) {
        Map<String, List<String>> attributes = new LinkedHashMap<>();
        Arrays.stream(pairs)
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> attributes
                        .computeIfAbsent(pair[0], name -> new ArrayList<>())
                        .add(pair[1]));
        attributes.putIfAbsent("Acct-Session-Id", List.of("S" + ++sessions));
        return attributes;
    }

    private CompletableFuture<RadiusMessage> login(String... pairs) {
        Map<String, List<String>> attributes = attributes(pairs);
        return decisions.login(UdpCaller.request(client, attributes, 0), UdpCaller.accept(attributes));
    }

    private CompletableFuture<?> report(String... pairs) {
        return decisions.account(UdpCaller.request(client, attributes(pairs), 0));
    }

    private Map<String, List<String>> reply(String... pairs) {
        return AttributeDictionary.decode(login(pairs).join().attributes());
    }

    private String address(String... pairs) {
        Map<String, List<String>> reply = reply(pairs);
        assertThat(reply).containsKey(ADDRESS);
        return String.join(",", reply.get(ADDRESS));
    }

    private int leases(String subscriber) {
        return cluster.lookupService
                .bySubscriber(subscriber, null, Requests.Freshness.ANY, LocalCluster.deadline())
                .join()
                .allocations()
                .size();
    }

    private static void assertSilent(Reason reason, CompletableFuture<?> decision) {
        assertThatThrownBy(decision::join)
                .satisfies(thrown -> assertThat(Problems.of(thrown).reason()).isEqualTo(reason));
    }
}
