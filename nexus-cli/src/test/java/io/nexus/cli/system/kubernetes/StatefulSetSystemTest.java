package io.nexus.cli.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import io.nexus.cli.pki.KubernetesNames;
import io.nexus.cli.profile.Profile;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes one cluster, deployed as docs/operations/kubernetes.md says, through the events of a StatefulSet's life. */
@Tag("release")
class StatefulSetSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final List<String> POOLS = List.of("a", "b", "c");
    private static final String STARTUP = "startupProbe";
    private static final String LIVENESS = "livenessProbe";
    private static final String READINESS = "readinessProbe";

    private final Path launcher =
            Path.of(System.getProperty("nexus.launcher")).toAbsolutePath().normalize();
    private final Path checkout = launcher.getParent().getParent();
    /** The acknowledged address of each subscriber. */
    private final Map<String, String> allocations = new LinkedHashMap<>();

    private Manifests manifests;
    private PodNetwork network;
    private Kubelet kubelet;
    private Path adminDir;
    private String adminKey;
    private String clusterId;

    @BeforeEach
    void readManifests() throws IOException {
        manifests = new Manifests(checkout.resolve("conf/kubernetes"));
    }

    @Test
    void manifests_haveTheSettingsThatTheSimulationAssumes() {
        assertThat(manifests.statefulSet().at("/spec/podManagementPolicy").asText())
                .isEqualTo("Parallel");
        assertThat(manifests.pod().path("enableServiceLinks").asBoolean(true)).isFalse();
        assertThat(manifests
                        .container()
                        .at("/securityContext/readOnlyRootFilesystem")
                        .asBoolean())
                .isTrue();
        assertThat(manifests.instruction("USER")).isEqualTo(manifests.user());
        JsonNode labels = manifests.statefulSet().at("/spec/template/metadata/labels");
        assertThat(manifests.headlessService().at("/spec/selector")).isEqualTo(labels);
        assertThat(manifests.clientService().at("/spec/selector")).isEqualTo(labels);
    }

    @Test
    @FollowsAdvice("SurvivorPolicy: segment recover")
    void cluster_keepsItsAllocationsThroughEveryEvent(@TempDir Path dir) throws Exception {
        Optional<String> problem = PodNetwork.problem();
        assumeTrue(problem.isEmpty(), () -> "needs root for namespaces: " + problem.orElseThrow());
        Optional<String> noCurl = Shell.attempt("curl", "--version");
        assumeTrue(noCurl.isEmpty() || Boolean.getBoolean("nexus.tools.required"), "needs curl");
        assertThat(noCurl).isEmpty();

        Path prod = dir.resolve("prod");
        Shell.run(launcher.toString(), "init", "--dir", prod.toString(), "--kubernetes", "ipam");
        adminDir = prod.resolve("admin");
        adminKey = Profile.read(adminDir.resolve(Profile.FILE_NAME)).apiKey();
        Map<String, Path> secrets = Map.of(KubernetesNames.SECRET, prod.resolve(KubernetesNames.DIRECTORY));
        try (PodNetwork podNetwork = new PodNetwork();
                Kubelet pods = new Kubelet(manifests, podNetwork, dir.resolve("pods"), checkout, secrets)) {
            network = podNetwork;
            kubelet = pods;
            try {
                bootstrapWithLateNames();
                returnAtNewAddress();
                loseQuorum();
                restartAllAndGrow();
                loseVolume();
                loseTheFirstThreeVolumes();
                shrink();
                assertThat(kubelet.logs().lines().filter(line -> line.contains("Created the initial topology")))
                        .hasSize(1);
                assertThat(kubelet.logs()).doesNotContain("Failed to resolve name");
            } finally {
                Files.writeString(checkout.resolve("nexus-cli/target/statefulset-pods.log"), kubelet.logs());
            }
        }
    }

    private void bootstrapWithLateNames() throws IOException {
        assertThat(manifests.statefulSet().at("/spec/replicas").asInt()).isEqualTo(3);
        kubelet.start(0, 1, 2);
        awaitWaitingForPeers(0, 1, 2);
        kubelet.publishNames();
        awaitReady();
        clusterId = status(0).get("cluster_id").asText();
        for (int i = 0; i < POOLS.size(); i++) {
            String pool = "{\"id\":\"%s\",\"cidr\":\"10.1.%d.0/24\"}".formatted(POOLS.get(i), i);
            eventually(() -> call(0, "/api/v1/pools", "--data", pool));
        }
        verify("bootstrap", 3);
    }

    private void returnAtNewAddress() throws IOException {
        kubelet.crash(2);
        kubelet.publishNames();
        allocate(0, "while-away");
        kubelet.start(2);
        kubelet.publishNames();
        verify("new-address", 3);

        // Every election and every commit now needs the pod that moved.
        kubelet.crash(0);
        allocate(1, "quorum-with-moved");
        eventually(() -> assertHasAllocations(2));
    }

    /** The last pod must stay in the client service, and must not be restarted. */
    private void loseQuorum() throws IOException {
        kubelet.crash(1);
        kubelet.publishNames();
        eventually(() ->
                assertThat(status(2).get("nodes").findValuesAsText("state")).containsOnlyOnce("UP"));
        assertThat(request(2, "/api/v1/allocations", "--data", allocation("a", "no-quorum"))
                        .status())
                .isGreaterThanOrEqualTo(500);
        assertThat(kubelet.passes(2, LIVENESS)).isTrue();
        assertThat(kubelet.passes(2, READINESS)).isTrue();
        assertHasAllocations(2);
    }

    /** The new pods start while no cluster answers, which is when they could bootstrap a second one. */
    private void restartAllAndGrow() throws IOException {
        kubelet.crash(2);
        kubelet.start(2, 3, 4);
        kubelet.publishNames();
        awaitWaitingForPeers(3, 4);
        eventually(() -> assertThat(kubelet.passes(2, STARTUP)).isTrue());
        assertThat(kubelet.passes(2, LIVENESS)).isTrue();
        assertThat(kubelet.passes(2, READINESS))
                .as("a rolling update waits for this pod")
                .isFalse();

        kubelet.start(0, 1);
        kubelet.publishNames();
        verify("grown", 5);
        eventually(() -> {
            JsonNode status = status(0);
            assertThat(status.at("/segments/0/members"))
                    .as("voters of the meta group")
                    .hasSize(5);
            assertThat(status.path("moves")).isEmpty();
        });
    }

    /** The first pod is the one that proposes a new cluster. */
    private void loseVolume() throws Exception {
        String oldId = status(0).get("node_id").asText();
        kubelet.terminate(0);
        kubelet.deleteClaims(0);
        kubelet.start(0);
        kubelet.publishNames();
        verify("new-volume", 5);
        assertThat(status(0).get("node_id").asText()).isNotEqualTo(oldId);
    }

    /** The survivors are silent when the blank pods find each other, and they have no quorum afterwards. */
    private void loseTheFirstThreeVolumes() throws Exception {
        eventually(() -> assertThat(status(0).path("moves")).isEmpty());
        for (int ordinal : List.of(0, 1, 2)) {
            kubelet.crash(ordinal);
            kubelet.deleteClaims(ordinal);
        }
        kubelet.signal("STOP", 3, 4);
        kubelet.start(0, 1, 2);
        kubelet.publishNames();
        awaitNotReadyBecause("may belong to a cluster, but does not reply", 0, 1, 2);
        kubelet.signal("CONT", 3, 4);
        awaitNotReadyBecause("cluster " + clusterId + " runs on nexus-3, nexus-4", 0, 1, 2);
        String advice = kubelet.logs()
                .lines()
                .filter(line -> line.contains("on one of those pods"))
                .findFirst()
                .orElseThrow();
        String[] recover = OperatorShell.commandsIn(advice)
                .get(0)
                .substring("nexus ".length())
                .split(" ", -1);

        eventually(() -> assertThat(status(3).get("nodes").findValuesAsText("state"))
                .filteredOn("DOWN"::equals)
                .hasSize(3));
        assertThat(nexus(3, recover)).contains("To recover, add --execute, and --accept-data-loss");
        nexus(3, "segment", "recover", "--execute", "--accept-data-loss");
        eventually(
                () -> assertThatNoException().isThrownBy(() -> nexus(3, "pool", "resume", "--all", "--accept-risk")));
        verify("recovered", 5);
        eventually(() -> {
            JsonNode status = status(0);
            assertThat(status.at("/segments/0/members")).hasSize(5);
            assertThat(status.path("moves")).isEmpty();
        });
    }

    private void shrink() throws Exception {
        for (int ordinal : List.of(4, 3)) {
            assertThat(nexus(1, "leave", manifests.podName(ordinal))).contains("has left the cluster");
            awaitNotReadyBecause("no longer a cluster member", ordinal);
            kubelet.terminate(ordinal);
        }
        kubelet.publishNames();
        verify("shrunk", 3);
        assertThat(nexus(1, "export")).as("a command that discovers the nodes").contains(allocations.keySet());
    }

    /** As behind {@code kubectl port-forward}, the command reaches one pod on loopback and resolves no pod name. */
    private String nexus(int ordinal, String... arguments) {
        List<String> command = new ArrayList<>(kubelet.endpoint(ordinal).enter());
        command.add(launcher.toString());
        command.addAll(List.of(arguments));
        command.addAll(List.of("--profile", adminDir.toString()));
        return Shell.run(command.toArray(String[]::new));
    }

    private void awaitWaitingForPeers(int... ordinals) {
        awaitNotReadyBecause("its name does not resolve", ordinals);
    }

    private void awaitNotReadyBecause(String reason, int... ordinals) {
        for (int ordinal : ordinals) {
            eventually(
                    () -> assertThat(kubelet.probe(ordinal, READINESS).body()).contains(reason));
            assertThat(kubelet.passes(ordinal, STARTUP)).isFalse();
            assertThat(kubelet.passes(ordinal, READINESS)).isFalse();
        }
    }

    private void awaitReady() {
        for (int ordinal : kubelet.running()) {
            for (String probe : List.of(READINESS, STARTUP, LIVENESS)) {
                eventually(() -> {
                    HttpReply reply = kubelet.probe(ordinal, probe);
                    assertThat(reply.status())
                            .as("%s of pod %d: %s", probe, ordinal, reply)
                            .isEqualTo(200);
                });
            }
        }
    }

    /** Checks that all pods form the original cluster, accept writes and have every allocation. */
    private void verify(String event, int members) {
        awaitReady();
        assertThat(kubelet.running()).hasSize(members);
        allocate(members - 1, event);
        for (int ordinal : kubelet.running()) {
            eventually(() -> {
                JsonNode status = status(ordinal);
                assertThat(status.get("cluster_id").asText()).isEqualTo(clusterId);
                assertThat(status.get("nodes").findValuesAsText("standing"))
                        .hasSize(members)
                        .containsOnly("ACTIVE");
                assertHasAllocations(ordinal);
            });
        }
        System.out.println("[StatefulSet] " + event + " at " + Instant.now());
    }

    private void allocate(int ordinal, String event) {
        for (String pool : POOLS) {
            String subscriber = event + "-" + pool;
            eventually(() -> allocations.put(
                    subscriber,
                    call(ordinal, "/api/v1/allocations", "--data", allocation(pool, subscriber))
                            .get("ip")
                            .asText()));
        }
        assertThat(allocations.values()).doesNotHaveDuplicates();
    }

    private static String allocation(String pool, String subscriber) {
        return "{\"pool_id\":\"%s\",\"subscriber_id\":\"%s\"}".formatted(pool, subscriber);
    }

    private void assertHasAllocations(int ordinal) {
        allocations.forEach((subscriber, address) -> assertThat(call(ordinal, "/api/v1/allocations/" + subscriber)
                        .get("ip")
                        .asText())
                .isEqualTo(address));
    }

    private JsonNode status(int ordinal) {
        return call(ordinal, "/cluster/status");
    }

    private JsonNode call(int ordinal, String path, String... options) {
        HttpReply reply = request(ordinal, path, options);
        assertThat(reply.status()).as("%s on pod %d: %s", path, ordinal, reply).isBetween(200, 201);
        return reply.json();
    }

    /** Calls one pod under the name of the client service, and verifies its certificate. */
    private HttpReply request(int ordinal, String path, String... options) {
        JsonNode service = manifests.clientService();
        JsonNode port = Manifests.stream(service.at("/spec/ports"))
                .filter(candidate -> candidate.get("name").asText().equals("http"))
                .findFirst()
                .orElseThrow();
        String target = kubelet.endpoint(ordinal).address() + ":" + manifests.port(port.get("targetPort"));
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--max-time", "20", "--connect-to", "::" + target));
        arguments.addAll(List.of("--cacert", adminDir.resolve("ca.crt").toString(), "--oauth2-bearer", adminKey));
        arguments.add("https://" + service.at("/metadata/name").asText() + ".ipam.svc:" + port.get("port") + path);
        return HttpReply.fetch(network, arguments);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .pollInSameThread()
                .untilAsserted(assertion);
    }
}
