package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows a cluster of {@code nexus init} by each message that prints {@code nexus serve} or {@code nexus join}. These
 * commands run a node in the foreground, so each gets a process. One test does it all, because a cluster starts slowly.
 */
final class JoinAdviceSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private final List<NodeProcess> processes = new ArrayList<>();
    private int basePort;
    private OperatorShell nexus;
    private int logins;

    @TempDir
    Path dir;

    @AfterEach
    void killNodes() {
        processes.forEach(NodeProcess::kill);
    }

    @Test
    @FollowsAdvice({
        "InitInstructions: serve",
        "InitInstructions: token create",
        "InitInstructions: join",
        "JoinClient: token create",
        "JoinClient: join",
        "AddressChangeGate: join",
        "DataDirectory: remove",
        "DataDirectory: join",
        "NodeCheck: join",
        "TokenCommand: join"
    })
    void growingCluster_servesAfterEachAdvice(TestInfo test) throws Exception {
        basePort = FreePorts.base();
        nexus = new OperatorShell(grpc(1), dir.resolve("prod/admin"));
        start(nexus.take(init(1), "serve"));
        awaitReady(1);
        nexus.ok("nexus pool create homes --cidr=10.1.0.0/24");
        nexus.ok("nexus allocate online --pool=homes --ip=10.1.0.200");

        NodeProcess second = joinAfterAWrongToken(2);
        NodeProcess third = joinInsteadOfRunningACopy(3, second, 2);
        joinAgainAtAnotherAddress(3, third);
        joinInsteadOfRunningAnotherCluster(4);
        init(5);
        String created = nexus.ok("nexus token create");
        start(nexus.take(created, "join", "HOST", "127.0.0.1", "TOKEN", token(created), "FILE", config(5)));
        verifyServes(5);

        nexus.verifyFollowed(test);
    }

    private NodeProcess joinAfterAWrongToken(int node) throws IOException {
        String steps = init(node);
        String token = token(nexus.follow(steps, "token create"));
        String refusal = awaitRefusal(start(nexus.take(steps, "join", "TOKEN", token + "x")));
        assertThat(refusal).contains("Run `nexus join` again with a valid token");

        NodeProcess joined = start(nexus.take(steps, "join", "TOKEN", token(nexus.follow(refusal, "token create"))));

        verifyServes(node);
        return joined;
    }

    private NodeProcess joinInsteadOfRunningACopy(int node, NodeProcess original, int originalNode) throws IOException {
        init(node);
        original.pause(); // A running node could delete a file while it is copied.
        Shell.run("cp", "-a", data(originalNode).toString(), data(node).toString());
        original.resume();
        String identity = "NEXUS_PEER_ID=n%1$d NEXUS_TLS_CERT='%2$s/node.crt' NEXUS_TLS_KEY='%2$s/node.key' "
                .formatted(originalNode, data(originalNode).getParent());
        String refusal = awaitRefusal(serve(node, identity));
        assertThat(refusal).contains("this data directory is a copy");

        return joinWithEmptyDirectory(node, refusal);
    }

    private void joinAgainAtAnotherAddress(int node, NodeProcess process) throws IOException {
        process.kill();
        // A node that stops before it has finished joining leaves this stage.
        replace(data(node).resolve("node.json"), "FOUNDED", "REPLACING");
        replace(data(node).resolveSibling("config.yaml"), ":" + (port(node) + 3), ":" + (port(node) + 4));
        String refusal = awaitRefusal(serve(node, ""));
        assertThat(refusal).contains("If the old address is gone");
        awaitStatus("n" + node + " .*(SUSPECT|DOWN)");

        nexus.follow(refusal, "remove");
        joinWithEmptyDirectory(node, refusal);
    }

    private void joinInsteadOfRunningAnotherCluster(int node) throws IOException {
        init(node);
        NodeProcess stray = serve(node, "NEXUS_PEERS=127.0.0.1:" + (port(node) + 2) + " ");
        awaitReady(node);
        String doctor = "nexus doctor --server=" + grpc(1) + "," + grpc(node);
        String findings = nexus.refused(doctor);
        assertThat(findings).contains("different clusters");

        stray.kill();
        joinWithEmptyDirectory(node, findings);

        assertThat(nexus.run(doctor).text()).contains("n" + node).doesNotContain("different clusters");
    }

    private NodeProcess joinWithEmptyDirectory(int node, String advice) throws IOException {
        Shell.run("rm", "-r", data(node).toString());
        String token = token(nexus.ok("nexus token create"));
        NodeProcess joined =
                start(nexus.take(advice, "join", "HOST:PORT", grpc(1), "TOKEN", token, "FILE", config(node)));
        verifyServes(node);
        return joined;
    }

    /** Requires that the node is a member, knows the earlier subscriber, and gives a new one an address. */
    private void verifyServes(int node) throws IOException {
        awaitReady(node);
        awaitStatus("n" + node + " .*ACTIVE");
        String server = " --server=" + grpc(node);
        assertThat(nexus.ok("nexus lookup online" + server)).contains("10.1.0.200");
        assertThat(nexus.ok("nexus allocate new" + logins++ + " --pool=homes" + server))
                .contains("10.1.0.");
    }

    private void awaitReady(int node) {
        NodeProcess newest = processes.get(processes.size() - 1);
        await().atMost(TIMEOUT)
                .until(() -> newest.exitCode().isPresent()
                        || nexus.run("nexus status --wait=1 --server=" + grpc(node))
                                        .exit()
                                == 0);
        assertThat(newest.exitCode()).as(() -> log(newest)).isEmpty();
    }

    private void awaitStatus(String pattern) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nexus.run("nexus status").text()).containsPattern(pattern));
    }

    private static String awaitRefusal(NodeProcess process) {
        await().atMost(TIMEOUT).until(() -> process.exitCode().isPresent());
        return log(process);
    }

    private static String log(NodeProcess process) {
        return Shell.run("cat", process.log().toString());
    }

    private String init(int node) throws IOException {
        return nexus.ok("nexus init --node n" + node + "=" + grpc(node) + " --dir '" + dir.resolve("prod") + "'");
    }

    private NodeProcess serve(int node, String variables) {
        return start(variables + "nexus serve --config " + config(node));
    }

    /** Runs the command in a shell, which ignores the argument that {@link NodeProcess} appends. */
    private NodeProcess start(String command) {
        String name = "process-" + processes.size();
        Map<String, String> environment =
                Map.of("PATH", launcher.getParent() + ":" + System.getenv("PATH"), "NEXUS_COMPILER", "quick");
        NodeProcess process = new NodeProcess(
                name, dir.resolve(name), List.of("sh", "-c", "exec env " + command), environment, "", "");
        processes.add(process);
        process.start();
        return process;
    }

    private static void replace(Path file, String text, String replacement) throws IOException {
        String content = Files.readString(file);
        assertThat(content).contains(text);
        Files.writeString(file, content.replace(text, replacement));
    }

    private static String token(String output) {
        return output.lines().findFirst().orElseThrow();
    }

    private int port(int node) {
        return basePort + 10 * (node - 1);
    }

    private String grpc(int node) {
        return "127.0.0.1:" + port(node);
    }

    private Path data(int node) {
        return dir.resolve("prod/n" + node + "/data");
    }

    private String config(int node) {
        return "'" + data(node).resolveSibling("config.yaml") + "'";
    }
}
