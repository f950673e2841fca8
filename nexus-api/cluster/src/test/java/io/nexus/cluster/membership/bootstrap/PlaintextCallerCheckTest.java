package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.grpc.Metadata;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.tls.RefusalLog;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.statemachine.model.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlaintextCallerCheckTest {
    private static final String CLUSTER = "00000000-0000-4000-8000-00000000000c";
    private static final String SELF = "00000000-0000-4000-8000-000000000001";
    private static final String JOINED = "00000000-0000-4000-8000-000000000002";
    private static final String LISTED_POD = "192.0.2.1";
    private static final String UNLISTED_POD = "192.0.2.3";
    private static final String JOINED_HOST = "2001:db8::4";
    private static final String STRANGER = "198.51.100.7";
    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final Map<String, List<String>> DNS = Map.of(
            "nexus-1.nexus", List.of(LISTED_POD),
            "nexus", List.of(LISTED_POD, UNLISTED_POD),
            "n4.example", List.of(JOINED_HOST));

    private final NodeAddresses self = addresses("nexus-0.nexus");
    private final NodeIdentity identity = new NodeIdentity(StoredIdentity.blank(SELF), stored -> {}, () -> {});

    private static NodeAddresses addresses(String host) {
        return new NodeAddresses(host, host + ":9002", host + ":9003", host + ":9000", host + ":9001");
    }

    private static InetAddress[] resolve(String host) throws UnknownHostException {
        if (!DNS.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return DNS.get(host).stream().map(InetAddresses::forString).toArray(InetAddress[]::new);
    }

    private BootstrapConfig config(boolean autoJoin) {
        return new BootstrapConfig(
                self,
                PeerAddresses.of(List.of("nexus-1.nexus"), self.peerAddr()),
                new ImmutableSettings(null, 3, 1, ImmutableSettings.FORMAT_VERSION, 8),
                2,
                "nexus",
                autoJoin,
                true,
                true);
    }

    private PlaintextCallerCheck check(boolean autoJoin) {
        RefusalLog log = new RefusalLog(new Meters(MetricNames.base()), (port, subject, source, reason) -> {}, () -> 0);
        return new PlaintextCallerCheck(identity, config(autoJoin), log, PlaintextCallerCheckTest::resolve);
    }

    private void formCluster() {
        List<NodeEntry> nodes =
                List.of(self.entry(SELF), addresses("n4.example").entry(JOINED));
        identity.accept(InitialTopology.create(config(false), nodes, CLUSTER));
    }

    private static String bootstrapRefusal(PlaintextCallerCheck check, String source) {
        return check.refusal(InetAddresses.forString(source), new Metadata(), true, PATIENT);
    }

    private static void assertMayBootstrap(PlaintextCallerCheck check, String... sources) {
        Stream.of(sources)
                .forEach(source -> assertThat(bootstrapRefusal(check, source)).isNull());
    }

    private static Metadata ids(String clusterId, String nodeId) {
        Metadata headers = new Metadata();
        headers.put(PeerDialer.CLUSTER, clusterId);
        headers.put(PeerDialer.NODE, nodeId);
        return headers;
    }

    private static InetSocketAddress socket(String address) {
        return new InetSocketAddress(InetAddresses.forString(address), 40_000);
    }

    @Test
    void blankNode_answersOnlyLoopbackAndItsListedPeers() {
        PlaintextCallerCheck check = check(false);
        assertMayBootstrap(check, "127.0.0.1", "::1", LISTED_POD);
        assertThat(bootstrapRefusal(check, UNLISTED_POD)).contains(UNLISTED_POD, "join token");
    }

    @Test
    void autoJoin_addsThePodsOfTheService_andNobodyElse() {
        PlaintextCallerCheck check = check(true);
        assertMayBootstrap(check, UNLISTED_POD);
        assertThat(bootstrapRefusal(check, STRANGER)).isNotNull();
    }

    @Test
    void unlistedMemberThatLostItsDisk_isKnownByItsAddress() {
        formCluster();
        assertMayBootstrap(check(false), JOINED_HOST);
    }

    @Test
    void idsThatAClientCanRead_admitNobodyFromAnotherAddress() {
        formCluster();
        PlaintextCallerCheck check = check(true);
        for (boolean isBootstrapCall : List.of(true, false)) {
            for (Metadata ids : List.of(ids(CLUSTER, JOINED), ids("", JOINED), ids(CLUSTER, ""), new Metadata())) {
                assertThat(check.refusal(InetAddresses.forString(STRANGER), ids, isBootstrapCall, PATIENT))
                        .isNotNull()
                        .doesNotContain(CLUSTER, SELF, JOINED);
            }
            assertThat(check.refusal(
                            InetAddresses.forString(JOINED_HOST), ids(CLUSTER, JOINED), isBootstrapCall, PATIENT))
                    .isNull();
        }
    }

    @Test
    void raftPort_servesOnlyLoopbackMembersAndListedPeers() {
        formCluster();
        PlaintextCallerCheck check = check(false);
        for (String source : List.of("127.0.0.1", JOINED_HOST, LISTED_POD)) {
            await().until(() -> check.raftRefusal(socket(source)) == null);
        }
        assertThat(check.raftRefusal(socket(STRANGER))).contains(STRANGER, "cluster.peers", "TLS", "NEXUS_AUTH=off");
    }

    @Test
    void formerMember_learnsThatItWasRemoved() {
        formCluster();
        String refusal = check(false).refusal(InetAddresses.forString(STRANGER), ids(CLUSTER, "gone"), false, PATIENT);
        assertThat(HeartbeatResponder.excludingTopologyVersion(refusal))
                .isEqualTo(identity.requirePlan().version());
    }

    @Test
    void restartingMemberThatDnsDoesNotKnowYet_repeatsItsRollbackCheck_whileAnyPeerRefusesIt() {
        formCluster();
        InetAddress source = InetAddresses.forString(STRANGER);
        CallResult<HelloReply> refused =
                new CallResult<>(null, check(false).refusal(source, ids("", JOINED), true, PATIENT));
        CallResult<HelloReply> removed =
                new CallResult<>(null, check(false).refusal(source, ids("", "gone"), true, PATIENT));
        CallResult<HelloReply> down = new CallResult<>(null, "not reachable");
        CallResult<HelloReply> replied = new CallResult<>(HelloReply.getDefaultInstance(), "");

        assertThat(DiskRollbackCheck.reasonsToRepeat(Map.of("a", refused, "b", down)))
                .singleElement()
                .asString()
                .contains(STRANGER, "NEXUS_AUTH=off");
        assertThat(DiskRollbackCheck.reasonsToRepeat(Map.of("a", refused, "b", replied)))
                .hasSize(1);
        assertThat(DiskRollbackCheck.reasonsToRepeat(Map.of("a", removed, "b", down)))
                .isEmpty();
    }
}
