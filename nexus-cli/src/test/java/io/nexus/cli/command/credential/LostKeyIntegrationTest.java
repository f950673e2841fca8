package io.nexus.cli.command.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.profile.Profile;
import io.nexus.cli.system.FreePorts;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.node.NexusNode;
import io.nexus.statemachine.model.Credential;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the lost-key procedure of docs/reference/access-control.md on three nodes from {@code nexus init}. */
final class LostKeyIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @TempDir
    Path dir;

    private final Map<String, NexusNode> nodes = new HashMap<>();
    private final Queue<String> fatalErrors = new ConcurrentLinkedQueue<>();
    private int basePort;

    private record Run(int code, String out, String err) {}

    @AfterEach
    void stopNodes() {
        nodes.values().parallelStream().forEach(NexusNode::close);
    }

    @Test
    void procedure_disablesBothConfiguredKeys_andEndsWithACleanDoctor() throws IOException {
        basePort = FreePorts.base();
        succeed("init --dir %s --segments 1 --node n1=%s --node n2=%s --node n3=%s"
                .formatted(dir, address("n1"), address("n2"), address("n3")));
        for (String name : NAMES) {
            start(name);
        }
        awaitReady();
        Path profile = dir.resolve("admin").resolve(Profile.FILE_NAME);
        String lost = Objects.requireNonNull(Profile.read(profile).apiKey());

        String generated = json(succeed("key generate -o json")).path("key").asText();
        restartWithKeys("n2", lost, generated);
        String admin = succeed("key create admin --role admin" + options("n2", generated))
                .strip();
        Files.writeString(profile, Files.readString(profile).replace(lost, admin));
        for (String key : List.of(lost, generated)) {
            String name = Credential.configuredAdmin(ApiKeys.hash(key)).name();
            succeed("key revoke " + name + options("n1", admin));
        }
        assertThat(run("key list" + options("n2", generated)).err).contains("was revoked");

        // A node that loses its disk still has the lost key's hash, but not its revocation.
        nodes.remove("n3").close();
        Files.move(dir.resolve("n3/data"), dir.resolve("lost-disk"));
        start("n3");
        String create = "key create intruder --role admin" + options("n3", lost);
        assertThat(run(create).err).containsAnyOf("was revoked", "NODE_STARTING");
        awaitReady();
        assertThat(run(create).err).contains("was revoked");
        assertThat(succeed("key list" + options("n3", admin))).doesNotContain("intruder");

        for (String name : NAMES) {
            restartWithKeys(name);
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(json(run("doctor -o json --timeout 30 --profile " + profile).out)
                                .required("findings"))
                        .as("findings that are not about this machine's disk")
                        .allMatch(finding -> finding.path("check").asText().equals("disk")));
        succeed("init --dir " + dir + " --node n4=127.0.0.1:" + (basePort + 30));
        assertThat(Files.readString(config("n4"))).contains("admin_key_hashes: []");
        assertThat(fatalErrors).isEmpty();
    }

    private void restartWithKeys(String name, String... keys) throws IOException {
        List<String> hashes =
                List.of(keys).stream().map(key -> '"' + ApiKeys.hash(key) + '"').toList();
        Files.writeString(
                config(name),
                Files.readString(config(name)).replaceFirst("admin_key_hashes: .*", "admin_key_hashes: " + hashes));
        nodes.remove(name).close();
        start(name);
        awaitReady();
    }

    private void start(String name) throws IOException {
        ConfigLoader.Loaded loaded = ConfigLoader.load(config(name), Map.of(), "127.0.0.1");
        NexusNode node = new NexusNode(
                Objects.requireNonNull(loaded.config(), loaded.errors()::toString),
                "test",
                "127.0.0.1",
                (message, cause) -> fatalErrors.add(message + cause));
        nodes.put(name, node);
        node.start();
    }

    private void awaitReady() {
        await().atMost(TIMEOUT).until(() -> nodes.values().stream().allMatch(NexusNode::ready));
    }

    private Path config(String name) {
        return dir.resolve(name).resolve("config.yaml");
    }

    private String address(String name) {
        return "127.0.0.1:" + (basePort + 10 * NAMES.indexOf(name));
    }

    private String options(String node, String key) throws IOException {
        Path keyFile = Files.writeString(Files.createTempFile(dir, "key", ""), key);
        return " --timeout 30 --profile %s --server %s --api-key-file %s"
                .formatted(dir.resolve("admin"), address(node), keyFile);
    }

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text);
    }

    private static String succeed(String command) {
        Run run = run(command);
        assertThat(run.code).as("%s: %s", command, run).isZero();
        return run.out;
    }

    private static Run run(String command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine(command.split(" ", -1))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(command.split(" ", -1));
        return new Run(code, out.toString(), err.toString());
    }
}
