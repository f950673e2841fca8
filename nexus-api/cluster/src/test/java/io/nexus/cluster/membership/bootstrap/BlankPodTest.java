package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.FeatureLevel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the bootstrap protocol of pod 0 among simulated pods. Pod N has the address 127.0.0.N, and nothing is dialed. */
final class BlankPodTest implements BootstrapTransport {
    private static final List<String> LISTED = List.of(address(0), address(1), address(2));

    private final ClusterThreads threads = new ClusterThreads();

    /** The pods that the headless service resolves to. */
    private final Set<Integer> published = ConcurrentHashMap.newKeySet();

    /** The cluster of each pod that replies; empty for a blank pod. */
    private final Map<Integer, String> clusters = new ConcurrentHashMap<>(Map.of(1, "", 2, ""));

    private final Set<String> askedToAdmit = ConcurrentHashMap.newKeySet();
    private NodeIdentity identity;
    private BootstrapProtocol protocol;

    @BeforeEach
    void createPodZero(@TempDir Path dir) {
        identity = new DataDirectory(dir)
                .open(TestTerms.SETTINGS, config(address(0)).self());
        createProtocol(config(address(0)));
        published.addAll(List.of(0, 1, 2, 3, 4));
    }

    private void createProtocol(BootstrapConfig config) {
        protocol = new BootstrapProtocol(identity, config, this, threads.disk(), Duration.ofMillis(5));
        protocol.surveyPodsOf(
                HeadlessService.of(config.peers(), this::resolve, (ip, certified) -> reply(ip.charAt(8) - '0'))
                        .orElseThrow());
    }

    @AfterEach
    void stop() {
        protocol.close();
        threads.close();
        identity.close();
    }

    @Test
    void aFirstInstallationOfFivePodsFormsOnceAllHaveReplied() {
        clusters.put(3, "");
        protocol.start();
        awaitWaiting("the pod at 127.0.0.4:9002 may belong to a cluster");
        clusters.put(4, "");
        await().until(() -> identity.plan() != null);
        assertThat(identity.requirePlan().nodes()).hasSize(3);
    }

    @Test
    void besideSurvivorsThePodAsksToJoinAndNamesTheRecovery() {
        clusters.putAll(Map.of(3, "old", 4, "old"));
        protocol.start();
        awaitWaiting("cluster old runs on nexus-3, nexus-4", "nexus segment recover");
        await().untilAsserted(() -> assertThat(askedToAdmit).containsOnly(address(3), address(4)));
        assertThat(identity.plan()).isNull();
    }

    @Test
    void thePodJoinsNoClusterWhileAnotherMayExist() {
        clusters.put(3, "old");
        protocol.start();
        awaitWaiting("cluster old runs on nexus-3", "the pod at 127.0.0.4:9002");
        clusters.put(4, "other");
        awaitWaiting("cluster old runs on nexus-3, and cluster other runs on nexus-4");
        assertThat(askedToAdmit).isEmpty();
    }

    @Test
    void aFailedOrOutdatedLookupProvesNothing() {
        published.clear();
        protocol.start();
        awaitWaiting("the name nexus does not resolve");
        published.addAll(List.of(0, 1));
        awaitWaiting("it does not list nexus-2.nexus yet");
        published.add(2);
        await().until(() -> identity.plan() != null);
    }

    @Test
    void withBootstrapDisabledThePodWaitsForSurvivorsThatHaveNoAddressYet() {
        BootstrapConfig config = config(address(0));
        createProtocol(
                new BootstrapConfig(config.self(), config.peers(), TestTerms.SETTINGS, 3, "nexus", true, false, false));
        published.removeAll(List.of(3, 4));
        protocol.start();
        awaitWaiting("cluster.bootstrap is false");
        clusters.put(3, "old");
        published.add(3);
        await().untilAsserted(() -> assertThat(askedToAdmit).containsOnly(address(3)));
        assertThat(identity.plan()).isNull();
    }

    @Test
    void onlyPodNamesImplyAService() {
        assertThat(hasService("nexus-0.nexus", "nexus-1.nexus")).isTrue();
        assertThat(hasService("db-0.pods.ipam.svc.cluster.local", "db-1.pods.ipam.svc.cluster.local"))
                .isTrue();
        assertThat(hasService("node-0.example.net", "node-1.example.net")).isFalse();
        assertThat(hasService("node-0.lan", "node-1.lan")).isFalse();
        assertThat(hasService("nexus-0.nexus", "127.0.0.1")).isFalse();
    }

    private boolean hasService(String... peers) {
        return HeadlessService.of(
                        PeerAddresses.of(List.of(peers), peers[0]), this::resolve, (ip, certified) -> reply(1))
                .isPresent();
    }

    private void awaitWaiting(String... texts) {
        await().untilAsserted(() -> assertThat(protocol.reasons().toString()).contains(texts));
        assertThat(identity.plan()).isNull();
    }

    private static String address(int pod) {
        return "nexus-" + pod + ".nexus:9002";
    }

    private static BootstrapConfig config(String self) {
        NodeAddresses addresses = new NodeAddresses(self.split("\\.", -1)[0], self, "r" + self, "g" + self, "h" + self);
        return new BootstrapConfig(
                addresses, PeerAddresses.of(LISTED, self), TestTerms.SETTINGS, 3, "nexus", true, true, false);
    }

    private InetAddress[] resolve(String host) throws UnknownHostException {
        List<Integer> pods = host.equals("nexus") ? List.copyOf(published) : List.of(host.charAt(6) - '0');
        if (pods.isEmpty()) {
            throw new UnknownHostException(host);
        }
        InetAddress[] addresses = new InetAddress[pods.size()];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] =
                    InetAddress.getByAddress(new byte[] {127, 0, 0, pods.get(i).byteValue()});
        }
        return addresses;
    }

    private CompletableFuture<HelloReply> reply(int pod) {
        String cluster = clusters.get(pod);
        if (cluster == null) {
            return CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException());
        }
        BootstrapConfig config = config(address(pod));
        return CompletableFuture.completedFuture(HelloReply.newBuilder()
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setNode(TopologyMapper.toWire(config.self().entry(new UUID(0, pod).toString())))
                .setClusterId(cluster)
                .setBlank(cluster.isEmpty())
                .setInForce(!cluster.isEmpty())
                .addAllPeers(config.peers().all())
                .setSettings(config.toMessage())
                .build());
    }

    @Override
    public CompletableFuture<HelloReply> hello(String address, HelloRequest request) {
        return reply(LISTED.indexOf(address));
    }

    @Override
    public CompletableFuture<FoundReply> propose(String address, FoundRequest request) {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<ReplaceReply> replace(String address, ReplaceRequest request) {
        askedToAdmit.add(address);
        return CompletableFuture.completedFuture(
                ReplaceReply.newBuilder().setRefusal("no quorum").build());
    }
}
