package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.local.EmbeddedNode;
import io.nexus.crdt.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Gives the scenarios of a class one node, and checks after each that the subscribers of another ISP can still log in. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class AdviceScenarios {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final String RADIUS_SECRET = "made-up-secret-of-the-advice-tests";

    Path dir;
    EmbeddedNode node;
    OperatorShell nexus;
    private OtherIsp otherIsp;
    private int pools;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        dir = temporary;
        startNode();
        beforeFirstPool();
        otherIsp = new OtherIsp(nexus);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @AfterEach
    void otherSubscribersAreServed(TestInfo test) throws Exception {
        nexus.verifyFollowed(test);
        otherIsp.verifyServed(nexus);
    }

    /** Returns the node's additional environment variables. */
    Map<String, String> settings() throws IOException {
        return Map.of();
    }

    void beforeFirstPool() throws IOException {}

    void startNode() throws IOException {
        Map<String, String> settings = settings();
        node = EmbeddedNode.cluster(dir, 1, index -> settings).get(0);
        nexus = new OperatorShell(node.grpc(), node.http());
    }

    /** Returns the first three octets of the pool's addresses, with their last dot. */
    String createPool(String id, String lengthAndOptions) throws IOException {
        String net = "10." + ++pools + ".0.";
        nexus.ok("nexus pool create " + id + " --cidr=" + net + "0" + lengthAndOptions);
        return net;
    }

    void allocate(String pool, String... subscribers) throws IOException {
        for (String subscriber : subscribers) {
            nexus.ok("nexus allocate " + subscriber + " --pool=" + pool);
        }
    }

    /** Calls over HTTP, because {@code nexus allocate} would retry until its timeout. */
    void verifyWaits(String pool, String subscriber) throws Exception {
        assertThat(nexus.post("allocations", Map.of("subscriber_id", subscriber, "pool_id", pool)))
                .contains("SEGMENT_RECOVERING");
    }

    /** Returns the body of the response to an Access-Request. */
    String login(String user, String bng) throws Exception {
        return nexus.post("radius/access", Map.of("User-Name", user, "NAS-Identifier", bng));
    }

    void startSession(String user, String bng, String address) throws Exception {
        report("Start", user, Map.of("NAS-Identifier", bng), address);
    }

    void report(String status, String user, Map<String, String> bng, String address) throws Exception {
        Map<String, String> packet = new HashMap<>(bng);
        packet.putAll(Map.of(
                "Acct-Status-Type", status, "User-Name", user, "Acct-Session-Id", "s", "Framed-IP-Address", address));
        nexus.post("radius/accounting", packet);
    }

    /** Writes a file, and returns its path as a word of the shell. */
    String file(String name, String text) throws IOException {
        return "'" + Files.writeString(dir.resolve(name), text) + "'";
    }

    /** Returns the settings of a RADIUS endpoint whose only client is on loopback, and has this further setting. */
    Map<String, String> radiusEndpoint(String clientSetting) throws IOException {
        file("secret", RADIUS_SECRET);
        file(
                "clients.yaml",
                "[{name: bngs, networks: [127.0.0.1/32], secret_file: secret, mode: shadow, %s}]"
                        .formatted(clientSetting));
        return Map.of(
                "NEXUS_RADIUS_CLIENTS_FILE", dir.resolve("clients.yaml").toString(),
                "NEXUS_RADIUS_AUTH_ADDR", "127.0.0.1:" + TestPorts.single(),
                "NEXUS_RADIUS_ACCT_ADDR", "127.0.0.1:" + TestPorts.single());
    }

    String awaitAlert(String kind, String subject) {
        return await(kind).atMost(TIMEOUT).until(() -> nexus.alert(kind, subject), commands -> !commands.isEmpty());
    }

    void awaitNoAlert(String kind, String subject) {
        await("the end of " + kind).atMost(TIMEOUT).until(() -> nexus.alert(kind, subject), String::isEmpty);
    }
}
